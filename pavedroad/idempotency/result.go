package idempotency

import (
	"bytes"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
)

// checkResultType returns why JSON would lose a part of a step's result, or nil.
// The type any stands for no result, which encodeResult checks.
func checkResultType(t reflect.Type) error {
	if t == reflect.TypeFor[any]() {
		return nil
	}
	return checkedTypes{}.check(t, t.String())
}

func encodeResult[Result any](result Result) (json.RawMessage, error) {
	if untyped, ok := any(&result).(*any); ok && *untyped != nil {
		return nil, fmt.Errorf("JSON cannot restore %T from the type any; declare the result's type, or return nil", result)
	}
	text, err := json.Marshal(&result)
	if err != nil {
		return nil, err
	}
	restored, err := decodeResult[Result](text)
	if err != nil {
		return nil, err
	}
	if !isRestored(reflect.ValueOf(&result), reflect.ValueOf(&restored)) {
		return nil, fmt.Errorf("this %T comes back from JSON as another value; copy what the handler needs into a plain struct", result)
	}
	return text, nil
}

// decodeResult refuses a field that the type lacks. After a rename, an accepted payout would otherwise read as declined.
func decodeResult[Result any](text json.RawMessage) (result Result, err error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&result); err != nil {
		return result, fmt.Errorf("%w; keep the fields of a result while an unfinished operation has stored them", err)
	}
	return result, nil
}

// checkedTypes ends the check of a recursive type.
type checkedTypes map[reflect.Type]bool

func (seen checkedTypes) check(t reflect.Type, path string) error {
	if seen[t] || marshalsItself(t) {
		return nil
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Interface, reflect.Func, reflect.Chan, reflect.Complex64, reflect.Complex128, reflect.UnsafePointer:
		return fmt.Errorf("JSON cannot restore the %s in %s; use plain data, such as a string", t, path)
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return seen.check(t.Elem(), path)
	case reflect.Struct:
		for field := range t.Fields() {
			if err := seen.checkField(field, path+"."+field.Name); err != nil {
				return err
			}
		}
	}
	return nil
}

func (seen checkedTypes) checkField(field reflect.StructField, path string) error {
	if field.Name == "_" || field.Tag.Get("json") == "-" {
		return nil
	}
	promotesFields := field.Anonymous && field.Type.Kind() == reflect.Struct
	if !field.IsExported() && !promotesFields {
		return fmt.Errorf("JSON does not store %s; export the field", path)
	}
	if text, has := defaultOf(field); has {
		if err := json.Unmarshal(text, reflect.New(field.Type).Interface()); err != nil {
			return fmt.Errorf("the default of %s is no JSON for its type: %w", path, err)
		}
	}
	return seen.check(field.Type, path)
}

func marshalsItself(t reflect.Type) bool {
	encodes := implements[json.Marshaler](t) || implements[encoding.TextMarshaler](t)
	decodes := implements[json.Unmarshaler](t) || implements[encoding.TextUnmarshaler](t)
	return encodes && decodes
}

func implements[Interface any](t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[Interface]())
}
