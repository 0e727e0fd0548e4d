package schemafile

import (
	"bytes"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/syntax/textenc"
)

// detectSyntax recognizes a file by its content.
func detectSyntax(text []byte) syntax {
	start := skipComments(text)
	switch {
	case startsAssignment(start, "syntax"), startsAssignment(start, "edition"):
		return syntax{evctl.Protobuf, unchanged}
	case !bytes.HasPrefix(start, []byte("{")) && !bytes.HasPrefix(start, []byte("[")):
		return syntax{evctl.JSON, fromYAML}
	case isAvro(text):
		return syntax{evctl.Avro, blankComments}
	}
	return syntax{evctl.JSON, unchanged}
}

func startsAssignment(text []byte, keyword string) bool {
	rest, ok := bytes.CutPrefix(text, []byte(keyword))
	return ok && bytes.HasPrefix(skipComments(rest), []byte("="))
}

// isAvro reports whether a JSON text is a named Avro type, or a union or
// protocol that declares one.
func isAvro(text []byte) bool {
	kinds := []string{"record", "error", "enum", "fixed"}
	members := []string{`"fields"`, `"symbols"`, `"size"`}
	if !slices.ContainsFunc(members, func(m string) bool { return bytes.Contains(text, []byte(m)) }) {
		return false
	}
	text, err := blankComments("", text)
	if err != nil {
		return false
	}
	doc, err := jsondoc.Parse("", text)
	if err != nil {
		return false
	}
	types := slices.Concat([]*jsondoc.Node{doc.Root}, doc.Root.Items, doc.Root.ItemsOf("types"))
	return slices.ContainsFunc(types, func(n *jsondoc.Node) bool {
		return n.TextOf("name") != "" && slices.Contains(kinds, n.TextOf("type"))
	})
}

const schemaKey = "$schema"

// DeclaresJSONSchema reports whether the top-level $schema of a JSON or YAML file
// is a meta-schema of JSON Schema or Iglu. The file is scanned, not parsed, so a
// syntax error does not hide a schema.
func DeclaresJSONSchema(file string, raw []byte) bool {
	text, _ := textenc.ToUTF8(raw) // the text before an encoding error still counts
	if !bytes.Contains(text, []byte(schemaKey)) {
		return false
	}
	if start := skipComments(text); bytes.HasPrefix(start, []byte("{")) {
		return declaresInBraces(start)
	}
	return !strings.HasSuffix(strings.ToLower(file), ".json") && declaresInYAML(text)
}

// declaresInBraces scans the members of a JSON object or a YAML flow mapping.
func declaresInBraces(text []byte) bool {
	depth, last := 0, byte(0) // last is the previous byte that is not whitespace
	for i := 0; i < len(text); i++ {
		c := text[i]
		if strings.IndexByte(whitespace, c) >= 0 {
			continue
		}
		if length := commentLength(text[i:]); length < 0 {
			return false
		} else if length > 0 && last != ':' { // after a colon, // is part of an unquoted URL
			i += length - 1
			continue
		}
		if depth == 1 && last != ':' && isDeclaration(text[i:]) {
			return true
		}
		switch last = c; c {
		case '"':
			i = stringEnd(text, i)
		case '{', '[':
			depth++
		case '}', ']':
			if depth--; depth == 0 {
				return false
			}
		}
	}
	return false
}

// declaresInYAML scans the lines that are indented like the first key.
func declaresInYAML(text []byte) bool {
	rootIndent, offset := -1, 0
	for line := range bytes.Lines(text) {
		content := bytes.TrimLeft(line, whitespace)
		indent := len(line) - len(content)
		rest := text[offset+indent:]
		offset += len(line)
		if len(content) == 0 || content[0] == '#' || content[0] == '%' || bytes.HasPrefix(line, []byte("---")) {
			continue
		}
		if rootIndent < 0 {
			if content[0] == '{' {
				return declaresInBraces(rest)
			}
			rootIndent = indent
		}
		if indent == rootIndent && isDeclaration(rest) {
			return true
		}
	}
	return false
}

// isDeclaration reports whether text starts with the key $schema and a meta-schema.
func isDeclaration(text []byte) bool {
	const quotes, maxLength = `"'`, 300
	text = text[:min(len(text), maxLength)]
	if text[0] == '"' || text[0] == '\'' {
		text = text[1:]
	}
	text, ok := bytes.CutPrefix(text, []byte(schemaKey))
	if !ok {
		return false
	}
	value, ok := bytes.CutPrefix(bytes.TrimLeft(text, quotes+whitespace), []byte(":"))
	uri := strings.ReplaceAll(string(bytes.TrimLeft(value, quotes+whitespace+">|-+")), `\/`, "/")
	for _, prefix := range []string{"http://", "https://", "www.", "iglucentral.com/schemas/", "iglu:"} {
		uri = strings.TrimPrefix(uri, prefix)
	}
	return ok && (strings.HasPrefix(uri, "json-schema.org/") || strings.HasPrefix(uri, "com.snowplowanalytics.self-desc/schema/"))
}
