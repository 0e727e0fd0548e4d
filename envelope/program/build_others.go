package program

import (
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// maxPatterns bounds the patterns for names of one object.
const maxPatterns = 64

// others compiles what holds for names that are no prop.
func (b *objectBuilder) others() {
	k := b.k
	if b.o.policy != keep {
		for _, source := range b.facts.Patterns {
			b.o.known = append(b.o.known, k.pattern(source))
		}
	}
	patterns := b.matchers()
	switch {
	case k.reason != "":
	case len(patterns) == 0:
		b.o.rest = k.node(b.additional(""), b.unlisted())
	case len(patterns) == 1:
		b.onePattern(patterns[0])
	case b.indifferent(nil, b.sources):
		b.manyPatterns(patterns)
	default:
		k.giveUp("nested properties under several patternProperties")
	}
}

func (b *objectBuilder) matchers() []*pattern {
	var patterns []*pattern
	for _, source := range b.sources {
		p := b.k.pattern(source)
		if p == nil {
			b.k.giveUp("unsupported patternProperties pattern %s", source)
			return nil
		}
		patterns = append(patterns, p)
	}
	if len(patterns) > maxPatterns {
		b.k.giveUp("more than %d patternProperties", maxPatterns)
	}
	return patterns
}

// additional lists what is asked of names that the layers do not name, of those
// alone that lack the pattern if there is one.
func (b *objectBuilder) additional(without string) []*jsonschema.Place {
	var places []*jsonschema.Place
	for _, c := range b.covers {
		if without == "" || !c.has(without) {
			places = append(places, c.rest)
		}
	}
	return places
}

func (b *objectBuilder) matching(source string) []*jsonschema.Place {
	var places []*jsonschema.Place
	for _, p := range b.layers {
		if schema := p.Node().Get("patternProperties").Get(source); schema != nil {
			places = append(places, b.k.tree.At(schema))
		}
	}
	return places
}

// onePattern needs two nodes: for the names that match, and for the others.
func (b *objectBuilder) onePattern(p *pattern) {
	k, at := b.k, b.unlisted(p.source)
	b.o.patterns = []named{{p, k.node(append(b.matching(p.source), b.additional(p.source)...), at)}}
	b.o.others = []remainder{{[]int{0}, k.node(b.additional(""), b.unlisted())}}
}

// manyPatterns reads a value once for each schema that speaks of it.
func (b *objectBuilder) manyPatterns(patterns []*pattern) {
	for _, p := range patterns {
		b.o.patterns = append(b.o.patterns, named{p, b.k.node(b.matching(p.source), nil)})
	}
	for _, c := range b.covers {
		r := remainder{node: b.k.node([]*jsonschema.Place{c.rest}, nil)}
		for i, p := range patterns {
			if c.has(p.source) {
				r.patterns = append(r.patterns, i)
			}
		}
		b.o.others = append(b.o.others, r)
	}
}

// maxTogether bounds the patterns whose every combination is looked at.
const maxTogether = 8

// indifferent reports whether no value below a name can hold unknown names, if it
// matches some patterns and whichever of the open ones.
func (b *objectBuilder) indifferent(matched, open []string) bool {
	if len(open) == 0 || b.location == nil {
		b.k.props++
		return b.k.props <= maxProps && b.inert(b.unlisted(matched...))
	}
	return len(open) <= maxTogether && b.indifferent(matched, open[1:]) && b.indifferent(append(matched, open[0]), open[1:])
}

func (b *objectBuilder) inert(l *jsonschema.Location) bool {
	return b.k.relevant(l, jsondoc.Array) == nil && b.k.relevant(l, jsondoc.Object) == nil
}

// unlisted returns the location below a name that is no prop and matches just
// these patterns.
func (b *objectBuilder) unlisted(sources ...string) *jsonschema.Location {
	if b.location == nil {
		return nil
	}
	return b.k.known.Unlisted(b.location, sources...)
}
