package program

import (
	"math/bits"
	"strconv"
)

// Hash returns the same number for values that are equal as JSON, and others for
// others, as far as 64 bits tell that nobody can foresee; in one process, also
// across Machines. The value at i must be known to be JSON.
func (m *Machine) Hash(i int) uint64 {
	h, _ := m.hashValue(0, i)
	return h
}

// What tells the hashes of other kinds of value from those of strings.
const (
	hashOfWord = iota + 1 // true, false, null, or an integer of up to 18 digits as %d writes it
	hashOfDecimal
	hashOfArray
	hashOfObject
)

// hashValue hashes the value at i behind a seed, see Secret.Sum.
func (m *Machine) hashValue(seed uint64, i int) (h uint64, end int) {
	switch m.at(i) {
	case '"':
		end, info := m.str(i)
		return m.secret.Sum(seed, m.content(i, end, info.escaped)), end
	case '{':
		return m.hashObject(seed, i)
	case '[':
		return m.hashArray(seed, i)
	case 't', 'n':
		end = i + len("true")
	case 'f':
		end = i + len("false")
	default:
		lax := m.lax
		m.lax = true
		n := m.number(i)
		if m.lax, end = lax, n.end; !n.small || n.value == 0 {
			return m.hashNumber(seed, parseDecimal(m.text[i:end])), end
		}
	}
	return m.hashWord(seed, m.text[i:end]), end
}

func (m *Machine) hashWord(seed uint64, text []byte) uint64 {
	return m.secret.fold(m.secret.Sum(seed, text), hashOfWord)
}

func (m *Machine) hashNumber(seed uint64, d decimal) uint64 {
	if n, ok := d.small(); ok {
		m.scratch = strconv.AppendInt(m.scratch[:0], n, 10)
		return m.hashWord(seed, m.scratch)
	}
	m.scratch = strconv.AppendBool(strconv.AppendInt(m.scratch[:0], int64(d.magnitude), 10), d.negative)
	for _, c := range d.digits {
		if c != '.' {
			m.scratch = append(m.scratch, c)
		}
	}
	return m.secret.fold(m.secret.Sum(seed, m.scratch), hashOfDecimal)
}

// hashArray depends on the order of the items, hashObject not on that of the
// members.
func (m *Machine) hashArray(seed uint64, i int) (h uint64, end int) {
	for i = m.Space(i + 1); m.at(i) != ']'; {
		h, end = m.hashValue(h, i)
		if i = m.Space(end); m.at(i) == ',' {
			i = m.Space(i + 1)
		}
	}
	return m.secret.fold(m.secret.fold(h, seed), hashOfArray), i + 1
}

func (m *Machine) hashObject(seed uint64, i int) (h uint64, end int) {
	if o := &m.outline; o.Names != nil && o.start == i {
		return m.hashWalk(seed, &o.Walk), o.end
	}
	for i = m.Space(i + 1); m.at(i) != '}'; {
		name, end := m.hashValue(0, i)
		member, end := m.hashValue(name, m.colon(end))
		h += member
		if i = m.Space(end); m.at(i) == ',' {
			i = m.Space(i + 1)
		}
	}
	return m.hashMembers(seed, h), i + 1
}

// hashMembers makes an object's hash of the sum of those of its members.
func (m *Machine) hashMembers(seed, sum uint64) uint64 {
	return m.secret.fold(m.secret.fold(sum, seed), hashOfObject)
}

// HashWalk is Hash for an object all of whose members the walk has noted: it
// does not read the text once more.
func (m *Machine) HashWalk(w *Walk) uint64 { return m.hashWalk(0, w) }

func (m *Machine) hashWalk(seed uint64, w *Walk) uint64 {
	sum, left := uint64(0), w.Seen
	if len(w.Names.fields) > 0 && bits.Len64(w.Plain) <= min(len(w.Names.hashes), len(w.Starts), len(w.Ends)) {
		var summed uint64
		sum, summed = sumPlain(m, w)
		left &^= summed
	}
	for ; left != 0; left &= left - 1 {
		at := bits.TrailingZeros64(left)
		if name, start := w.Names.hashes[at], w.Starts[at]; w.Plain>>at&1 != 0 && m.text[start] == '"' {
			sum += m.secret.Sum(name, m.text[start+1:w.Ends[at]-1])
		} else {
			member, _ := m.hashValue(name, start)
			sum += member
		}
	}
	return m.hashMembers(seed, sum)
}
