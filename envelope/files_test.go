package envelope_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

func TestFromFS(t *testing.T) {
	fsys := fstest.MapFS{}
	for name, text := range map[string]string{
		"events/a.b/1.json":      `{"$ref":"../types/id.json"}`,
		"events/a.b/2.json":      `{"$ref":"https://example.org/common.json#/x"}`,
		"events/a.b/10.json":     `{`,
		"events/a.b/01.json":     `{}`,
		"events/a.b/draft.json":  `{}`,
		"events/a.b/c/1.json":    `{}`,
		"events/c.d/1.avsc":      `"string"`,
		"events/types/id.json":   `{"$ref":"name.json#/y"}`,
		"events/types/name.json": `{"$ref":"id.json"}`,
		"events/com.mon/1.json":  `{"$id":"https://example.org/common.json"}`,
		"events/e.f/1.json":      `{"$id":"https://example.com/e","allOf":[{"$ref":"a.b@2"},{"$ref":"../types/id.json"},{"$ref":"#"},{"$ref":"lost.json"}]}`,
		"other/a.b/3.json":       `{}`,
		"README.md":              `not a schema`,
	} {
		fsys[name] = &fstest.MapFile{Data: []byte(text)}
	}
	files, err := envelope.FromFS(fsys)
	if err != nil {
		t.Fatal(err)
	}
	if got := files.Subjects(); !slices.Equal(got, []string{"a.b", "c.d", "com.mon", "e.f"}) {
		t.Errorf("subjects are %q", got)
	}
	ctx := context.Background()
	for text, want := range map[string]string{
		"events/a.b@1": "events/types/id.json events/types/name.json",
		"events/a.b@2": "events/com.mon/1.json",
		"events/c.d@1": "",
		"events/e.f@1": "events/a.b/2.json events/com.mon/1.json events/types/id.json events/types/name.json",
	} {
		ref, err := evctl.ParseSchemaRef(text)
		if err != nil {
			t.Fatal(err)
		}
		schema, err := files.Get(ctx, ref)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		var refs []string
		for _, key := range slices.Sorted(maps.Keys(schema.Refs)) {
			refs = append(refs, schema.Refs[key].File)
		}
		slices.Sort(refs)
		if got := strings.Join(refs, " "); got != want {
			t.Errorf("%s refers to %q, want %q", text, got, want)
		}
	}
	for ref, want := range map[evctl.SchemaRef]int{
		{Subject: "a.b"}: 10, {Registry: "events", Subject: "a.b"}: 10, {Registry: "other", Subject: "a.b"}: 3, {Subject: "a.b", Version: 3}: 3,
		{Registry: "events", Subject: "a.b", Version: 3}: 0, {Subject: "types"}: 0,
	} {
		schema, err := files.Get(ctx, ref)
		if want == 0 && !errors.Is(err, evctl.ErrNotFound) || want > 0 && (err != nil || schema.Version != want) {
			t.Errorf("%s: got %v, %v, want version %d", ref, schema, err, want)
		}
	}
	if versions, err := files.Versions(ctx, "lost"); err != nil || len(versions) > 0 {
		t.Errorf("an unknown subject has %v, %v", versions, err)
	}
}

func folderOf(pathsAndTexts ...string) fstest.MapFS {
	fsys := fstest.MapFS{}
	for pair := range slices.Chunk(pathsAndTexts, 2) {
		fsys[pair[0]] = &fstest.MapFile{Data: []byte(pair[1])}
	}
	return fsys
}

func TestFromFSExplainsAnotherLayout(t *testing.T) {
	for file, want := range map[string]string{
		"order_paid.avsc":                  "evctl bundle",
		"shop/v1/order.proto":              "evctl bundle",
		"asyncapi.yaml":                    "evctl bundle",
		"schemas/events/order.paid/1.json": `fs.Sub(fsys, "schemas")`,
		"order.paid/1.json":                "the folder above",
	} {
		if _, err := envelope.FromFS(folderOf(file, "{}")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", file, err, want)
		}
	}
}

func TestFromFSNamesWhatItCannotLoad(t *testing.T) {
	files, err := envelope.FromFS(folderOf(
		"events/good/1.json", "{}", "events/good/1.yaml", "type: string", "events/good/sample.json", `{"id":1}`,
		"events/syntax/1.json", "{}", "events/syntax/subject.yaml", "message: [",
		"events/policy/1.json", "{}", "events/policy/subject.yaml", "policy: firm",
		"events/scalar/1.json", "{}", "events/scalar/subject.yaml", "message:Order",
		"flat.avsc", `"long"`, "events/good/2.yaml", "type: object\ntitle: a: b",
	))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"good": "<nil>", "events/good/sample.json": "<nil>", "events/good/1.yaml": "is the same version", "events/good/2.yaml": "2.yaml:2:",
		"syntax": "events/syntax/subject.yaml:", "policy": "want lenient or strict", "scalar": "want a mapping", "flat.avsc": "evctl bundle",
	} {
		if _, err := files.Versions(t.Context(), name); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", name, err, want)
		}
	}
}

func TestFromFSResolvesBeyondTheRegistry(t *testing.T) {
	files, err := envelope.FromFS(folderOf(
		"events/a/1.json", `{"allOf":[{"$ref":"other/b@1"},{"$ref":"../../common/id.json"}]}`, "other/b/1.json", "{}", "common/id.json", "{}",
	))
	if err != nil {
		t.Fatal(err)
	}
	if a, err := files.Get(t.Context(), evctl.SchemaRef{Subject: "a"}); err != nil || len(a.Refs) != 2 {
		t.Errorf("got %v, %v", a, err)
	}
}

func TestBundleKeepsTopicsAndSubjectsWithSlashes(t *testing.T) {
	schema := &evctl.Schema{SchemaRef: evctl.SchemaRef{Registry: "events", Subject: "shop/paid", Version: 3}, Format: evctl.JSON, Text: []byte("{}"), ID: 7}
	topics := map[string]envelope.TopicOptions{"orders": {Subject: "shop/paid", Tombstones: true}}
	data, err := envelope.BundleSchemas([]*evctl.Schema{schema}, envelope.Options{Topics: topics})
	if err != nil {
		t.Fatal(err)
	}
	files, err := envelope.FromBundle(data)
	if err != nil {
		t.Fatal(err)
	}
	got, err := files.Get(t.Context(), evctl.SchemaRef{Registry: "shop", Subject: "paid"})
	if !reflect.DeepEqual(got, schema) || !maps.Equal(files.Options().Topics, topics) {
		t.Errorf("got %v, %v, %v", got, files.Options().Topics, err)
	}
}
