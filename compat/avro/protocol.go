package avro

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	model "github.com/evctl/evctl/internal/schema/avro"
)

// A pairing says which types of two versions are compared.
type pairing struct {
	pairs   []pair        // for a new reader and an old writer
	removed []*model.Type // events of the old version that the new version lacks
	helpers []*model.Type // members of either version's .avsc list that are no events
	byName  bool          // at least one version is a protocol
	newFile model.Place
}

// pairTypes pairs the roots of two schemas, and the types of protocols by full
// name or alias. Events come first, so that witnesses are whole events.
func pairTypes(old, new *model.Schema) pairing {
	p := pairing{byName: old.Protocol != nil || new.Protocol != nil, newFile: new.Root.Place}
	if hasExplicitRoot(old) && hasExplicitRoot(new) {
		p.pairs = []pair{{new.Root, old.Root}}
	}
	if !p.byName {
		p.helpers = listedHelpers(old, new)
		return p
	}
	if new.Protocol != nil {
		p.newFile = new.Protocol.Place
	}
	successors := typesByName(new)
	events, others := topLevel(old)
	for i, t := range slices.Concat(events, others) {
		switch successor := successors[t.Name]; {
		case t.Name == "":
			p.pairs = append(p.pairs, pair{new.Root, t})
		case successor != nil:
			p.pairs = append(p.pairs, pair{successor, t})
		case i < len(events):
			p.removed = append(p.removed, t)
		}
	}
	return p
}

func hasExplicitRoot(s *model.Schema) bool { return s.Protocol == nil || s.Protocol.ExplicitRoot }

// topLevel returns the types that events have, and the other top-level types.
func topLevel(s *model.Schema) (events, others []*model.Type) {
	if hasExplicitRoot(s) {
		events = []*model.Type{s.Root}
		if s.Root.Kind == model.Union {
			events = s.Root.Branches
		}
	}
	if s.Protocol == nil {
		return events, nil
	}
	return slices.Concat(events, s.Protocol.Events), s.Protocol.Types
}

// typesByName indexes named types by full name and, where that is free, by alias.
func typesByName(s *model.Schema) map[string]*model.Type {
	index := map[string]*model.Type{}
	for _, t := range model.Reachable(slices.Concat(topLevel(s))...) {
		index[t.Name] = t
		for alias := range t.Aliases() {
			index[alias] = cmp.Or(index[alias], t)
		}
	}
	return index
}

// resolveAll compares every pair, and reports removed events. A type that is
// already reported where it is used is not reported again.
func (r *resolver) resolveAll() error {
	for _, p := range r.pairs {
		if r.unmatched[p.writer] && fit(p.reader, p.writer) == none {
			continue
		}
		r.root = p.writer
		if err := r.resolve(p.reader, p.writer, nil); err != nil {
			return err
		}
	}
	if r.dir == evctl.Forward { // old readers miss nothing that is not written
		return nil
	}
	for _, t := range r.removed {
		if r.root = t; !r.unmatched[t] {
			r.removedEvent(t)
		}
	}
	return nil
}

func (r *resolver) removedEvent(t *model.Type) {
	r.unmatched[t] = true
	f := r.finding(rules.MessageRemoved, r.newFile, t.Place, "%s was removed", t)
	f.Key = t.Name
	f.Remedy = "keep the type for as long as its events are read"
	r.breaks(f, "reader has no "+t.String(), func() *datum { return r.smallest(t) }, nil)
}
