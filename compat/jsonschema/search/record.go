package search

import (
	"iter"
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
)

// A record is a long conjunction that holds. Its fields are facts, too, but are
// looked up in it and not listed one by one.
type record struct {
	*logic.Record
	why deps
}

// maxRecords bounds the records that a frame looks each name up in.
const maxRecords = 4

// spellOut returns the arguments of a conjunction that holds which are to be listed as facts.
func (f *frame) spellOut(x fact, n *logic.Node) []logic.Lit {
	r := f.table.Record(x.lit)
	if r == nil || len(r.Fields) == 0 || len(f.records) == maxRecords {
		return n.Args
	}
	f.records = append(f.records, record{r, x.why})
	return r.Others
}

// recorded reports whether a statement about one member is a field of a record.
func (f *frame) recorded(l logic.Lit, name *logic.Region) (why deps, ok bool) {
	for i := range f.records {
		if f.records[i].Field(name).Lit == l {
			return f.records[i].why, true
		}
	}
	return deps{}, false
}

// cancel takes the fields of records out of the choice that a negated conjunction
// leaves: of a reader's properties those remain that the writer has otherwise.
// It is not undone.
func (f *frame) cancel(c *clause) {
	of := f.table.Record(c.of)
	if of == nil || len(f.records) == 0 {
		return
	}
	f.work += len(of.Fields) / 4
	left := append(make([]logic.Lit, 0, len(of.Others)+4), of.Others...)
	for _, field := range of.Fields {
		if i := slices.IndexFunc(f.records, func(r record) bool { return r.Has(field) }); i >= 0 {
			c.why = c.why.or(f.records[i].why)
		} else {
			left = append(left, field.Lit)
		}
	}
	f.table.Sort(left)
	c.lits = left
}

// about yields what the facts about members of just that name ask of them, the latest first.
func (f *frame) about(name *logic.Region) iter.Seq[sourced] {
	return func(yield func(sourced) bool) {
		for i, ok := f.named.get(int32(name.ID)); ok && i >= 0; i = f.prior[i] {
			if !yield(sourced{f.table.Node(f.facts[i].lit).Args[0], f.facts[i].why}) {
				return
			}
		}
		for i := len(f.records) - 1; i >= 0; i-- {
			if says := f.records[i].Field(name).Says; says != logic.True && !yield(sourced{says, f.records[i].why}) {
				return
			}
		}
	}
}

// saidOfName appends what is asked of members of just that name, the earliest first.
func (f *frame) saidOfName(lits []sourced, name *logic.Region) []sourced {
	first := len(lits)
	for said := range f.about(name) {
		lits = append(lits, said)
	}
	slices.Reverse(lits[first:])
	return lits
}
