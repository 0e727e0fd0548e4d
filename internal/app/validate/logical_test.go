package validate

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
)

func TestBundlesAndLogicalValues(t *testing.T) {
	cfg := config.Default()
	cfg.Root, cfg.Registry.Dir, cfg.Registry.Name = t.TempDir(), ".", "events"
	if err := os.CopyFS(cfg.Root, fstest.MapFS{
		"events/a/1.avsc":  {Data: []byte(`{"type":"string","logicalType":"uuid"}`)},
		"events/b/1.avsc":  {Data: []byte(`{"type":"long","logicalType":"timestamp-millis"}`)},
		"events/c/1.proto": {Data: []byte(`syntax = "proto3"; import "google/protobuf/duration.proto"; message K {} message C { map<string, google.protobuf.Duration> d = 1; }`)},
		"events/d/1.proto": {Data: []byte(`syntax = "proto3"; message D { D d = 1; }`)},
	}); err != nil {
		t.Fatal(err)
	}
	id := rules.PayloadLogicalValue.ID
	for _, tc := range []struct {
		configured map[string]evctl.Severity
		want       evctl.Severity
	}{{nil, evctl.Error}, {map[string]evctl.Severity{id: evctl.Error}, evctl.Error}, {map[string]evctl.Severity{id: evctl.Warning}, evctl.Warning}} {
		cfg.Rules = tc.configured
		isSet := tc.configured != nil
		fresh, warnings, err := Bundle(t.Context(), cfg, "")
		if err != nil {
			t.Fatal(err)
		}
		if named := strings.Contains(strings.Join(warnings, "\n"), " in a, c; "); named == isSet {
			t.Errorf("%v: got the warnings %q", tc.configured, warnings)
		}
		files, err := envelope.FromBundle(fresh)
		if err != nil {
			t.Fatal(err)
		}
		options := files.Options()
		if got := options.Rules[id]; got != tc.want {
			t.Errorf("%v: got %v, want %v", tc.configured, got, tc.want)
		}

		options.Rules = nil // as evctl 0.4 wrote it
		old, err := envelope.BundleSchemas(bundledVersions(t.Context(), files), options)
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(t.TempDir(), "old.zip")
		if err := os.WriteFile(file, old, 0o600); err != nil {
			t.Fatal(err)
		}
		if stale, err := StaleParts(t.Context(), cfg, file, fresh); err != nil || (len(stale) > 0) != isSet {
			t.Errorf("%v: an older bundle is stale in %q, %v", tc.configured, stale, err)
		}
	}
}
