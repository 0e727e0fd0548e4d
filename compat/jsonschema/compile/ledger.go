package compile

import "github.com/evctl/evctl/internal/syntax/jsondoc"

// An entry tells of a sub-schema what resource it belongs to, whether it is plain
// (see [Memo]), and what it says then, if the memo knows that. Of those inside a
// plain one it tells none of this.
type entry struct {
	res   *resource
	known *meaning
	site  *Site // outside of all scopes
	plain bool
}

// A ledger holds the entries of one document, by the ordinals of its values.
type ledger struct {
	numbers []int32 // 0: none, which is the first of entries
	entries []entry
}

func newLedger(doc *jsondoc.Document) *ledger {
	return &ledger{numbers: make([]int32, doc.Values), entries: make([]entry, 1, 2+doc.Values/4)}
}

// entry returns the zero value if there is none.
func (p place) entry() entry { return p.res.ledger.entries[p.res.ledger.numbers[p.node.Ordinal]] }

// note returns the place's entry to write to, until another one is asked for.
func (p place) note() *entry {
	l := p.res.ledger
	number := &l.numbers[p.node.Ordinal]
	if *number == 0 {
		*number, l.entries = int32(len(l.entries)), append(l.entries, entry{})
	}
	return &l.entries[*number]
}

// file notes what index has found out.
func (p place) file(plain bool, known *meaning) {
	e := p.note()
	e.res, e.plain, e.known = p.res, plain, known
}

// entered returns the place in the resource that it belongs to, which may be its own.
func (p place) entered() place {
	if res := p.entry().res; res != nil {
		p.res = res
	}
	return p
}
