// Package ceheader finds the attributes of a CloudEvent in binary mode among the headers of a message.
package ceheader

import (
	"slices"
	"strings"
)

// A Header has a name and a value. A nil value counts as absent.
type Header interface{ ~header }

type header = struct {
	Key   string
	Value []byte
}

// Attribute returns the attribute that a header's name stands for, in lower case.
// Kafka's prefix is ce_ and HTTP's is ce-, both in any letter case.
func Attribute(key string) (name string, ok bool) {
	if len(key) < 3 || !strings.EqualFold(key[:2], "ce") || key[2] != '_' && key[2] != '-' {
		return "", false
	}
	return strings.ToLower(key[3:]), true
}

// Is reports whether a header's name stands for an attribute.
func Is(key, attribute string) bool {
	name, ok := Attribute(key)
	return ok && name == attribute
}

// Value returns an attribute, or "". Of two headers for one attribute, the last counts.
func Value[H Header](headers []H, attribute string) string {
	for _, h := range slices.Backward(headers) {
		if h := header(h); h.Value != nil && Is(h.Key, attribute) {
			return string(h.Value)
		}
	}
	return ""
}

// All returns each attribute with its [Value], or nil if there is none.
func All[H Header](headers []H) (attributes map[string]string) {
	for _, h := range headers {
		h := header(h)
		if name, ok := Attribute(h.Key); ok && h.Value != nil {
			if attributes == nil {
				attributes = map[string]string{}
			}
			attributes[name] = string(h.Value)
		}
	}
	return attributes
}
