package renames

import (
	"regexp"
	"strings"
)

var (
	pythonHeader  = regexp.MustCompile(`(?m)^\x{feff}?([ \t]*)(?:class|def|async def) +([\pL\w]+)`)
	pythonComment = regexp.MustCompile(`\s+# .*`)
)

// pythonDeclarations takes each declaration to end where the next one starts.
func pythonDeclarations(file, text string) []declaration {
	module := strings.ReplaceAll(strings.TrimSuffix(strings.TrimSuffix(file, ".py"), "/__init__"), "/", ".")
	text = pythonComment.ReplaceAllString(text, "")
	bodies := pythonHeader.Split(text, -1)[1:]
	var all []declaration
	var names, indents []string // of the enclosing declarations
	for i, header := range pythonHeader.FindAllStringSubmatch(text, len(bodies)) {
		depth := 0
		for depth < len(indents) && len(indents[depth]) < len(header[1]) {
			depth++
		}
		names, indents = append(names[:depth], header[2]), append(indents[:depth], header[1])
		body, _, _ := strings.Cut(bodies[i], "\n@") // the decorators of the next declaration
		body, _, _ = strings.Cut(body, "\n"+header[1]+"@")
		all = append(all, declaration{file: file, pkg: module, name: strings.Join(names, "."), text: strings.TrimSpace(body)})
	}
	return all
}
