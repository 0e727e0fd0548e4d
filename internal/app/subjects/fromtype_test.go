package subjects_test

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/subjects"
	"github.com/evctl/evctl/internal/app/subjects/testdata/shapes"
)

func TestSchemaAgreesWithEncodingJSON(t *testing.T) {
	schema, notes := schemaOfEvent(t)
	open := []string{
		"left open: /a~1b/*, because the JSON of shapes.Money is not known",
		"left open: /Code, because the JSON of shapes.Code is not known",
		"left open: /Raw, because the JSON of json.RawMessage is not known",
		"left open: /Labels/*, because the JSON of any is not known",
	}
	if !slices.Equal(notes[:len(notes)-1], open) {
		t.Errorf("notes: %q", notes)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		var event shapes.Event
		fill(reflect.ValueOf(&event).Elem(), random, 6)
		must(t, schema.Validate(encoded(t, event)))
		must(t, schema.Validate(encoded(t, &event)))
		for name := range encoded(t, event) {
			if schema.Properties[name] == nil {
				t.Fatalf("%s is not declared", name)
			}
		}
	}
	for name := range encoded(t, shapes.Event{}) {
		event := encoded(t, shapes.Event{})
		event[name] = []any{1.5}
		isOpen := slices.Contains([]string{"a/b", "Code", "Raw"}, name)
		if err := schema.Validate(event); (err == nil) != isOpen {
			t.Errorf("%s with another type: %v", name, err)
		}
		if !slices.Contains(schema.Required, name) {
			t.Errorf("%s is always written, and not required", name)
		}
	}
}

func schemaOfEvent(t *testing.T) (*jsonschema.Schema, []string) {
	t.Setenv("GOWORK", "off")
	root, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	must(t, os.CopyFS(root, os.DirFS("testdata")))
	must(t, os.WriteFile(filepath.Join(root, "go.mod"), []byte("module shop.example\n\ngo 1.24\n"), 0o644))
	cfg, err := config.Parse("evctl.yaml", []byte("version: 1\n"))
	must(t, err)
	cfg.Root = root
	created, err := subjects.FromType(t.Context(), cfg, "all.shapes", "shapes.Event", "")
	must(t, err)
	compiler := jsonschema.NewCompiler()
	compiler.AssertFormat()
	schema, err := compiler.Compile(filepath.Join(root, "schemas/events/all.shapes/1.json"))
	must(t, err)
	return schema, created.Notes
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func encoded(t *testing.T, event any) map[string]any {
	text, err := json.Marshal(event)
	must(t, err)
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	must(t, err)
	return value.(map[string]any)
}

// fill gives a value random content, and leaves a quarter of its parts zero.
func fill(v reflect.Value, random *rand.Rand, depth int) {
	if depth == 0 || !v.CanSet() || random.IntN(4) == 0 {
		return
	}
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(0, random.Int64())))
	case v.Type() == reflect.TypeFor[json.RawMessage]():
		v.SetBytes([]byte(`{"a": 1}`))
	case v.CanInt(), v.CanUint(), v.CanFloat(), kind == reflect.Interface:
		v.Set(reflect.ValueOf(random.Float64() * 100).Convert(v.Type()))
	case kind == reflect.String:
		v.SetString("1.5")
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), random, depth-1)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), random, depth-1)
	case kind == reflect.Map:
		element := reflect.New(v.Type().Elem()).Elem()
		fill(element, random, depth-1)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.Zero(v.Type().Key()), element)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i), random, depth-1)
		}
	}
}
