package jsonschema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	textfmt "github.com/evctl/evctl/internal/text"
)

// unionMessage describes a change of anyOf or oneOf by its branches.
func (c *cause) unionMessage(element string) string {
	keyword, reader := c.Part.Keyword, branches(c.Part)
	if c.other == nil {
		return c.readerOnly(fmt.Sprintf("%s (%s)", keyword, either(reader)), element)
	}
	writer := branches(c.other)
	if slices.Equal(reader, writer) && c.other.Keyword != keyword {
		return c.changed(element, keyword, c.other.Keyword)
	}
	if slices.Equal(reader, writer) {
		return c.indirect(keyword, element)
	}
	message := c.changed(keyword+" of "+element, either(reader), either(writer))
	slices.Sort(reader)
	unknown := slices.DeleteFunc(slices.Clone(writer), func(name string) bool {
		_, known := slices.BinarySearch(reader, name)
		return known
	})
	if len(writer) > maxTold && len(unknown) > 0 && len(unknown) < len(writer) {
		return fmt.Sprintf("the %s branch for %s was %s %s", keyword, either(unknown), c.choose("removed from", "added to"), element)
	}
	return message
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
