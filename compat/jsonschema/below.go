package jsonschema

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// below returns the rest of the way to the reader's statement, from where the new
// schema's own text ends: without it, all reasons below a removed property or
// behind one reference would be one finding.
func (c *cause) below() (way string) {
	main, located := c.r.Root.Doc, c.located()
	for _, p := range c.Trail {
		switch {
		case p.Step.Here() && p.Doc != main:
			way += branchName(p)
		case p.Step.Here():
		case located > 0:
			located--
		case p.Step.Items:
			way += "/" + strconv.Itoa(p.Step.From)
		default:
			way += "/" + jsondoc.EscapePointer(cmp.Or(p.Name, "*"))
		}
	}
	if c.Part.Doc != main || c.direction == evctl.Forward {
		way += c.amongEquals()
	}
	return way
}

// located counts the steps to members and items that the finding's path stands for.
func (c *cause) located() (n int) {
	reader := steps(c.Trail)
	own, doc := reader, c.r.Root.Doc
	if c.direction == evctl.Forward {
		own, doc = steps(c.trail), c.w.Root.Doc
	}
	asNarrow := func(p, q *compile.Part) bool {
		return p.Keyword == "properties" || p.Name == q.Name && p.Step.From == q.Step.From
	}
	for n < min(len(own), len(reader)) && own[n].Doc == doc && asNarrow(own[n], reader[n]) {
		n++
	}
	return n
}

// branchName is empty for a statement that applies to all values.
func branchName(p *compile.Part) string {
	switch p.Keyword {
	case "anyOf", "oneOf":
		return "/" + cmp.Or(reasons.TagOf(p.Sub), reasons.About(p.Node()))
	case "then", "else":
		return "/" + p.Keyword + string(beside(p, "if").Canonical())
	}
	return ""
}

// amongEquals tells the reader's statement from others of its keyword about the same values.
func (c *cause) amongEquals() string {
	switch p := c.Part; p.Keyword {
	case "dependencies", "dependentRequired", "dependentSchemas":
		if c.other == nil || p.Doc != c.r.Root.Doc {
			return "/" + p.Name
		}
	case "then", "else", "not", "pattern", "contains", "anyOf", "oneOf":
		inAllOf := slices.ContainsFunc(c.Trail, func(p *compile.Part) bool { return p.Keyword == "allOf" })
		if inAllOf && (c.other == nil || c.other.Pointer() != p.Pointer()) {
			return "/" + string(cmp.Or(beside(p, "if"), p.Node()).Canonical())
		}
		if inAllOf && p.Doc != c.r.Root.Doc {
			return p.Pointer()
		}
	}
	return ""
}
