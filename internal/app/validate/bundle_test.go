package validate

import (
	"errors"
	"os"
	"reflect"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/dir"
)

func TestBundleAcceptsCloudEventsOnlyIfConfigured(t *testing.T) {
	cfg, _ := remoteWithIDs(t)
	for _, accept := range []*bool{nil, new(false), new(true)} {
		cfg.Envelope.CloudEvents.Accept = accept
		bundle, _, err := Bundle(t.Context(), cfg, "")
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

func TestDirectoryEmbeddedFilesAndBundleResolveEqually(t *testing.T) {
	const (
		proto = `syntax = "proto3"; `
		money = `{"type":"fixed","name":"shop.Money","size":1}`
		wider = `{"type":"fixed","name":"shop.Money","size":2}`
		order = `{"type":"record","name":"shop.Order","fields":[{"name":"total","type":"Money"}]}`
	)
	// Each folder has a subject order, whose latest version refers to the file target.
	for name, test := range map[string]struct {
		target string
		files  map[string]string
	}{
		"YAML": {"types/id.yml", map[string]string{"order/1.yaml": "$ref: ../types/id.yml", "types/id.yml": "type: string"}},
		"encodings and letter case": {"money/V1.JSON", map[string]string{
			"order/1.json": "\ufeff{\r\n\"$ref\": \"money@1\"}", "money/V1.JSON": "\xff\xfe{\x00}\x00",
		}},
		"major versions and copies": {"money/1.9.0.json", map[string]string{
			"order/1.json": `{"$ref":"urn:money"}`, "money/1.9.0.json": `{"$id":"urn:money"}`, "money/1.9.0.yaml": `$id: urn:money`,
			"money/1.10.0.json": `{}`, "money/2.0.0.json": `{"$id":"urn:money","type":"string"}`, "money/latest.json": `{"$id":"urn:money"}`,
		}},
		"a name like the file's own": {"money/1.json", map[string]string{
			"order/1.json": `{"items":{"$ref":"1.json"}}`, "order/subject.yaml": `references: {1: ["1.json=money@1"]}`, "money/1.json": `{}`,
		}},
		"shared record": {"money/1.avsc", map[string]string{"order/1.avsc": order, "money/1.avsc": money, "money/2.avsc": wider}},
		"pinned record": {"money/2.avsc", map[string]string{
			"order/1.avsc": order, "order/Subject.yml": "references: {1: [money@2]}", "money/1.avsc": money, "money/2.avsc": wider,
		}},
		"Avro in .json": {"money.json", map[string]string{"order/1.json": order, "money.json": money}},
		"IDL": {"types.avdl", map[string]string{
			"order/1.avdl":       `protocol P { import idl "../types.avdl"; record A { int a; } record B { Id id; } }`,
			"order/subject.yaml": "message: B", "types.avdl": `protocol T { fixed Id(4); }`,
		}},
		"import of an import": {"types/v1/cents.proto", map[string]string{
			"order/1.proto":        proto + `import "money/1.proto"; import "google/protobuf/any.proto"; message Order { Money m = 1; }`,
			"money/1.proto":        proto + `import "types/v1/cents.proto"; message Money { Cents c = 1; }`,
			"types/v1/cents.proto": proto + `message Cents {}`,
		}},
		"one import name for two versions": {"money/2.proto", map[string]string{
			"order/1.proto":      proto + `import "m.proto"; message Key {} message Order { Money m = 1; }`,
			"order/2.proto":      proto + `import "m.proto"; message Key {} message Order { Money m = 1; }`,
			"order/subject.yaml": "owner: a\nmessage: Order\npolicy: strict\nreferences: {1: [m.proto=money@1], 2: [m.proto=money@2]}",
			"money/1.proto":      proto + `message Money {}`, "money/2.proto": proto + `message Money { int64 cents = 1; }`,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			fsys := fstest.MapFS{}
			for file, text := range test.files {
				fsys["events/"+file] = &fstest.MapFile{Data: []byte(text)}
			}
			cfg := config.Default()
			cfg.Root, cfg.Registry.Dir, cfg.Registry.Name = t.TempDir(), ".", "events"
			if err := os.CopyFS(cfg.Root, fsys); err != nil {
				t.Fatal(err)
			}
			registry, dirErr := dir.Open(fsys, sources.Layout(cfg))
			embedded, embedErr := envelope.FromFS(fsys)
			ofCommand, warnings, commandErr := Bundle(t.Context(), cfg, "")
			ofLibrary, libraryErr := envelope.WriteBundle(fsys, envelope.Options{})
			bundled, bundledErr := envelope.FromBundle(ofCommand)
			written, writtenErr := envelope.FromBundle(ofLibrary)
			if err := errors.Join(dirErr, embedErr, commandErr, libraryErr, bundledErr, writtenErr); err != nil || len(warnings) > 0 {
				t.Fatal(err, warnings)
			}
			for name, files := range map[string]*envelope.Files{"FromFS": embedded, "Bundle": bundled, "WriteBundle": written} {
				requireEqualSources(t, name, files, registry)
			}
			latest, _ := bundled.Get(t.Context(), evctl.SchemaRef{Subject: "order"})
			for _, ref := range latest.Refs {
				if ref.File == "events/"+test.target {
					return
				}
			}
			t.Errorf("order refers to %v, want %s", latest.Refs, test.target)
		})
	}
}

func requireEqualSources(t *testing.T, name string, files *envelope.Files, registry *dir.Registry) {
	if !slices.Equal(files.Subjects(), registry.Subjects()) {
		t.Fatalf("%s has %q, want %q", name, files.Subjects(), registry.Subjects())
	}
	for _, subject := range registry.Subjects() {
		got, gotErr := files.Versions(t.Context(), subject)
		want, wantErr := registry.Versions(t.Context(), subject)
		if err := errors.Join(gotErr, wantErr); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: the versions of %s differ: %v", name, subject, err)
		}
		if got, want := files.Options().Policies[subject], registry.Settings(subject).Policy; got != want {
			t.Errorf("%s: %s has the policy %q, want %q", name, subject, got, want)
		}
	}
}
