package validate

import (
	"os"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
)

func TestBundleAcceptsCloudEventsOnlyIfConfigured(t *testing.T) {
	cfg, _ := remoteWithIDs(t)
	for _, accept := range []*bool{nil, new(false), new(true)} {
		cfg.Envelope.CloudEvents.Accept = accept
		bundle, _, err := Bundle(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		files, err := envelope.FromBundle(bundle)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := files.Options().CloudEvents.Accept, accept != nil && *accept; got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestBundleKeepsANamedReferenceOrLeavesTheVersionOut(t *testing.T) {
	for name, kept := range map[string]bool{"money.json": true, "1.json": false} {
		cfg := config.Default()
		cfg.Root, cfg.Registry.Dir, cfg.Registry.Name = t.TempDir(), "schemas", "events"
		err := os.CopyFS(cfg.Path("schemas/events"), fstest.MapFS{
			"money/1.json":       {Data: []byte(`{"type": "integer"}`)},
			"order/1.json":       {Data: []byte(`{"properties": {"total": {"$ref": "` + name + `"}}}`)},
			"order/subject.yaml": {Data: []byte(`references: {1: ["` + name + `=money@1"]}`)},
		})
		if err != nil {
			t.Fatal(err)
		}
		data, leftOut, err := Bundle(t.Context(), cfg)
		if err != nil || (len(leftOut) == 0) != kept {
			t.Fatalf("%s: %v, %v", name, leftOut, err)
		}
		files, err := envelope.FromBundle(data)
		if err != nil {
			t.Fatal(err)
		}
		if order, err := files.Get(t.Context(), evctl.SchemaRef{Subject: "order"}); (err == nil) != kept || kept && len(order.Refs) != 1 {
			t.Errorf("%s: %v, %v", name, order, err)
		}
	}
}
