package ordering

import (
	"math/bits"
	"slices"
)

// The keys by which a window finds events.
const (
	byID = iota
	byPlace
	windowKeys
)

// A seenEvent is what the window remembers of an event.
type seenEvent struct {
	keys     [windowKeys]Digest
	before   [windowKeys]uint32 // the number of the event before it in its bucket
	content  Content
	sequence int64
	line     int
}

// A window holds the last events of a stream, found by id and by place. Of two
// events with one id or one place the first is found.
//
// It keeps hash chains, as deflate does: a bucket has the number of its newest
// event, and nothing is ever removed, for a chain ends where it leaves the window.
// Numbers count modulo 2^32; one that has come round leads to events of other keys.
type window struct {
	size    int
	events  []seenEvent          // a ring once it is full
	newest  int                  // in events
	number  uint32               // of the newest
	buckets [windowKeys][]bucket // a power of two of them; none until the key is asked for
	dropped int
}

// A bucket is the head of a chain, and a Bloom filter of its keys: a new key is
// told without a look at any event, which would not be in the cache.
type bucket struct{ newest, filter uint32 }

// filterOf returns the bits that a key sets in a filter.
func filterOf(key Digest) uint32 { return 1<<(key.Low&31) | 1<<(key.Low>>5&31) }

// bucketsAnEvent lets all of a chain leave the window often enough: only then is
// its filter emptied.
const bucketsAnEvent = 1

func newWindow(size int) window { return window{size: size} }

func (w *window) bucket(by int, key Digest) *bucket {
	return &w.buckets[by][key.High&uint64(len(w.buckets[by])-1)]
}

// aged returns the event that so many have come after.
func (w *window) aged(age uint32) *seenEvent {
	i := w.newest - int(age)
	if i < 0 {
		i += len(w.events)
	}
	return &w.events[i]
}

// find returns nil for what is not remembered.
func (w *window) find(by int, key Digest) *seenEvent {
	if w.buckets[by] == nil {
		w.index(by)
	}
	b := w.bucket(by, key)
	if filterOf(key)&^b.filter != 0 {
		return nil
	}
	for age, least := w.number-b.newest, uint32(0); age >= least && age < uint32(len(w.events)); {
		e := w.aged(age)
		if e.keys[by] == key {
			return e
		}
		age, least = w.number-e.before[by], age+1
	}
	return nil
}

// index chains all events anew.
func (w *window) index(by int) {
	room := min(w.size, max(16, 4*len(w.events)))
	w.buckets[by] = make([]bucket, 1<<bits.Len(uint(bucketsAnEvent*room-1)))
	for age := uint32(len(w.events)); age > 0; age-- {
		w.chain(by, age-1)
	}
}

// chain leaves out an event whose key is there: no flood of them makes a chain long.
func (w *window) chain(by int, age uint32) {
	e := w.aged(age)
	b, filter := w.bucket(by, e.keys[by]), filterOf(e.keys[by])
	held := b.filter
	if w.number-b.newest >= uint32(len(w.events)) {
		held = 0
	}
	if filter&^held == 0 {
		if first := w.find(by, e.keys[by]); first != nil && first.sequence < e.sequence {
			return
		}
	}
	e.before[by], *b = b.newest, bucket{w.number - age, held | filter}
}

// since returns the sequence number from which on everything is remembered.
func (w *window) since() int64 {
	if w.dropped == 0 {
		return 0
	}
	return w.aged(uint32(len(w.events) - 1)).sequence
}

// touch reads what finding an id begins with.
func (w *window) touch(id Digest) uint32 {
	if w.buckets[byID] == nil {
		return 0
	}
	return w.bucket(byID, id).filter
}

func (w *window) add(s *Stamp, sequence int64) {
	if len(w.events) < w.size {
		if len(w.events) == cap(w.events) { // append alone would copy each five times
			w.events = slices.Grow(w.events, min(3*len(w.events), w.size-len(w.events)))
		}
		w.newest, w.events = len(w.events), append(w.events, seenEvent{})
	} else {
		if w.newest++; w.newest == w.size {
			w.newest = 0
		}
		w.dropped++
	}
	w.number++
	e := &w.events[w.newest]
	e.keys[byID], e.keys[byPlace], e.content, e.sequence, e.line = s.ID, s.Place(), s.Content, sequence, s.Line
	for by := range windowKeys {
		switch buckets := len(w.buckets[by]); {
		case buckets >= bucketsAnEvent*len(w.events):
			w.chain(by, 0)
		case buckets > 0:
			w.index(by)
		}
	}
}
