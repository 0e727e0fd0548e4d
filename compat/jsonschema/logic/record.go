package logic

import (
	"math/bits"

	"github.com/evctl/evctl/compat/jsonschema/value"
)

// A Record is a long conjunction with what it says of single members filed by
// name: a question is about few of the properties that a schema declares.
type Record struct {
	Fields []Field // one for a name
	Others []Lit   // the other arguments, in their order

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
	r := &Record{Fields: make([]Field, 0, len(args)), slots: make([]int32, 2<<bits.Len(uint(len(args))))}
	for _, arg := range args {
		if n := t.Node(arg); n.OfOneMember() && !arg.Negative() {
			if slot := r.slot(int32(n.Region.ID)); *slot == 0 {
				r.Fields = append(r.Fields, Field{arg, n.Args[0], int32(n.Region.ID), n.member})
				*slot = int32(len(r.Fields))
				continue
			}
		}
		r.Others = append(r.Others, arg)
	}
	return r
}

// slot returns the slot of a name's field, or the free one for it.
func (r *Record) slot(name int32) *int32 {
	for at := uint32(name) * 2_654_435_769 >> 8; ; at++ {
		if slot := &r.slots[at&uint32(len(r.slots)-1)]; *slot == 0 || r.Fields[*slot-1].name == name {
			return slot
		}
	}
}

// Field returns the field of a region of one name. Where there is none it is the
// zero value, which says True.
func (r *Record) Field(name *Region) Field { return r.field(int32(name.ID)) }

func (r *Record) field(name int32) Field {
	if slot := *r.slot(name); slot != 0 {
		return r.Fields[slot-1]
	}
	return Field{}
}

// Has reports whether a field of any record is one of this record.
func (r *Record) Has(f Field) bool { return r.field(f.name).Lit == f.Lit }
