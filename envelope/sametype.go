package envelope

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// sameType reports whether two schemas may be versions of one record type.
func sameType(local, remote *evctl.Schema) bool {
	switch {
	case local.Format != remote.Format:
		return false
	case local.Format == evctl.Protobuf:
		return mayOverlap(typeNames(local), typeNames(remote))
	case local.Format == evctl.Avro:
		return mayOverlap(avroNames(local), avroNames(remote))
	}
	a, b := rootOf(local), rootOf(remote)
	if a.Title != "" && a.Title == b.Title {
		return true
	}
	// A title may change, but a later version still declares all that the bundled one requires.
	aFields, bFields := shapeOf(local, evctl.Semantics{}).top, shapeOf(remote, evctl.Semantics{}).top
	return mayOverlap(aFields, bFields) && containsAll(bFields, a.Required)
}

// A schemaRoot holds the keywords that identify the type of a JSON Schema or an Avro schema.
type schemaRoot struct {
	Title    string
	Required []string
	Aliases  []string
}

func rootOf(schema *evctl.Schema) (root schemaRoot) {
	_ = json.Unmarshal(schema.Text, &root) // a root that is no object has no keywords
	return root
}

// avroNames returns the name and the aliases without a namespace, as schema resolution compares them.
func avroNames(schema *evctl.Schema) []string {
	names := append(typeNames(schema), rootOf(schema).Aliases...)
	for i, name := range names {
		names[i] = name[strings.LastIndexByte(name, '.')+1:]
	}
	return names
}

// mayOverlap reports whether two lists share a name. An empty list stands for unknown names.
func mayOverlap(a, b []string) bool {
	return len(a) == 0 || len(b) == 0 || slices.ContainsFunc(a, func(name string) bool { return slices.Contains(b, name) })
}

func containsAll(names, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(name string) bool { return !slices.Contains(names, name) })
}
