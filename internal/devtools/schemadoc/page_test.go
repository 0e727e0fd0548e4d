package main

import (
	"os"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts/service"
)

func TestRender(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/page.txtar")
	if err != nil {
		t.Fatal(err)
	}
	input, want := archive.Files[0], string(archive.Files[1].Data)
	got, err := render(input.Name, input.Data)
	if err != nil || got != want {
		t.Errorf("got error %v and\n%s\nwant\n%s", err, got, want)
	}
}

func TestRenderRefuses(t *testing.T) {
	for text, want := range map[string]string{
		`{"properties": {}}`: "the keyword examples is missing",
		`{"examples": [[]]}`: "examples: want an object",
		`{"examples": [{}], "properties": {"a": {"description": "A.", "items": {"properties": {"b": {}}}}}}`: "a[].b has no description",
		`{"examples": [{}], "properties": {"a": {"description": "A.", "$ref": "#/definitions/b"}}}`:          "#/definitions/b is not defined",
	} {
		if _, err := render("a.json", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func TestExamplesAreValid(t *testing.T) {
	if _, err := config.Parse("evctl.yaml", example(t, "ci/config/evctl.schema.json")); err != nil {
		t.Error(err)
	}
	if _, err := service.Parse("contract.yaml", example(t, "contracts/contract.schema.json")); err != nil {
		t.Error(err)
	}
}

// example returns the YAML at the top of a schema's page.
func example(t *testing.T, file string) []byte {
	text, err := os.ReadFile("../../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	markdown, err := render(file, text)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(markdown, "```yaml\n")
	yaml, _, _ := strings.Cut(rest, "```")
	return []byte(yaml)
}
