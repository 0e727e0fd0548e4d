package compat_test

import (
	"go/parser"
	"go/token"
	"os"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
)

func TestOverviewShowsTheExample(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "doc.go", nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	example, err := os.ReadFile("example_test.go")
	if err != nil {
		t.Fatal(err)
	}
	program, _, _ := strings.Cut(strings.NewReplacer("compat_test", "main", "Example", "main").Replace(string(example)), "\t// Output:")
	if !strings.Contains(strings.ReplaceAll(file.Doc.Text(), "\n\t", "\n"), program+"}") {
		t.Errorf("doc.go lacks this program:\n%s}", program)
	}
}

func TestWithoutAModeNothingIsCompared(t *testing.T) {
	old := []*evctl.Schema{{Format: evctl.JSON, Text: []byte(`{"type":"integer"}`)}}
	for text, want := range map[string]evctl.Verdict{`{"type":"string"}`: evctl.Compatible, `{`: evctl.Invalid} {
		j, err := compat.New().Decide(t.Context(), evctl.Change{Old: old, New: &evctl.Schema{Format: evctl.JSON, Text: []byte(text)}})
		if err != nil || j.Verdict != want {
			t.Errorf("%s: got %s, %v; want %s", text, j.Verdict, err, want)
		}
	}
}
