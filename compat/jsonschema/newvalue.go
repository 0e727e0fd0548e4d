package jsonschema

import (
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	textfmt "github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/internal/text/excerpt"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// setValue records what the new schema says in the place of the old statement. A removal
// has no value.
func (c *cause) setValue(f *evctl.Finding) {
	old, new := c.other, c.Part
	if c.direction != evctl.Backward {
		old, new = new, old
	}
	switch keyword := c.Part.Keyword; {
	case c.Value != nil || c.Name != "":
		if c.direction == evctl.Backward {
			return
		}
		if c.Value == nil {
			newvalue.Set(f, strconv.Quote(c.Name))
			return
		}
		newvalue.SetQuoted(f, c.Value.Key(), textfmt.Clip(c.Value.Key(), maxQuote))
	case keyword == "type":
		if kind, ok := c.impliedType(); ok {
			newvalue.Set(f, kind)
			return
		}
		newvalue.Set(f, types(new))
	case slices.Contains([]string{"", "required", "false", "uniqueItems"}, keyword):
	case keyword == "anyOf" || keyword == "oneOf":
		setUnion(f, old, new)
	case c.other == nil && c.otherBound() != nil:
		if c.direction != evctl.Backward {
			new = c.otherBound()
		}
		newvalue.Set(f, new.Keyword+" "+whole(new))
	case new == nil:
	case old != nil && text(old) == text(new) && whole(old) != whole(new):
		_, differing := excerpt.Apart(whole(old), whole(new))
		newvalue.SetQuoted(f, whole(new), textfmt.Clip(differing, maxQuote))
	default:
		newvalue.SetQuoted(f, whole(new), text(new))
	}
}

// setUnion records the branches of the new union.
func setUnion(f *evctl.Finding, old, new *compile.Part) {
	switch {
	case new == nil:
	case old != nil && old.Keyword != new.Keyword && slices.Equal(branches(old), branches(new)):
		newvalue.SetQuoted(f, new.Keyword+" "+whole(new), new.Keyword)
	default:
		newvalue.SetQuoted(f, whole(new), either(branches(new)))
	}
}
