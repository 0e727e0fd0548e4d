package jsonschema

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// compareAroundOpaque compares the rest of two schemas whose opaque references leave the search
// in doubt, since no event can be built without their content. Each reference becomes an object
// that no other schema matches. A pass must also hold if the references accept every value.
// ok is false if the answer depends on a stand-in.
func (e *Engine) compareAroundOpaque(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) (_ evctl.Judgement, ok bool) {
	distinct, err := e.compare(ctx, withStandIns(old, sem, true), withStandIns(new, sem, true), dirs, sem)
	namesStandIn := func(f evctl.Finding) bool {
		address, _, _ := strings.Cut(f.Key, "#")
		return slices.Contains(new.Opaque, address)
	}
	if err != nil || slices.ContainsFunc(distinct.Findings, namesStandIn) {
		return distinct, false
	}
	if distinct.Verdict != evctl.Compatible {
		return distinct, distinct.Verdict == evctl.Incompatible && samePlaces(old, new, sem)
	}
	open, err := e.compare(ctx, withStandIns(old, sem, false), withStandIns(new, sem, false), dirs, sem)
	return distinct, err == nil && open.Verdict == evctl.Compatible
}

func isDoubt(f evctl.Finding) bool {
	return f.Rule == rules.Undecided.ID || f.Rule == rules.MoreReasons.ID
}

// samePlaces reports whether two schemas have the same unresolved references at the same places.
func samePlaces(old, new *evctl.Schema, sem evctl.Semantics) bool {
	places := func(s *evctl.Schema) map[[2]string]bool {
		found := map[[2]string]bool{}
		for _, ref := range jsonschema.BrokenRefs(s, sem) {
			found[[2]string{ref.Pointer, ref.URI}] = true
		}
		return found
	}
	return maps.Equal(places(old), places(new))
}

// withStandIns returns a schema with a document for each opaque URL. If distinct is set, each
// target requires a property named after its URL. Otherwise it accepts every value.
func withStandIns(s *evctl.Schema, sem evctl.Semantics, distinct bool) *evctl.Schema {
	documents := standIn{}
	for _, ref := range jsonschema.BrokenRefs(s, sem) {
		address, pointer, _ := strings.Cut(ref.URI, "#")
		if !ref.MissingDocument || !slices.Contains(s.Opaque, address) {
			continue
		}
		target := documents.member(address)
		for _, token := range strings.Split(pointer, "/")[1:] {
			target = target.member(jsondoc.UnescapePointer(token))
		}
		if distinct {
			target["type"], target["required"] = "object", []string{ref.URI}
			target.member("properties").member(ref.URI)["enum"] = []string{"..."}
		}
	}
	filled := *s
	filled.Refs = map[string]*evctl.Schema{}
	maps.Copy(filled.Refs, s.Refs)
	for address, document := range documents {
		text, _ := json.Marshal(document) // maps and strings
		filled.Refs[address] = &evctl.Schema{Format: evctl.JSON, File: address, Text: text}
	}
	return &filled
}

// A standIn is a JSON object under construction.
type standIn map[string]any

// member returns the object under a name, and adds it if it is missing.
func (s standIn) member(name string) standIn {
	object, ok := s[name].(standIn)
	if !ok {
		object = standIn{}
		s[name] = object
	}
	return object
}
