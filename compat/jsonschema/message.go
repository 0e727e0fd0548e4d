package jsonschema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/readable"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/internal/excerpt"
	textfmt "github.com/evctl/evctl/internal/text"
)

// message words a reason with both sides.
func (c *cause) message() string {
	keyword := c.Part.Keyword
	switch {
	case c.Value != nil:
		return fmt.Sprintf("reader does not know the value %s, which the writer may write", textfmt.Clip(c.Value.Key(), maxQuote))
	case c.Name != "":
		return fmt.Sprintf("reader allows no property %q, which the writer may write", c.Name)
	case keyword == "type":
		return fmt.Sprintf("reader wants %s, writer wrote %s", types(c.Part), c.writerTypes())
	case keyword == "required":
		return fmt.Sprintf("reader requires property %q, writer may leave it out", c.Part.Name)
	case keyword == "false":
		return c.forbidden()
	case keyword == "anyOf" || keyword == "oneOf":
		return c.unionMessage()
	case keyword == "uniqueItems":
		return "reader wants items that all differ, writer may repeat one"
	case strings.HasPrefix(keyword, "unevaluated") && c.other != nil && text(c.other) == text(c.Part):
		return fmt.Sprintf("reader has %s %s, writer may write what the reader's other keywords do not evaluate", keyword, text(c.Part))
	case keyword == "":
		return "reader rejects events that the writer may write"
	}
	if strings.HasPrefix(keyword, "depend") && c.Part.Name != "" {
		keyword = fmt.Sprintf("%s of %q", keyword, c.Part.Name)
	}
	reader, writer := c.sides(keyword)
	return fmt.Sprintf("reader has %s %s, writer %s", keyword, reader, writer)
}

// sides quotes the reader's statement, and says what the writer has in its place.
func (c *cause) sides(keyword string) (reader, writer string) {
	reader = text(c.Part)
	if c.other == nil {
		if kin := kinOf(keyword); kin != "" && c.there.Whole {
			if bound, _ := c.there.Find(kin, ""); bound != nil {
				return reader, "has " + kin + " " + text(bound)
			}
		}
		return reader, "has no " + keyword
	}
	if writer = text(c.other); writer != reader {
		return reader, "has " + writer
	}
	if a, b := excerpt.Apart(string(c.Part.Node().Canonical()), string(c.other.Node().Canonical())); a != b {
		return textfmt.Clip(a, maxQuote), "has " + textfmt.Clip(b, maxQuote)
	}
	return reader, "means other values by the same"
}

// kinOf returns the other keyword for the same bound of a number, or "".
func kinOf(keyword string) string {
	bounds := []string{"minimum", "exclusiveMinimum", "maximum", "exclusiveMaximum"}
	if i := slices.Index(bounds, keyword); i >= 0 {
		return bounds[i^1]
	}
	return ""
}

// forbidden words a sub-schema false by what it forbids.
func (c *cause) forbidden() string {
	last := c.holder()
	if last == nil {
		return "reader allows no event at all"
	}
	switch last.Keyword {
	case "properties":
		return fmt.Sprintf("reader allows no property %q, which the writer may write", last.Name)
	case "patternProperties":
		return fmt.Sprintf("reader allows no property that matches %q, writer may write one", last.Name)
	case "additionalProperties", "unevaluatedProperties":
		return "reader allows no properties but those it declares, writer may write others"
	case "items", "prefixItems", "additionalItems", "unevaluatedItems":
		return fmt.Sprintf("reader allows no item %d or beyond, writer may write more", last.Step.From)
	}
	return "reader allows no value here, writer may write one"
}

// writerTypes words the writer's types. Where other keywords than its own type tell
// them, it is that of the value in question.
func (c *cause) writerTypes() string {
	if c.other == nil && (c.there.Whole && c.there.Has("type") || slices.ContainsFunc([]string{"enum", "const", "anyOf", "oneOf"}, c.there.Has)) {
		return readable.At(c.Witness, c.inQuestion(c.Reason)).Kind.String()
	}
	return types(c.other)
}

// types words the keyword type; a schema without it allows any.
func types(p *compile.Part) string {
	if p == nil {
		return "any type"
	}
	return reasons.TypeNames(p.Node())
}

// text returns a statement's value as it stands in the file, in short.
func text(p *compile.Part) string {
	quoted := textfmt.Clip(string(p.Node().Canonical()), maxQuote)
	if kin := kinOf(p.Keyword); kin != "" {
		if flag := beside(p, kin); flag != nil && flag.Bool { // draft 4
			quoted += " (exclusive)"
		}
	}
	return quoted
}

// maxQuote bounds what a message quotes of a schema, in characters.
const maxQuote = 80
