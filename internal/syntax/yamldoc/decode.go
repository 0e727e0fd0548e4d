package yamldoc

import (
	"cmp"
	"encoding"
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/yamltree"
	"github.com/evctl/evctl/internal/text/suggest"
)

// Decode fills the value that into points to; see the function of that name.
// A null leaves a value as it is, but clears a pointer. A list or mapping
// replaces a slice or map. A slice that unmarshals text takes a scalar too.
// A string field with the tag join takes a list too, and joins the items with the tag's value.
func (d *Document) Decode(into any) error {
	if d.root == nil {
		return nil
	}
	return decoder{d, map[reflect.Type]map[string][]int{}}.value(d.root, reflect.ValueOf(into).Elem())
}

// A decoder stands in for the library's, which gives scalars other meanings,
// compares all pairs of keys, and reports errors in terms of Go types.
type decoder struct {
	*Document
	fields map[reflect.Type]map[string][]int // field indexes by struct and key
}

func (d decoder) value(node *yaml.Node, into reflect.Value) error {
	node = yamltree.Resolve(node)
	if isNull(node) {
		if into.Kind() == reflect.Pointer {
			into.SetZero()
		}
		return nil
	}
	if text, ok := into.Addr().Interface().(encoding.TextUnmarshaler); ok && (into.Kind() != reflect.Slice || node.Kind == yaml.ScalarNode) {
		return d.text(node, text)
	}
	switch into.Kind() {
	case reflect.Pointer:
		target := reflect.New(into.Type().Elem())
		if !into.IsNil() {
			target.Elem().Set(into.Elem())
		}
		into.Set(target)
		return d.value(node, target.Elem())
	case reflect.Interface:
		return d.untyped(node, into)
	case reflect.Struct:
		return d.structure(node, into)
	case reflect.Map:
		into.Set(reflect.MakeMap(into.Type()))
		return d.mapping(node, into)
	case reflect.Slice:
		return d.list(node, into)
	}
	return d.scalar(node, into)
}

func (d decoder) text(node *yaml.Node, into encoding.TextUnmarshaler) error {
	if node.Kind != yaml.ScalarNode {
		return d.mismatch(node, "a string")
	}
	if err := into.UnmarshalText([]byte(scalarText(node))); err != nil {
		return d.errorAt(node, "%v", err)
	}
	return nil
}

func (d decoder) scalar(node *yaml.Node, into reflect.Value) error {
	want, ok := "a string", true
	switch {
	case into.Kind() == reflect.Bool:
		var value bool
		value, ok = scalarValue(node).(bool)
		want = "true or false"
		into.SetBool(value)
	case into.CanInt():
		value, isNumber := scalarInt(node)
		want, ok = "an integer", isNumber && !into.OverflowInt(value)
		into.SetInt(value)
	case into.CanFloat():
		value, isNumber := scalarFloat(node)
		want, ok = "a number", isNumber
		into.SetFloat(value)
	default:
		into.SetString(scalarText(node))
	}
	switch {
	case node.Kind != yaml.ScalarNode:
		return d.mismatch(node, want)
	case !ok:
		return d.errorAt(node, "want %s, found %q", want, node.Value)
	}
	return nil
}

func (d decoder) untyped(node *yaml.Node, into reflect.Value) error {
	if node.Kind == yaml.ScalarNode {
		into.Set(reflect.ValueOf(scalarValue(node)))
		return nil
	}
	target := reflect.ValueOf(new([]any)).Elem()
	if node.Kind == yaml.MappingNode {
		target = reflect.ValueOf(new(map[string]any)).Elem()
	}
	err := d.value(node, target)
	into.Set(target)
	return err
}

func (d decoder) list(node *yaml.Node, into reflect.Value) error {
	if node.Kind != yaml.SequenceNode {
		return d.mismatch(node, "a list")
	}
	into.Set(reflect.MakeSlice(into.Type(), len(node.Content), len(node.Content)))
	for i, item := range node.Content {
		if err := d.value(item, into.Index(i)); err != nil {
			return err
		}
	}
	return nil
}

const wantMapping = "a mapping of keys to values"

// mapping adds members to a map in the order of the file, so a merge (<<)
// overrides the keys above it. Stored files rely on that order.
func (d decoder) mapping(node *yaml.Node, into reflect.Value) error {
	if node = yamltree.Resolve(node); node.Kind != yaml.MappingNode {
		return d.mismatch(node, wantMapping)
	}
	for pair := range slices.Chunk(node.Content, 2) {
		if sources, merges := yamltree.Merged(pair[0], pair[1]); merges {
			for _, source := range slices.Backward(sources) {
				if err := d.mapping(source, into); err != nil {
					return err
				}
			}
			continue
		}
		key, value := reflect.New(into.Type().Key()).Elem(), reflect.New(into.Type().Elem()).Elem()
		if err := cmp.Or(d.value(pair[0], key), d.value(pair[1], value)); err != nil {
			return err
		}
		into.SetMapIndex(key, value)
	}
	return nil
}

func (d decoder) structure(node *yaml.Node, into reflect.Value) (err error) {
	if err := d.checkMapping(node); err != nil {
		return err
	}
	fields := d.fieldsOf(into.Type())
	yamltree.Entries(node, func(key, value *yaml.Node) {
		switch index, known := fields[key.Value]; {
		case err != nil:
		case known && len(yamltree.Resolve(value).Content) > 0 && into.Type().FieldByIndex(index).Tag.Get("join") != "":
			var items []string
			err = d.value(value, reflect.ValueOf(&items).Elem())
			into.FieldByIndex(index).SetString(strings.Join(items, into.Type().FieldByIndex(index).Tag.Get("join")))
		case known:
			err = d.value(value, into.FieldByIndex(index))
		case !d.Extensions || !strings.HasPrefix(key.Value, "x-"):
			names := slices.Sorted(maps.Keys(fields))
			hint := cmp.Or(suggest.Hint(key.Value, names), ": want one of "+strings.Join(names, ", "))
			err = d.errorAt(key, "unknown key %q%s", key.Value, hint)
		}
	})
	return err
}

// checkMapping requires a mapping that merges only mappings.
func (d decoder) checkMapping(node *yaml.Node) error {
	if node = yamltree.Resolve(node); node.Kind != yaml.MappingNode {
		return d.mismatch(node, wantMapping)
	}
	for pair := range slices.Chunk(node.Content, 2) {
		sources, _ := yamltree.Merged(pair[0], pair[1])
		for _, source := range sources {
			if err := d.checkMapping(source); err != nil {
				return err
			}
		}
	}
	return nil
}

// fieldsOf returns the keys that a struct accepts, inlined ones included.
func (d decoder) fieldsOf(typ reflect.Type) map[string][]int {
	if fields, ok := d.fields[typ]; ok {
		return fields
	}
	fields := map[string][]int{}
	for field := range typ.Fields() {
		name, options, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		switch {
		case !field.IsExported() || name == "-":
		case strings.Contains(options, "inline"):
			for name, index := range d.fieldsOf(field.Type) {
				fields[name] = slices.Concat(field.Index, index)
			}
		default:
			fields[cmp.Or(name, strings.ToLower(field.Name))] = field.Index
		}
	}
	d.fields[typ] = fields
	return fields
}

func (d decoder) mismatch(node *yaml.Node, want string) error {
	return d.errorAt(node, "want %s, found %s", want, describe(node))
}
