package narrowing

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// The sets are small, so that numbers, names and types are often used again.
var (
	fileNames   = [...]string{"common", "money", "order", "refund"}
	typeNames   = [...]string{"Kind", "State", "Address", "Party", "Price", "Item", "Order", "Refund"}
	memberNames = []string{"id", "note", "total", "payer", "payee", "due_at", "code", "tag", "size"}
	scalars     = []string{"string", "string", "bytes", "int32", "int64", "sint32", "bool"}
)

const (
	enums   = 2 // the first typeNames; the others are messages
	numbers = 6 // of each type
)

// A tree is one state of the schemas, in the order of typeNames. An assignment copies a tree.
type tree [len(typeNames)]declaration

// A declaration is a message or an enum.
type declaration struct {
	file    int
	deleted bool
	members [numbers]member // from number 1
}

// A member is a field or an enum value. A member that is not declared keeps its last form.
type member struct {
	declared                     bool
	reservesNumber, reservesName bool // if not declared
	name                         string
	typ, label, oneof, jsonName  string // of a field
}

// compiles reports whether names are distinct, and each type is in its user's file or an earlier one.
func (t tree) compiles() bool {
	for i, d := range t {
		taken := map[string]bool{}
		for _, m := range d.members {
			if d.deleted || !m.declared && !m.reservesName {
				continue
			}
			if taken[m.name] || m.jsonName != "" && taken[m.jsonName] {
				return false
			}
			taken[m.name], taken[m.jsonName] = true, true
			if used, ok := t.typeOf(m); ok && i >= enums && (used.deleted || used.file > d.file) {
				return false
			}
		}
	}
	return true
}

func (t tree) typeOf(m member) (declaration, bool) {
	if i := slices.Index(typeNames[:], m.typ); i >= 0 && m.declared {
		return t[i], true
	}
	return declaration{}, false
}

func filePath(file int) string { return "shop/" + fileNames[file] + ".proto" }

// files returns the texts by path. A file without types is deleted, and has an empty text.
func (t tree) files() map[string]string {
	files := map[string]string{}
	for file := range fileNames {
		files[filePath(file)] = t.fileText(file)
	}
	return files
}

func (t tree) fileText(file int) string {
	imports := map[string]bool{}
	var body string
	for i, d := range t {
		switch {
		case d.deleted || d.file != file:
		case i < enums:
			body += d.enumText(typeNames[i])
		default:
			body += d.messageText(typeNames[i])
			for _, m := range d.members {
				if used, ok := t.typeOf(m); ok && used.file != file {
					imports[fmt.Sprintf("import %q;\n", filePath(used.file))] = true
				}
			}
		}
	}
	if body == "" {
		return ""
	}
	return "syntax = \"proto3\";\npackage shop;\n" + strings.Join(slices.Sorted(maps.Keys(imports)), "") + body
}

func (d declaration) enumText(name string) string {
	text := fmt.Sprintf("enum %s {\n  %s_UNSPECIFIED = 0;\n", name, strings.ToUpper(name))
	for i, m := range d.members {
		m.name = strings.ToUpper(name + "_" + m.name)
		if m.declared {
			text += fmt.Sprintf("  %s = %d;\n", m.name, i+1)
		} else {
			text += m.reservedText(i + 1)
		}
	}
	return text + "}\n"
}

func (d declaration) messageText(name string) string {
	text := "message " + name + " {\n"
	oneofs := map[string]string{}
	for i, m := range d.members {
		switch {
		case !m.declared:
			text += m.reservedText(i + 1)
		case m.oneof != "":
			m.label = ""
			oneofs[m.oneof] += "  " + m.fieldText(i+1)
		default:
			text += m.fieldText(i + 1)
		}
	}
	for _, oneof := range slices.Sorted(maps.Keys(oneofs)) {
		text += fmt.Sprintf("  oneof %s {\n%s  }\n", oneof, oneofs[oneof])
	}
	return text + "}\n"
}

func (m member) fieldText(number int) string {
	typ := strings.TrimSpace(m.label + " " + m.typ)
	if m.label == "map" {
		typ = "map<string, " + m.typ + ">"
	}
	var options string
	if m.jsonName != "" {
		options = fmt.Sprintf(" [json_name = %q]", m.jsonName)
	}
	return fmt.Sprintf("  %s %s = %d%s;\n", typ, m.name, number, options)
}

func (m member) reservedText(number int) (text string) {
	if m.reservesNumber {
		text += fmt.Sprintf("  reserved %d;\n", number)
	}
	if m.reservesName {
		text += fmt.Sprintf("  reserved %q;\n", m.name)
	}
	return text
}
