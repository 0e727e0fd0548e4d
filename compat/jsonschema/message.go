package jsonschema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/readable"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	textfmt "github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/internal/text/excerpt"
)

// message describes the change, from the old schema to the new one.
func (c *cause) message() string {
	keyword, element := c.Part.Keyword, elementAt(steps(c.Trail))
	switch {
	case c.Value != nil:
		return fmt.Sprintf("value %s was %s %s", textfmt.Clip(c.Value.Key(), maxQuote), c.choose("removed from", "added to"), element)
	case c.Name != "":
		return fmt.Sprintf("property %q was %s a closed object", c.Name, c.choose("removed from", "added to"))
	case keyword == "type":
		return c.typeMessage(element)
	case keyword == "required" && c.there.Lacks(c.Part.Name):
		return fmt.Sprintf("required property %q was %s", c.Part.Name, c.choose("added", "removed"))
	case keyword == "required":
		return fmt.Sprintf("property %q became %s", c.Part.Name, c.choose("required", "optional"))
	case keyword == "false":
		return c.forbidden()
	case keyword == "anyOf" || keyword == "oneOf":
		return c.unionMessage(element)
	case keyword == "uniqueItems":
		return c.allows(element, "duplicate items")
	case strings.HasPrefix(keyword, "unevaluated") && c.other != nil && text(c.other) == text(c.Part):
		return fmt.Sprintf("the keywords beside %s %s in %s changed what they evaluate", keyword, text(c.Part), element)
	case keyword == "":
		return "the schema changed to allow " + c.choose("fewer", "more") + " events"
	}
	if strings.HasPrefix(keyword, "depend") && c.Part.Name != "" {
		keyword = fmt.Sprintf("%s for %q", keyword, c.Part.Name)
	}
	return c.keywordMessage(keyword, element)
}

// elementAt names the values that a list of steps to members and items leads to.
func elementAt(steps []*compile.Part) string {
	if len(steps) == 0 {
		return "the schema"
	}
	last, parent := steps[len(steps)-1], steps[:len(steps)-1]
	var name string
	switch {
	case last.Keyword == "properties":
		return fmt.Sprintf("property %q", last.Name)
	case last.Keyword == "patternProperties":
		name = fmt.Sprintf("each property that matches %q", last.Name)
	case !last.Step.Items:
		name = "each additional property"
	case last.Step.To == last.Step.From+1:
		name = fmt.Sprintf("item %d", last.Step.From)
	default:
		name = "each item"
	}
	if len(parent) == 0 {
		return name
	}
	return name + " of " + elementAt(parent)
}

// choose returns the words for a new schema that is the reader, which allows less
// than the old one, or for one that is the writer, which allows more.
func (c *cause) choose(less, more string) string {
	if c.direction == evctl.Backward {
		return less
	}
	return more
}

// changed orders what the reader and the writer have from old to new.
func (c *cause) changed(what, reader, writer string) string {
	return fmt.Sprintf("%s changed from %s to %s", what, c.choose(writer, reader), c.choose(reader, writer))
}

// allows describes values that only the writer allows.
func (c *cause) allows(element, values string) string {
	return element + c.choose(" no longer allows ", " now allows ") + values
}

// readerOnly describes a keyword that only the reader has.
func (c *cause) readerOnly(keyword, element string) string {
	return keyword + c.choose(" was added to ", " was removed from ") + element
}

// indirect describes a keyword whose text does not show the change.
func (c *cause) indirect(keyword, element string) string {
	return fmt.Sprintf("%s of %s changed to allow %s values", keyword, element, c.choose("fewer", "more"))
}

// keywordMessage quotes the keyword's value on both sides.
func (c *cause) keywordMessage(keyword, element string) string {
	reader := text(c.Part)
	if c.other == nil {
		if bound := c.otherBound(); bound != nil {
			return c.changed(element, keyword+" "+reader, bound.Keyword+" "+text(bound))
		}
		return c.readerOnly(keyword+" "+reader, element)
	}
	if writer := text(c.other); writer != reader {
		return c.changed(keyword+" of "+element, reader, writer)
	}
	if a, b := excerpt.Apart(string(c.Part.Node().Canonical()), string(c.other.Node().Canonical())); a != b {
		return c.changed(keyword+" of "+element, textfmt.Clip(a, maxQuote), textfmt.Clip(b, maxQuote))
	}
	return c.indirect(keyword, element)
}

// otherBound returns the writer's statement of the same bound by the other keyword, or nil.
func (c *cause) otherBound() *compile.Part {
	related := relatedBound(c.Part.Keyword)
	if related == "" || !c.there.Whole {
		return nil
	}
	bound, _ := c.there.Find(related, "")
	return bound
}

// relatedBound returns the other keyword for the same bound of a number, or "".
func relatedBound(keyword string) string {
	bounds := []string{"minimum", "exclusiveMinimum", "maximum", "exclusiveMaximum"}
	if i := slices.Index(bounds, keyword); i >= 0 {
		return bounds[i^1]
	}
	return ""
}

// forbidden describes a sub-schema false by what it forbids.
func (c *cause) forbidden() string {
	trail := steps(c.Trail)
	if len(trail) == 0 {
		return c.allows("the schema", "events")
	}
	last, values := trail[len(trail)-1], "this value"
	switch last.Keyword {
	case "properties":
		values = fmt.Sprintf("property %q", last.Name)
	case "patternProperties":
		values = fmt.Sprintf("properties that match %q", last.Name)
	case "additionalProperties", "unevaluatedProperties":
		values = "additional properties"
	case "items", "prefixItems", "additionalItems", "unevaluatedItems":
		values = fmt.Sprintf("items from index %d on", last.Step.From)
	}
	return c.allows(elementAt(trail[:len(trail)-1]), values)
}

// typeMessage names both types, or the implied one.
func (c *cause) typeMessage(element string) string {
	if kind, ok := c.impliedType(); ok {
		return c.allows(element, "type "+kind)
	}
	return c.changed(element, types(c.Part), types(c.other))
}

// impliedType returns the type of the value in question, if the writer's types follow from
// other keywords than "type".
func (c *cause) impliedType() (string, bool) {
	if c.other == nil && (c.there.Whole && c.there.Has("type") || slices.ContainsFunc([]string{"enum", "const", "anyOf", "oneOf"}, c.there.Has)) {
		return readable.At(c.Witness, c.inQuestion(c.Reason)).Kind.String(), true
	}
	return "", false
}

// types describes the keyword type; a schema without it allows any.
func types(p *compile.Part) string {
	if p == nil {
		return "any type"
	}
	return reasons.TypeNames(p.Node())
}

// whole returns a statement's value as it stands in the file.
func whole(p *compile.Part) string { return string(p.Node().Canonical()) + exclusiveMark(p) }

// text returns a statement's value in short.
func text(p *compile.Part) string {
	return textfmt.Clip(string(p.Node().Canonical()), maxQuote) + exclusiveMark(p)
}

// exclusiveMark tells a bound that a flag of draft 4 makes exclusive.
func exclusiveMark(p *compile.Part) string {
	if related := relatedBound(p.Keyword); related != "" {
		if flag := beside(p, related); flag != nil && flag.Bool {
			return " (exclusive)"
		}
	}
	return ""
}

// maxQuote bounds what a message quotes of a schema, in characters. Exceptions of release 0.2
// hold excerpts of this length.
const maxQuote = 80
