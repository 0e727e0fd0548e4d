package avro

import (
	"fmt"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// refs finds the document that declares a name.
type refs struct {
	documents map[string]*evctl.Schema
	declares  map[string]*jsondoc.Document // by full name; made on the first miss
	started   map[*jsondoc.Document]bool
}

func newRefs(documents map[string]*evctl.Schema) *refs {
	return &refs{documents: documents, started: map[*jsondoc.Document]bool{}}
}

// lookup resolves a name: in the enclosing namespace, among what has been read
// and then among the documents referred to.
func (p *parser) lookup(n *jsondoc.Node, a at) (*Type, error) {
	name := qualify(n.Text, a.namespace)
	if t := p.types[name]; t != nil {
		return t, nil
	}
	doc, err := p.refs.find(name)
	if err != nil {
		return nil, err
	}
	if doc != nil && !p.refs.started[doc] {
		p.refs.started[doc] = true
		if IsProtocol(doc.Root) {
			_, err = p.protocolTypes(doc)
		} else {
			_, err = p.parse(doc.Root, at{doc: doc})
		}
		if err != nil {
			return nil, err
		}
	}
	if t := p.types[name]; t != nil {
		return t, nil
	}
	if slices.Contains(p.opaque, name) {
		p.types[name] = &Type{Kind: Record, Name: name, Opaque: true, Place: a.place(n)}
		return p.types[name], nil
	}
	unresolved := a.errorf(n, "nothing declares the type %q", name)
	unresolved.Unresolved = name
	return nil, unresolved
}

// find returns the document that declares the name, or nil. Documents that are
// not JSON are an error only if the name is nowhere else.
func (r *refs) find(name string) (*jsondoc.Document, error) {
	var broken error
	if r.declares == nil {
		r.declares = map[string]*jsondoc.Document{}
		for _, key := range slices.Sorted(maps.Keys(r.documents)) {
			s := r.documents[key]
			doc, err := jsondoc.Parse(s.File, s.Text)
			if err != nil {
				broken = fmt.Errorf("reference %s: %w", key, err)
				continue
			}
			eachDeclaration(doc, func(name string) {
				if r.declares[name] == nil { // the first document wins
					r.declares[name] = doc
				}
			})
		}
	}
	if doc := r.declares[name]; doc != nil {
		return doc, nil
	}
	return nil, broken
}
