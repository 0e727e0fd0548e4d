package protobuf

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile/ast"
)

// RestoreMaps rewrites repeated fields of nested messages with the option map_entry as
// map fields. Confluent's Java serializer prints maps in that form, which the compiler
// refuses. A text without them, or one that does not parse, is returned as it is.
func RestoreMaps(text []byte) []byte {
	if !bytes.Contains(text, []byte("map_entry")) || len(text) > MaxBytes {
		return text
	}
	var t tree
	if t.parse("", text); len(t.problems) > 0 {
		return text
	}
	var edits []edit
	_ = ast.Walk(t.file, &ast.SimpleVisitor{DoVisitMessageNode: func(m *ast.MessageNode) error {
		edits = append(edits, mapEdits(m)...)
		return nil
	}})
	if len(edits) == 0 {
		return text
	}
	slices.SortFunc(edits, func(a, b edit) int { return int(a.first.Start() - b.first.Start()) })
	var out []byte
	done := 0
	for _, e := range edits {
		out = append(append(out, t.source.bare[done:t.file.NodeInfo(e.first).Start().Offset]...), e.text...)
		last := t.file.NodeInfo(e.last)
		done = last.Start().Offset + len(last.RawText())
	}
	return append(out, t.source.bare[done:]...)
}

// An edit replaces a range of nodes.
type edit struct {
	first, last ast.Node
	text        string
}

func mapEdits(m *ast.MessageNode) (edits []edit) {
	entries := map[string]edit{} // by name; the text is the map type
	for _, decl := range m.Decls {
		if nested, ok := decl.(*ast.MessageNode); ok && mapType(nested) != "" {
			entries[nested.Name.Val] = edit{nested, nested, mapType(nested)}
		}
	}
	for _, decl := range m.Decls {
		field, ok := decl.(*ast.FieldNode)
		if !ok || !field.Label.Repeated {
			continue
		}
		name, own := string(field.FldType.AsIdentifier()), "."+m.Name.Val+"."
		if at := strings.LastIndex("."+name, own); at >= 0 {
			name = name[at+len(own)-1:]
		}
		if entry, ok := entries[name]; ok {
			edits = append(edits, edit{field.Label.KeywordNode, field.FldType, entry.text}, edit{entry.first, entry.last, ""})
			delete(entries, name)
		}
	}
	return edits
}

// mapType returns the type that a message is the entry of, or "".
func mapType(m *ast.MessageNode) string {
	var entry bool
	types := map[uint64]ast.Identifier{}
	for _, decl := range m.Decls {
		switch d := decl.(type) {
		case *ast.OptionNode:
			name := d.Name.Parts[0]
			entry = !name.IsExtension() && name.Value() == "map_entry" && d.Val.Value() == ast.Identifier("true")
		case *ast.FieldNode:
			if d.Tag != nil && !d.Label.Repeated {
				types[d.Tag.Val] = d.FldType.AsIdentifier()
			}
		}
	}
	if !entry || len(m.Decls) != 3 || types[1] == "" || types[2] == "" {
		return ""
	}
	return fmt.Sprintf("map<%s, %s>", types[1], types[2])
}
