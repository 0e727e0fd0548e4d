package jsonschema

import (
	"bytes"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A pairing is two versions as they are compared. Where both top levels accept every event,
// each gets a property for every definition that both have, and so the definitions are compared
// by name. The properties stand at the end of the text, where they move no position.
type pairing struct {
	old, new *evctl.Schema
	was, is  catalog // zero if the versions are compared as they are
}

// A catalog is a document with the pointers of its definitions, by name.
type catalog struct {
	doc      *jsondoc.Document
	pointers map[string]string
}

// definitions is jsonschema.Definitions of a text that may not parse.
func (p *cachedSchema) definitions() ([]jsonschema.Definition, bool) {
	if p.doc == nil {
		return nil, false
	}
	return jsonschema.Definitions(p.doc.Root)
}

func (cache *compileCache) pair(old, new *evctl.Schema, sem evctl.Semantics) *pairing {
	before, after := cache.entry(old), cache.entry(new)
	is, open := after.definitions()
	was, wasOpen := before.definitions()
	if sem.RootOnly || !open || !wasOpen || len(was)+len(is) == 0 {
		return &pairing{old: old, new: new}
	}
	p := &pairing{was: catalog{before.doc, map[string]string{}}, is: catalog{after.doc, map[string]string{}}}
	for _, d := range is {
		p.is.pointers[d.Name] = d.Pointer
	}
	var common []string
	for _, d := range was {
		if p.was.pointers[d.Name] = d.Pointer; p.is.pointers[d.Name] != "" {
			common = append(common, d.Name)
		}
	}
	p.old, p.new = p.was.exposed(old, common), p.is.exposed(new, common)
	return p
}

// exposed returns the schema with a property for each of the named definitions.
func (c catalog) exposed(s *evctl.Schema, names []string) *evctl.Schema {
	if len(names) == 0 {
		return s
	}
	root := c.doc.Root
	text := bytes.Clone(c.doc.Text[:root.End-1])
	if empty := root.Member("properties"); empty != nil {
		copy(text[c.doc.Key(*empty).Start:], `"x-replaced"`)
	}
	text = append(text, `,"properties":{`...)
	for _, name := range names {
		target := url.URL{Fragment: c.pointers[name]}
		text = fmt.Appendf(jsondoc.AppendString(text, name), `:{"$ref":%s},`, jsondoc.AppendString(nil, target.String()))
	}
	exposed := *s
	exposed.Text = append(text[:len(text)-1], "}}"...)
	return &exposed
}

// restore turns findings about the properties into findings about the definitions.
func (p *pairing) restore(findings []evctl.Finding) []evctl.Finding {
	if p.is.doc == nil {
		return findings
	}
	findings = slices.Clone(findings)
	for i := range findings {
		f := &findings[i]
		p.is.locate(&f.Path, &f.Position)
		if f.Old != nil {
			f.Old = new(*f.Old)
			p.was.locate(&f.Old.Path, &f.Old.Position)
		}
		if w := f.Witness; w != nil && w.At != "" {
			name, _, _ := strings.Cut(w.At[1:], "/")
			f.Witness = new(*w)
			f.Witness.Value, f.Witness.Projected, f.Witness.At = member(w.Value, name), member(w.Projected, name), w.At[1+len(name):]
		}
	}
	return findings
}

// locate moves a place in the added properties to the definition.
func (c catalog) locate(pointer *string, at *evctl.Position) {
	if rest, added := strings.CutPrefix(*pointer, "/properties/"); added {
		name, _, _ := strings.Cut(rest, "/")
		file := at.File
		*pointer = c.pointers[jsondoc.UnescapePointer(name)]
		*at = c.doc.PositionOf(*pointer)
		at.File = file
	}
}

// member returns the text of an object's member, or nil.
func member(object []byte, token string) []byte {
	doc, err := jsondoc.Parse("", object)
	if err != nil || doc.Root.Child(token) == nil {
		return nil
	}
	return []byte(doc.Source(doc.Root.Child(token)))
}
