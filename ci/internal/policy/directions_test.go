package policy

import (
	"encoding"
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/registry/dir"
)

func TestEveryKeyDeclaresItsDirection(t *testing.T) {
	declared := configDirections()
	var walk func(prefix string, of reflect.Type)
	walk = func(prefix string, of reflect.Type) {
		for field := range of.Fields() {
			name := field.Tag.Get("yaml")
			scalar := reflect.PointerTo(field.Type).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
			switch key := prefix + name; {
			case name == "" || name == "-":
			case declared[key].direction != nil:
				if got := valueOf(config.Default(), key).Type(); got != field.Type {
					t.Errorf("%s is read as %s, want %s", key, got, field.Type)
				}
				delete(declared, key)
			case field.Type.Kind() == reflect.Struct && !scalar:
				walk(key+".", field.Type)
			default:
				t.Errorf("%s of evctl.yaml declares no direction", key)
			}
		}
	}
	walk("", reflect.TypeFor[config.Config]())
	if len(declared) > 0 {
		t.Errorf("evctl.yaml has no keys %v", slices.Sorted(maps.Keys(declared)))
	}
	// Entries of lists are compared field by field.
	for of, want := range map[reflect.Type]int{reflect.TypeFor[config.Layout](): 5, reflect.TypeFor[config.Override](): 2} {
		if of.NumField() != want {
			t.Errorf("%s has a new key: give it a direction", of)
		}
	}
	for field := range reflect.TypeFor[dir.Settings]().Fields() {
		if !slices.ContainsFunc(slices.Collect(maps.Values(subjectDirections())), func(k subjectKey) bool { return k.field == field.Name }) {
			t.Errorf("%s of subject.yaml declares no direction", field.Name)
		}
	}
}
