package idempotency

import (
	"bytes"
	"encoding/json"
	"reflect"
)

// isRestored reports whether a decoded value says what the original says. A type that marshals
// itself is compared by its JSON, since equal times or decimals may differ in memory.
func isRestored(original, decoded reflect.Value) bool {
	kind := original.Kind()
	switch {
	case kind == reflect.Pointer && !original.IsNil() && !decoded.IsNil():
		return isRestored(original.Elem(), decoded.Elem())
	case kind == reflect.Pointer || kind == reflect.Interface || kind == reflect.Func:
		return original.IsNil() == decoded.IsNil()
	case kind == reflect.Slice && original.Len() == 0:
		return decoded.Len() == 0
	case original.CanInterface() && marshalsItself(original.Type()) && !embedsMarshaler(original.Type()):
		return bytes.Equal(jsonOf(original), jsonOf(decoded))
	case kind == reflect.String: // JSON replaces invalid UTF-8
		return string([]rune(original.String())) == decoded.String()
	case kind == reflect.Struct:
		return fieldsAreRestored(original, decoded)
	case kind == reflect.Slice || kind == reflect.Array || kind == reflect.Map:
		return original.Len() == decoded.Len() && elementsAreRestored(original, decoded)
	}
	return original.Equal(decoded)
}

func fieldsAreRestored(original, decoded reflect.Value) bool {
	for i := range original.NumField() {
		if !isRestored(original.Field(i), decoded.Field(i)) {
			return false
		}
	}
	return true
}

func elementsAreRestored(original, decoded reflect.Value) bool {
	for key, element := range original.Seq2() {
		var other reflect.Value
		if original.Kind() == reflect.Map {
			other = decoded.MapIndex(key)
		} else {
			other = decoded.Index(int(key.Int()))
		}
		if !other.IsValid() || !isRestored(element, other) {
			return false
		}
	}
	return true
}

// embedsMarshaler reports whether a type may have its JSON from one field, which leaves the others out.
func embedsMarshaler(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return false
	}
	for field := range t.Fields() {
		embedded := field.Type
		if embedded.Kind() == reflect.Pointer {
			embedded = embedded.Elem()
		}
		if field.Anonymous && marshalsItself(embedded) {
			return true
		}
	}
	return false
}

func jsonOf(v reflect.Value) []byte {
	pointer := reflect.New(v.Type())
	pointer.Elem().Set(v)
	text, _ := json.Marshal(pointer.Interface()) // encodeResult has reported the original's error
	return text
}
