package jsonschema

import (
	"bytes"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A BrokenRef is a reference that leads nowhere.
type BrokenRef struct {
	Position        evctl.Position // in the document that holds the reference
	Pointer         string         // to the keyword, in that document
	Ref             string         // as written
	MissingDocument bool           // otherwise the document lacks the pointer or the anchor
	URI             string         // Ref, resolved against the base of its place
	Unused          bool           // it stands in a definition that the root does not lead to, and the root says something
}

// BrokenRefs returns the references that lead nowhere, ordered by position: all
// of the schema's own, and those that it reaches in s.Refs. The official
// meta-schemas resolve. The result is nil if one of the texts does not parse.
func BrokenRefs(s *evctl.Schema, sem evctl.Semantics) []BrokenRef {
	if !bytes.Contains(s.Text, []byte(`ef"`)) && !bytes.Contains(s.Text, []byte(`\u00`)) {
		return nil
	}
	parsed, err := jsondoc.Parse(s.File, s.Text)
	if err != nil {
		return nil
	}
	b, err := index(s, parsed, sem)
	if err != nil {
		return nil
	}
	var broken []BrokenRef
	var definitions []*place // of the schema itself
	reached, unused := map[*place]bool{}, false
	for queue := []*place{b.places[parsed.Root]}; len(queue)+len(definitions) > 0; queue = queue[1:] {
		if len(queue) == 0 {
			queue, definitions, unused = definitions, nil, !isOpen(parsed.Root)
		}
		p := queue[0]
		if p == nil || reached[p] {
			continue
		}
		reached[p] = true
		for _, sub := range subschemas(p.node, p.doc.dialect) {
			if sub.keyword != "$defs" && sub.keyword != "definitions" {
				queue = append(queue, b.places[sub.node])
			} else if p.doc == b.root {
				definitions = append(definitions, b.places[sub.node])
			}
		}
		for _, ref := range p.refs() {
			if target := b.resolve(p, ref.raw); target != nil {
				queue = append(queue, target)
				continue
			}
			missing, uri := !strings.HasPrefix(ref.raw, "#") && b.resource(p, ref.raw) == nil, Join(p.base, ref.raw)
			if missing && isMetaschema(withoutFragment(uri)) {
				continue
			}
			pointer := p.pointer + "/" + ref.keyword
			broken = append(broken, BrokenRef{p.doc.PositionOf(pointer), pointer, ref.raw, missing, uri, unused})
		}
	}
	slices.SortFunc(broken, func(a, b BrokenRef) int { return a.Position.Compare(b.Position) })
	return broken
}
