package validate

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

func TestMessageTypeNeedsOnlyTheImportsOfTypes(t *testing.T) {
	typ := MessageType{File: filepath.Join(t.TempDir(), "paid.proto"), Name: "Paid"}
	const text = `syntax = "proto3"; import "other.proto"; message Paid { %s id = 1 [(other.rule) = true]; }`
	if _, err := typ.compile(t.Context(), fmt.Appendf(nil, text, "string")); err != nil {
		t.Errorf("options only: %v", err)
	}
	if _, err := typ.compile(t.Context(), fmt.Appendf(nil, text, "other.ID")); err == nil || !strings.Contains(err.Error(), `import "other.proto" was not found`) {
		t.Errorf("a type: got %v", err)
	}
}
