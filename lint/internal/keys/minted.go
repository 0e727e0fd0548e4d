package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file recognises a value that a function generates itself. Unlike a [Tracer], it does not look at callers.

// maxMintedDepth bounds the conversions and calls between a random value and its use.
const maxMintedDepth = 4

// Minted returns the site of a function that generates a value at random, or nil.
func Minted(f *link.Func, v effects.Value) *link.Site { return mintedAtDepth(f, v, 0) }

// mintedAtDepth is Minted for a value that lies depth conversions and calls away from its use.
func mintedAtDepth(f *link.Func, v effects.Value, depth int) *link.Site {
	for o, distance := range trace.Expand(trace.Operand{Value: v, In: f}, maxMintedDepth-depth, randomSources) {
		s := o.LocalProducer()
		if s == nil {
			continue
		}
		if s.Site.Has(catalog.NewID) || s.Site.Has(catalog.NewOrderedID) || returnsMinted(s, depth+distance) {
			return s
		}
	}
	return nil
}

// randomSources returns the operands that make an operand random if one of them is.
func randomSources(o trace.Operand) []trace.Operand {
	switch s := o.LocalProducer(); {
	case s != nil && len(s.Args) == 1: // stripe.String(id)
		return trace.Operands(o.In, s.Recv, s.Args[0])
	case s != nil: // id.String()
		return trace.Operands(o.In, s.Recv)
	case len(o.Parts) == 1 || o.Kind == effects.Const: // "key-" + id
		return trace.Operands(o.In, o.Parts...)
	}
	return nil
}

// returnsMinted reports whether a site calls a function without arguments that
// returns nothing but random values, such as newKey().
func returnsMinted(s *link.Site, depth int) bool {
	if len(s.Args) > 0 || len(s.Targets) == 0 {
		return false
	}
	for _, callee := range s.Targets {
		notMinted := func(v effects.Value) bool { return mintedAtDepth(callee.Func, v, depth+1) == nil }
		if len(callee.Returns) == 0 || slices.ContainsFunc(callee.Returns, notMinted) {
			return false
		}
	}
	return true
}
