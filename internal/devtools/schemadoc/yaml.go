package main

import (
	"encoding/json"
	"regexp"
	"strings"
)

var (
	plainString = regexp.MustCompile(`^([A-Za-z/][\w./-]*|\d+[dhms])$`)
	yamlKeyword = regexp.MustCompile(`^(?i:true|false|null)$`)
)

// yamlLines writes an object in YAML's block style.
func yamlLines(members object[json.RawMessage]) []string {
	var lines []string
	for _, m := range members {
		var inner object[json.RawMessage]
		var items []object[json.RawMessage]
		switch {
		case json.Unmarshal(m.value, &inner) == nil && len(inner) > 0:
			lines = append(lines, m.name+":")
			lines = append(lines, indent(yamlLines(inner), "  ", "  ")...)
		case json.Unmarshal(m.value, &items) == nil && len(items) > 0:
			lines = append(lines, m.name+":")
			for _, item := range items {
				lines = append(lines, indent(yamlLines(item), "  - ", "    ")...)
			}
		default:
			lines = append(lines, m.name+": "+yamlValue(m.value))
		}
	}
	return lines
}

func indent(lines []string, first, others string) []string {
	prefix := first
	for i := range lines {
		lines[i] = prefix + lines[i]
		prefix = others
	}
	return lines
}

// yamlValue writes a scalar or a list of scalars on one line, with quotes only where
// YAML may need them.
func yamlValue(value json.RawMessage) string {
	var items []json.RawMessage
	if json.Unmarshal(value, &items) == nil && items != nil {
		var texts []string
		for _, item := range items {
			texts = append(texts, yamlValue(item))
		}
		return "[" + strings.Join(texts, ", ") + "]"
	}
	text := strings.Trim(string(value), `"`)
	if plainString.MatchString(text) && !yamlKeyword.MatchString(text) {
		return text
	}
	return string(value)
}
