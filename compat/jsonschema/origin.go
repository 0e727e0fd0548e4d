package jsonschema

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	textfmt "github.com/evctl/evctl/internal/text"
)

// origin rewords a finding whose keyword is not what changed, so that restoring
// the keyword would fix nothing.
func (c *cause) origin(f *evctl.Finding) {
	keyword := c.Part.Keyword
	switch {
	case c.undeclared(f):
	case c.dropped():
		f.Message = fmt.Sprintf("the declared properties changed where %s %s applies, and a reader drops unknown properties first", keyword, text(c.Part))
		f.Remedy = "declare the same properties as published where " + keyword + " applies"
	case (keyword == "then" || keyword == "else") && (c.other == nil || !sameText(beside(c.Part, "if"), beside(c.other, "if"))):
		f.Message = c.readerOnly(fmt.Sprintf("the condition if %s %s %s",
			textfmt.Clip(string(beside(c.Part, "if").Canonical()), maxQuote), keyword, text(c.Part)), elementAt(steps(c.Trail)))
		f.Remedy = "leave if and " + keyword + " as published"
	case c.other != nil && c.Value == nil && keyword != "false" && c.other.Keyword == keyword && sameText(c.Part.Node(), c.other.Node()):
		f.Remedy = keyword + " itself is unchanged: restore what it refers to and the keywords beside it"
	}
}

// undeclared rewords a finding about a property that only one side declares, and
// reports whether it is one.
func (c *cause) undeclared(f *evctl.Finding) bool {
	reader, writer := steps(c.Trail), steps(c.there.Trail)
	for i, r := range reader[:min(len(reader), len(writer)+1)] {
		inReader, inWriter := r.Keyword == "properties", i < len(writer) && writer[i].Keyword == "properties"
		if inReader == inWriter || c.Part.Keyword == "false" {
			continue
		}
		name, side, root := r.Name, c.choose("old", "new"), c.w.Root
		if inWriter {
			name, side, root = writer[i].Name, c.choose("new", "old"), c.r.Root
		}
		object := reasons.Locate(root, c.Path[:i])
		if !object.Lacks(name) {
			return false
		}
		f.Message += fmt.Sprintf("; the %s schema does not declare %q", side, name)
		f.Remedy = fmt.Sprintf("keep %q declared as published", name)
		if inReader == (c.direction == evctl.Backward) {
			f.Remedy = fmt.Sprintf("leave %q undeclared: the published schema allows other values under that name", name)
		}
		if required, _ := object.Find("required", name); c.sem.Policy == evctl.Strict && i == len(writer) && object.Has("properties") && required == nil {
			f.Remedy += "; or first merge a switch to the lenient policy, under which writers write only what they declare"
		}
		return true
	}
	return false
}

// steps lists the statements of a trail that lead to members and items.
func steps(trail []*compile.Part) []*compile.Part {
	return slices.DeleteFunc(slices.Clone(trail), func(p *compile.Part) bool { return p.Step.Here() })
}

// dropped reports whether both sides count or compare alike, but not the same properties.
func (c *cause) dropped() bool {
	return c.lens != nil && c.other != nil && c.other.Lit == c.Part.Lit && (c.Part.Keyword == "uniqueItems" || c.Part.Keyword == "minProperties")
}

// parent returns the object or array that a statement stands in.
func parent(p *compile.Part) *jsondoc.Node {
	pointer := p.Pointer()
	n, _ := p.Doc.Root.At(pointer[:max(0, strings.LastIndexByte(pointer, '/'))])
	return n
}

// beside returns another keyword of the statement's schema, or nil.
func beside(p *compile.Part, keyword string) *jsondoc.Node { return parent(p).Get(keyword) }

func sameText(a, b *jsondoc.Node) bool {
	return a != nil && b != nil && a.Text == b.Text && len(a.Items) == len(b.Items) && bytes.Equal(a.Canonical(), b.Canonical())
}
