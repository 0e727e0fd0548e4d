package jsonschema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	textfmt "github.com/evctl/evctl/internal/text"
)

// unionMessage words a break of anyOf or oneOf by what their branches are about.
func (c *cause) unionMessage() string {
	keyword, reader := c.Part.Keyword, branches(c.Part)
	wants := fmt.Sprintf("reader wants %s (%s), ", either(reader), keyword)
	if c.other == nil {
		return wants + "writer has no " + keyword
	}
	writer := branches(c.other)
	if slices.Equal(reader, writer) && c.other.Keyword != keyword {
		return wants + "writer has " + c.other.Keyword
	}
	if slices.Equal(reader, writer) {
		return wants + "writer means other values by the same"
	}
	slices.Sort(reader)
	unknown := slices.DeleteFunc(slices.Clone(writer), func(name string) bool {
		_, known := slices.BinarySearch(reader, name)
		return known
	})
	if len(writer) > maxTold && len(unknown) > 0 && len(unknown) < len(writer) {
		return fmt.Sprintf("reader has no branch of %s for %s, which the writer may write", keyword, either(unknown))
	}
	return wants + "writer may write " + either(writer)
}

// maxTold bounds how many branches a message names.
const maxTold = 4

// branches lists what those of a union are about, each once.
func branches(union *compile.Part) (names []string) {
	known := map[string]bool{}
	for _, n := range union.Node().Items {
		if name := textfmt.Clip(reasons.About(n), maxQuote); !known[name] {
			known[name], names = true, append(names, name)
		}
	}
	return names
}

func either(names []string) string {
	if len(names) > maxTold {
		names = append(names[:maxTold:maxTold], fmt.Sprintf("%d more", len(names)-maxTold))
	}
	return strings.Join(names, " or ")
}
