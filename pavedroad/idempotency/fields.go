package idempotency

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// restoreResult decodes the result of a committed step. JSON would read a field that a deploy has added
// as zero, and the handler might refund that amount. So such a field gets its declared default, or is refused.
func restoreResult[Result any](s step) (Result, error) {
	result, err := decodeResult[Result](s.Result)
	if err != nil {
		return result, err
	}
	stored := compareFields(reflect.TypeFor[Result](), s.Result)
	if stored.isLostNull {
		return result, fmt.Errorf("it was stored as null, which is no %T; change the type under a new Version", result)
	}
	omitted := s.Omitted
	if omitted == nil {
		omitted = guessOmitted(result)
	}
	added := slices.DeleteFunc(stored.gaps, func(g gap) bool { return slices.Contains(omitted, g.path) })
	if len(added) == 0 {
		return result, nil
	}
	for _, g := range added {
		value, hasDefault := defaultOf(g.field)
		if !hasDefault {
			return result, fmt.Errorf("it was stored before the field %s was added; declare the field's value for such results with the tag `idempotency:\"default=VALUE\"`", g.path)
		}
		g.object[g.member] = value
	}
	completed, err := json.Marshal(stored.document)
	if err != nil {
		return result, err
	}
	return decodeResult[Result](completed)
}

// omittedFields returns the value of step.Omitted.
func omittedFields(t reflect.Type, text json.RawMessage) []string {
	c := compareFields(t, text)
	if !c.hasStruct {
		return nil
	}
	paths := []string{}
	for _, g := range c.gaps {
		paths = append(paths, g.path)
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// guessOmitted is for a result that was stored without its omitted fields. It returns the fields that
// JSON leaves out today, except those whose default marks them as added.
func guessOmitted[Result any](result Result) (paths []string) {
	text, _ := json.Marshal(&result) // without a text, no field is omitted
	for _, g := range compareFields(reflect.TypeFor[Result](), text).gaps {
		if _, hasDefault := defaultOf(g.field); !hasDefault {
			paths = append(paths, g.path)
		}
	}
	return paths
}

// defaultOf returns the JSON of a field's declared default.
func defaultOf(field reflect.StructField) (json.RawMessage, bool) {
	text, has := strings.CutPrefix(field.Tag.Get("idempotency"), "default=")
	if !has {
		return nil, false
	}
	if field.Type.Kind() == reflect.String && !strings.HasPrefix(text, `"`) {
		quoted, _ := json.Marshal(text) // a string always encodes
		return quoted, true
	}
	return json.RawMessage(text), true
}

// A fieldComparison finds the fields of a type that a JSON document lacks.
type fieldComparison struct {
	document   any
	gaps       []gap
	hasStruct  bool
	isLostNull bool // the document is null, and the type has no such value
}

// A gap is a field that one object of the document lacks.
type gap struct {
	path   string // of members, without the keys of maps and lists
	field  reflect.StructField
	object map[string]any
	member string
}

func compareFields(t reflect.Type, text json.RawMessage) *fieldComparison {
	c := &fieldComparison{}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if decoder.Decode(&c.document) == nil {
		c.isLostNull = c.document == nil && !isNullable(t)
		c.visit(t, c.document, "")
	}
	return c
}

func isNullable(t reflect.Type) bool {
	nullable := []reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface}
	return slices.Contains(nullable, t.Kind()) || implements[json.Unmarshaler](t) || implements[json.Marshaler](t)
}

func (c *fieldComparison) visit(t reflect.Type, value any, path string) {
	if marshalsItself(t) {
		return
	}
	object, isObject := value.(map[string]any)
	switch t.Kind() {
	case reflect.Pointer:
		c.visit(t.Elem(), value, path)
	case reflect.Slice, reflect.Array:
		list, _ := value.([]any)
		for _, element := range list {
			c.visit(t.Elem(), element, path)
		}
	case reflect.Map:
		for _, element := range object {
			c.visit(t.Elem(), element, path)
		}
	case reflect.Struct:
		if isObject {
			c.visitStruct(t, object, path, nil)
		}
	}
}

// visitStruct ends at a struct that embeds a pointer to one of the enclosing types.
func (c *fieldComparison) visitStruct(t reflect.Type, object map[string]any, path string, enclosing []reflect.Type) {
	if slices.Contains(enclosing, t) {
		return
	}
	c.hasStruct = true
	for field := range t.Fields() {
		if promoted, promotes := promotedStruct(field); promotes {
			c.visitStruct(promoted, object, path, append(enclosing, t))
			continue
		}
		if !field.IsExported() || field.Tag.Get("json") == "-" {
			continue
		}
		name := cmp.Or(taggedName(field), field.Name)
		if value, has := memberOf(object, name); has {
			c.visit(field.Type, value, path+name+".")
		} else {
			c.gaps = append(c.gaps, gap{path + name, field, object, name})
		}
	}
}

// promotedStruct returns the struct whose fields JSON writes in the place of an embedded field.
func promotedStruct(field reflect.StructField) (reflect.Type, bool) {
	t := field.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t, field.Anonymous && t.Kind() == reflect.Struct && taggedName(field) == ""
}

func taggedName(field reflect.StructField) string {
	name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
	return name
}

// memberOf ignores letter case if no member has the exact name, as package json does.
func memberOf(object map[string]any, name string) (any, bool) {
	if value, has := object[name]; has {
		return value, true
	}
	for member, value := range object {
		if strings.EqualFold(member, name) {
			return value, true
		}
	}
	return nil, false
}
