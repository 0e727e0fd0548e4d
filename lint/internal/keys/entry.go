package keys

import (
	"cmp"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file holds the part of [keySearch] that tells by its name whether a field, map entry or header is the key.
// In the graph, each of the three is a Part node:
//
//	Params{IdempotencyKey: id}
//	req.Header.Set("Idempotency-Key", id)

// inUpdate searches x after x.F = y. It combines the key in y with the earlier key in x,
// unless the assignment overwrites that key.
func (s keySearch) inUpdate(v trace.Value) origins {
	before, part := updateOperands(v.Ref)
	assignedField := part.Def().Text
	added, replacesKey := s.inPart(samePartOf(v, part))
	if replacesKey {
		return added
	}
	earlier := s.searches.Of(samePartOf(v, before)).update(func(o *Origin) {
		isOverwritten := o.field != "" && o.field == assignedField
		if isOverwritten {
			*o = Origin{Kind: Absent}
		}
	})
	return added.mix(earlier)
}

// inPart searches one field, map entry or header. If its name is that of the key, inPart returns the origins of
// its value. Otherwise inPart searches inside that value. The result replacesKey is true if the name is a known
// key field or key header, so that setting it overwrites any earlier key.
func (s keySearch) inPart(v trace.Value) (found origins, replacesKey bool) {
	n := v.Def()
	if n.Op != lineage.Part { // an embedded struct, or a map of headers
		return s.searches.Of(v), false
	}
	if v.InField() { // the trace itself follows a wanted field to the part that sets it, so other parts add nothing
		return nil, false
	}
	name := s.nameOf(v.Ref)
	wireName := n.Holds // of a struct's field: the name in JSON
	switch {
	case isFreeFormData(name):
		return nil, false
	case s.isKey(name) || s.isKey(wireName):
		// A key that is set is at least Empty, and never Absent.
		key := s.value(valueOfPart(v.Ref)).update(func(o *Origin) { o.Kind = max(o.Kind, Empty) })
		return key, catalog.IsKeyField(name) || note.IsKeyHeader(name)
	case s.topLevelOnly && hasFixedName(v.Ref) && name != "Headers":
		// A key below a named field is nested, unless the field holds the headers of the request itself.
		return nil, false
	}
	nested := s.keyIn(valueOfPart(v.Ref)).unseenAsAbsent().update(func(o *Origin) {
		if o.Kind > Absent {
			o.field = n.Text // so that inUpdate drops the key if this field is assigned again
		}
	})
	return nested, false
}

// isFreeFormData reports whether a field holds data that a remote API only stores, and reads no key from.
func isFreeFormData(name string) bool {
	return strings.EqualFold(name, "metadata") || strings.EqualFold(name, "notes")
}

// hasFixedName reports whether the source spells the name of a Part, as in x.F or m["k"].
// Any other Part, such as m[k] or list[i], has its name as a second input.
func hasFixedName(part trace.Ref) bool { return len(part.Def().In) == 1 }

// nameOf returns the name of a field, map entry or header, or "" if the name is not known.
// For m[k] = v, the name is the constant in k. If k is no constant but a field or a package variable,
// such as cfg.KeyHeader, the name of that field or variable is used.
func (s keySearch) nameOf(part trace.Ref) string {
	computed := part.In(1) // k in m[k] = v
	lacksComputedName := computed.Frame == nil
	copiesMap := computed.Def().Text == lineage.MapKey // for k, v := range other { m[k] = v }
	if lacksComputedName || copiesMap {
		return part.Def().Text
	}
	const callsPassed = 0
	if name := s.constantName(computed, callsPassed); name != "" {
		return name
	}
	if n := computed.Def(); n.Op == lineage.Field || n.Op == lineage.Global {
		return n.Text[strings.LastIndexByte(n.Text, ' ')+1:] // a Global has a text such as "the package variable keyHeader"
	}
	return ""
}

// maxNameCalls bounds the nested calls around a constant name.
const maxNameCalls = 2

// constantName returns the first constant that a name may be, or "" if the name may be something else.
// A pure function of one argument, such as strings.ToLower, is taken to keep the name.
// The argument calls counts the calls of such functions that the search has already passed.
func (s keySearch) constantName(r trace.Ref, calls int) (first string) {
	for _, origin := range s.Origins(whole(r)) {
		call := origin.Maker()
		keepsName := origin.Is(lineage.Result) && classOf(call) == lineage.Pure && argumentCount(call.Def()) == 1
		name := ""
		switch {
		case origin.Is(lineage.Const):
			name = origin.Def().Text
		case keepsName && calls < maxNameCalls:
			name = s.constantName(firstArgument(call), calls+1)
		}
		if name == "" {
			return ""
		}
		first = cmp.Or(first, name)
	}
	return first
}
