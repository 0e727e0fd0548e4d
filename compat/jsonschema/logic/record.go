package logic

import (
	"math/bits"

	"github.com/evctl/evctl/compat/jsonschema/value"
)

// A Record is a long conjunction with what it says of single members filed by
// name: a question is about few of the properties that a schema declares.
type Record struct {
	Fields []Field
	Others []Lit // the other arguments, in their order

	slots []int32 // 1 + the number of a field, or 0; a power of two of them, less than half taken
}

// A Field is an argument of a conjunction that speaks of one member.
type Field struct {
	Lit  Lit // Every of one name
	Says Lit // of the member

	name      int32 // ID of the region
	signature value.Signature
}

// minRecord is the number of arguments that a record is worth while for.
const minRecord = 8

// Record returns the record of a literal's node, or nil if that is no long conjunction.
func (t *Table) Record(l Lit) *Record { return t.recordOf(t.Node(l)) }

func (t *Table) recordOf(n *Node) *Record {
	if n.record == nil && n.Kind == And && len(n.Args) >= minRecord {
		n.record = t.newRecord(n.Args)
	}
	return n.record
}

func (t *Table) newRecord(args []Lit) *Record {
	r := &Record{Fields: make([]Field, 0, len(args))}
	for _, arg := range args {
		if n := t.Node(arg); n.OfOneMember() && !arg.Negative() {
			r.Fields = append(r.Fields, Field{arg, n.Args[0], int32(n.Region.ID), n.member})
		} else {
			r.Others = append(r.Others, arg)
		}
	}
	r.slots = make([]int32, 2<<bits.Len(uint(len(r.Fields))))
	for i, f := range r.Fields {
		at := r.home(f.name)
		for r.slots[at] != 0 {
			at = r.next(at)
		}
		r.slots[at] = int32(i) + 1
	}
	return r
}

func (r *Record) home(name int32) int { return int(uint32(name)*2_654_435_769>>8) & (len(r.slots) - 1) }
func (r *Record) next(at int) int     { return (at + 1) & (len(r.slots) - 1) }

// About yields the fields of a region of one name.
func (r *Record) About(name *Region) func(yield func(Field) bool) { return r.about(int32(name.ID)) }

func (r *Record) about(name int32) func(yield func(Field) bool) {
	return func(yield func(Field) bool) {
		for at := r.home(name); r.slots[at] != 0; at = r.next(at) {
			if f := r.Fields[r.slots[at]-1]; f.name == name && !yield(f) {
				return
			}
		}
	}
}

// Has reports whether a field of any record is one of this record.
func (r *Record) Has(f Field) bool {
	for own := range r.about(f.name) {
		if own.Lit == f.Lit {
			return true
		}
	}
	return false
}
