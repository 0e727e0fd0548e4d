package changelog

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/devtools/ruletest"
)

// Each archive holds an old and a new schema and the changelog as text and as
// Markdown.
func TestCompare(t *testing.T) {
	archives, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(archives) == 0 {
		t.Fatalf("no archives: %v", err)
	}
	for _, file := range archives {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) { show(t, file) })
	}
}

func show(t *testing.T, file string) {
	archive, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	old, new := schema(archive.Files[0]), schema(archive.Files[1])
	c, _, err := Compare(t.Context(), compat.New(), old, new, evctl.Semantics{})
	if err != nil {
		t.Fatal(err)
	}
	c.Old, c.New = archive.Files[0].Name, archive.Files[1].Name
	for _, look := range [][2]string{{"want", "text"}, {"want.md", "markdown"}} {
		var got bytes.Buffer
		if err := report.WriteChangelog(&got, c, look[1], report.Style{}); err != nil {
			t.Fatal(err)
		}
		ruletest.Compare(t, archive, look[0], got.String())
	}
	if ruletest.Update() {
		if err := os.WriteFile(file, txtar.Format(archive), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func schema(f txtar.File) *evctl.Schema {
	format, _ := evctl.FormatOf(f.Name)
	return &evctl.Schema{SchemaRef: evctl.SchemaRef{Subject: "s", Version: 1}, Format: format, File: f.Name, Text: f.Data}
}

func jsonSchema(text string) *evctl.Schema {
	return schema(txtar.File{Name: "s.json", Data: []byte(text)})
}

func TestMoreChangesBreakThanAComparisonTells(t *testing.T) {
	values := "0"
	for i := range 300 {
		values += "," + index(i+1)
	}
	c, _, err := Compare(t.Context(), compat.New(), jsonSchema(`{"enum":[0]}`), jsonSchema(`{"enum":[`+values+`]}`), evctl.Semantics{})
	if err != nil || len(c.Changes) != 300 || len(c.Elsewhere) > 0 {
		t.Fatalf("got %v, %v", c, err)
	}
	for _, change := range c.Changes {
		if !slices.Equal(change.Breaks, []evctl.Direction{evctl.Forward}) {
			t.Errorf("%s: breaks %v", change.Summary, change.Breaks)
		}
	}
}

func TestRingsOfReferencesEndAtALimit(t *testing.T) {
	ring := func(n int) *evctl.Schema {
		var defs []string
		for i := range n {
			defs = append(defs, fmt.Sprintf(`"%d":{"items":{"$ref":"#/$defs/%d"}}`, i, (i+1)%n))
		}
		return jsonSchema(`{"$ref":"#/$defs/0","$defs":{` + strings.Join(defs, ",") + `}}`)
	}
	if _, _, err := Compare(t.Context(), compat.New(), ring(100), ring(101), evctl.Semantics{}); err == nil || !strings.Contains(err.Error(), "over the limit") {
		t.Errorf("got %v", err)
	}
}

func FuzzJSON(f *testing.F) {
	archives, _ := filepath.Glob("testdata/json*.txtar")
	for _, file := range archives {
		archive, err := txtar.ParseFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(string(archive.Files[0].Data), string(archive.Files[1].Data))
	}
	f.Add(`true`, `{"anyOf":[false,{"$ref":"#"}],"items":[true]}`)
	f.Add(`{"$ref":"#/$defs/a","$defs":{"a":true},"required":true}`, `{"$ref":"#/$defs/a","$defs":{"a":false},"required":["a"],"allOf":[1]}`)
	f.Fuzz(func(t *testing.T, old, new string) {
		c, _, err := Compare(t.Context(), compat.New(), jsonSchema(old), jsonSchema(new), evctl.Semantics{})
		if err != nil && !strings.Contains(err.Error(), "over the limit") {
			t.Fatal(err)
		}
		if err == nil && c.Backward == evctl.Incompatible && len(c.Changes) == 0 {
			t.Error("incompatible without a change")
		}
	})
}

func TestAChangeHasOneOriginInAFileAndInItsImporter(t *testing.T) {
	old, new := jsonSchema(`{"properties":{"a":{}}}`), jsonSchema(`{"properties":{"a":{},"b":{}}}`)
	importer := func(shared *evctl.Schema) *evctl.Schema {
		s := schema(txtar.File{Name: "list.json", Data: []byte(`{"items":{"$ref":"s.json"}}`)})
		s.Refs = map[string]*evctl.Schema{"s.json": shared}
		return s
	}
	for _, pair := range [][2]*evctl.Schema{{old, new}, {importer(old), importer(new)}} {
		c, _, err := Compare(t.Context(), compat.New(), pair[0], pair[1], evctl.Semantics{})
		if err != nil || len(c.Changes) != 1 || c.Changes[0].Origin != "s.json#/properties/b" {
			t.Errorf("%s: got %+v, %v", pair[1].File, c, err)
		}
	}
}
