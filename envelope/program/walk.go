package program

import "math/bits"

// A Walk reads the members of one object, see Next.
type Walk struct {
	Names *Names
	Seen  uint64 // which of the first 64 names came, by bit
	Plain uint64 // those of them that Next read: strings without escapes, short integers, words
	Name  int    // where the name of the member stands that Next returned
	Next  int    // which of the names most probably comes

	// If not nil: where the values that Next read begin and end, by name.
	Starts, Ends []int

	count  int  // of members that Next read
	others bool // there were other names
	base   int  // in Machine.words, of the names seen from 64 on
}

// What Next returns in place of a name.
const (
	Other  = -1 // it is another name
	Closed = -2 // the object ended

	unread = -3 // of step alone: the offset is that of the next name
)

// Next reads members from the name at i on as long as each has a value that its
// quick check knows to be valid. It returns which name the first one has that
// the caller must judge, and the offset of its value; or Closed, and the offset
// behind the object. The caller looks whether the name came before, and notes in
// Seen that it came.
func (m *Machine) Next(w *Walk, i int) (at, value int) {
	before, simd := w.Seen, len(w.Names.fields) > 0
	for at = unread; at == unread; i = value {
		if seen := w.Seen; simd {
			next, nested := scanFieldsAVX2(m, w, i)
			if doubted := w.Seen &^ seen & w.Names.also; doubted != 0 && !m.confirms(w, doubted) {
				w.Seen, simd = seen, false
			} else if i = next; nested == Closed {
				at, value = Closed, i
				break
			} else if nested > 0 {
				at, value, w.Name = w.Next, nested, i
				w.Next++
				break
			}
		}
		at, value = m.step(w, i, simd)
	}
	read := bits.OnesCount64(w.Seen ^ before)
	w.Plain |= w.Seen ^ before
	w.count += read
	m.steps -= read
	return at, value
}

// confirms asks quick.also about the members that were read by scanFieldsAVX2.
func (m *Machine) confirms(w *Walk, members uint64) bool {
	for ; members != 0; members &= members - 1 {
		at := bits.TrailingZeros64(members)
		if !w.Names.members[at].quick.also(m.text[w.Starts[at]+1 : w.Ends[at]-1]) {
			return false
		}
	}
	return true
}

// step is Next without simdFields, for one member or for all.
func (m *Machine) step(w *Walk, i int, one bool) (at, value int) {
	for names := w.Names; ; {
		end := -1
		if w.Name, at, value = i, w.Next, -1; at < len(names.members) {
			value, end = names.members[at].read(m.text, i)
		}
		if value < 0 {
			if at, value, end = m.find(names, i); at < 0 || value < 0 {
				return at, value
			}
		}
		if w.Next = at + 1; end < 0 || w.Seen>>(at&63)&1 != 0 {
			return at, value
		}
		w.Seen |= 1 << (at & 63)
		if at < len(w.Starts) && at < len(w.Ends) {
			w.Starts[at], w.Ends[at] = value, end
		}
		if i = end + 1; m.at(i) != '"' || m.text[end] != ',' {
			var more bool
			if i, more = m.Separator(end); !more {
				return Closed, i
			}
		}
		if one {
			return unread, i
		}
	}
}

// find is read for one that is not the most probable, or whose name is not written
// as compact JSON writes it.
func (m *Machine) find(n *Names, i int) (at, value, end int) {
	if at = n.index.at(m.text, i+1); at < len(n.members) {
		if value, end = n.members[at].read(m.text, i); value >= 0 {
			return at, value, end
		}
	}
	if at, value = m.name(n.table, i); at < 0 || value < 0 || value >= len(m.text) {
		return at, value, -1
	}
	q := &n.members[at].quick
	return at, value, q.way(q, m.text, value)
}

// read reads the name and a value that is surely valid. Value is -1 if the name
// is not there as compact JSON writes it, end if nothing is known of the value.
func (p *member) read(b []byte, i int) (value, end int) {
	if !p.key.begins(b[i:]) {
		return -1, -1
	}
	if i += p.key.size; i < len(b) && b[i] <= ' ' {
		i = space(b, i)
	}
	if i >= len(b) {
		return i, -1
	}
	return i, p.quick.way(&p.quick, b, i)
}
