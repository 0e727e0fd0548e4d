package jsonschema

import (
	"hash/maphash"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Checker is a fast path for metaschema validation. It caches the patterns
// that it has parsed, and is not safe for concurrent use.
type Checker struct {
	patterns map[string]bool
}

// ObviouslyValid reports whether a quick check proves that ValidateSchema would
// find no violation. After false, call ValidateSchema.
func (c *Checker) ObviouslyValid(doc *jsondoc.Document, sem evctl.Semantics) bool {
	if c.patterns == nil {
		c.patterns = map[string]bool{}
	}
	dialect, _ := Draft(doc, sem)
	return quickCheck{c, dialect}.schema(doc.Root)
}

// A quickCheck accepts common keywords in their usual spellings. It skips
// keywords that no draft constrains.
type quickCheck struct {
	*Checker
	dialect Dialect
}

func (q quickCheck) schema(n *jsondoc.Node) bool {
	if n.Kind == jsondoc.Bool {
		return q.dialect > Draft4
	}
	if n.Kind != jsondoc.Object {
		return false
	}
	for i := range n.Members {
		if !q.keyword(n, n.Members[i].Name, n.Members[i].Value) {
			return false
		}
	}
	return true
}

func (q quickCheck) keyword(schema *jsondoc.Node, name string, v *jsondoc.Node) bool {
	if a := applicatorOf(name); a.shape != 0 {
		return q.applies(name, a.shape, v)
	}
	switch name {
	case "$dynamicRef", "$dynamicAnchor", "$recursiveRef", "$recursiveAnchor", "$vocabulary":
		return false
	case "$comment", "title", "description", "format", "contentMediaType", "contentEncoding":
		return v.Kind == jsondoc.String
	case "$schema", "$id", "id", "$ref", "$anchor":
		return v.Kind == jsondoc.String && q.names(name, v.Text)
	case "pattern":
		return v.Kind == jsondoc.String && q.pattern(v.Text)
	case "readOnly", "writeOnly", "deprecated", "uniqueItems":
		return v.Kind == jsondoc.Bool
	case "minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties", "minContains", "maxContains":
		return isWhole(v)
	case "minimum", "maximum":
		return v.Kind == jsondoc.Number
	case "exclusiveMinimum", "exclusiveMaximum":
		return v.Kind == jsondoc.Number && q.dialect > Draft4 ||
			v.Kind == jsondoc.Bool && q.dialect == Draft4 && schema.Get(strings.ToLower(name[len("exclusive"):])) != nil
	case "multipleOf":
		return v.Kind == jsondoc.Number && v.Text[0] != '-' && !isZero(v)
	case "type":
		return isTypeName(v) || distinctScalars(v) && allItems(v, isTypeName)
	case "enum":
		return distinctScalars(v)
	case "required":
		return q.texts(v)
	case "dependentRequired":
		return v.Kind == jsondoc.Object && allMembers(v, q.texts)
	case "examples":
		return v.Kind == jsondoc.Array
	}
	return true
}

func (q quickCheck) applies(name string, s shape, v *jsondoc.Node) bool {
	switch {
	case v.Kind == jsondoc.Bool && strings.HasPrefix(name, "additional"):
		return true
	case s&single != 0 && v.Kind != jsondoc.Array:
		return q.schema(v)
	case s&list != 0:
		if name == "items" && q.dialect >= Draft2020 {
			return false
		}
		return v.Kind == jsondoc.Array && len(v.Items) > 0 && allItems(v, q.schema)
	case v.Kind != jsondoc.Object:
		return false
	}
	for i := range v.Members {
		m := &v.Members[i]
		ok := false
		switch {
		case name == "patternProperties":
			ok = q.pattern(m.Name) && q.schema(m.Value)
		case name == "dependencies" && m.Value.Kind == jsondoc.Array:
			ok = q.texts(m.Value)
		default:
			ok = q.schema(m.Value)
		}
		if !ok {
			return false
		}
	}
	return true
}

func allItems(n *jsondoc.Node, ok func(*jsondoc.Node) bool) bool {
	for _, item := range n.Items {
		if !ok(item) {
			return false
		}
	}
	return true
}

func allMembers(n *jsondoc.Node, ok func(*jsondoc.Node) bool) bool {
	for i := range n.Members {
		if !ok(n.Members[i].Value) {
			return false
		}
	}
	return true
}

// texts reports whether the node is a list of different strings; draft 4 wants
// at least one.
func (q quickCheck) texts(n *jsondoc.Node) bool {
	return n.Kind == jsondoc.Array && (len(n.Items) == 0 && q.dialect > Draft4 || distinctScalars(n)) && allItems(n, isText)
}

func isText(n *jsondoc.Node) bool { return n.Kind == jsondoc.String }

// distinctScalars reports whether the node is a list of different scalars, not
// empty. [] and {} count as such, numbers only in their shortest spelling.
func distinctScalars(n *jsondoc.Node) bool {
	if n.Kind != jsondoc.Array || len(n.Items) == 0 {
		return false
	}
	if len(n.Items) <= 8 && allItems(n, isText) {
		for i, item := range n.Items {
			if slices.ContainsFunc(n.Items[:i], func(other *jsondoc.Node) bool { return other.Text == item.Text }) {
				return false
			}
		}
		return true
	}
	seed, hashes := maphash.MakeSeed(), make([]uint64, 0, 32)
	for _, item := range n.Items {
		if len(item.Items)+len(item.Members) > 0 || item.Kind == jsondoc.Number && !isShortest(item.Text) {
			return false
		}
		hash := maphash.String(seed, item.Text) + uint64(item.Kind)
		if item.Bool {
			hash = ^hash
		}
		hashes = append(hashes, hash)
	}
	slices.Sort(hashes)
	return len(slices.Compact(hashes)) == len(n.Items)
}

// isShortest reports whether a number has no exponent and no idle zero or sign.
func isShortest(number string) bool {
	return number != "-0" && !strings.ContainsAny(number, "eE") && !(strings.Contains(number, ".") && strings.HasSuffix(number, "0"))
}

// isWhole reports whether the node is a number spelt in digits alone.
func isWhole(n *jsondoc.Node) bool {
	return n.Kind == jsondoc.Number && strings.IndexFunc(n.Text, func(r rune) bool { return r < '0' || r > '9' }) < 0
}

func isTypeName(n *jsondoc.Node) bool {
	if n.Kind != jsondoc.String {
		return false
	}
	switch n.Text {
	case "null", "boolean", "integer", "number", "string", "array", "object":
		return true
	}
	return false
}

func (q quickCheck) pattern(text string) bool {
	ok, known := q.patterns[text]
	if !known {
		ok = isPattern(text)
		q.patterns[text] = ok
	}
	return ok
}

// names reports whether an address or anchor is one beyond doubt.
func (q quickCheck) names(keyword, text string) bool {
	rest, absolute := strings.CutPrefix(text, "https://")
	if !absolute {
		rest, absolute = strings.CutPrefix(text, "http://")
	}
	if keyword == "$schema" && !absolute || absolute && (rest == "" || !isLetter(rune(rest[0]))) {
		return false
	}
	before, fragment, _ := strings.Cut(rest, "#")
	if keyword == "$id" && fragment != "" && q.dialect >= Draft2019 || keyword == "$anchor" && (text == "" || before != text || !isLetter(rune(text[0]))) {
		return false
	}
	for i, c := range before + fragment {
		switch {
		case isLetter(c) || c >= '0' && c <= '9' || c == '_' || c == '-' || c == '.':
		case keyword != "$anchor" && (c == '/' || c == '$'), i >= len(before) && (c == ':' || c == '*'):
		default:
			return false
		}
	}
	return true
}
