package logic

import (
	"bytes"
	"hash/maphash"
)

// An index finds the nodes of a table by their keys. Unlike a map it hashes a key
// once, and holds no pointers for the garbage collector to follow.
type index struct {
	seed  maphash.Seed
	slots []slot // a power of two of them, at most half in use
	keys  []byte // of all nodes, in their order
	ends  []int  // of each node's key
}

type slot struct {
	hash uint32
	node int32 // 0: free
}

func newIndex() index {
	return index{seed: maphash.MakeSeed(), slots: make([]slot, 64), ends: []int{0}}
}

// find returns the slot of a key, or the free one where it belongs.
func (x *index) find(k key) *slot {
	hash, mask := uint32(maphash.Bytes(x.seed, k)), uint32(len(x.slots)-1)
	for i := hash; ; i++ {
		if s := &x.slots[i&mask]; s.node == 0 || s.hash == hash && bytes.Equal(k, x.keys[x.ends[s.node-1]:x.ends[s.node]]) {
			s.hash = hash
			return s
		}
	}
}

// add gives the slot that was found for a key to the next node.
func (x *index) add(s *slot, k key) {
	s.node = int32(len(x.ends))
	x.keys = append(x.keys, k...)
	if x.ends = append(roomy(x.ends), len(x.keys)); 2*len(x.ends) > len(x.slots) {
		x.grow()
	}
}

func (x *index) grow() {
	old := x.slots
	x.slots = make([]slot, 2*len(old))
	mask := uint32(len(x.slots) - 1)
	for _, s := range old {
		if s.node == 0 {
			continue
		}
		i := s.hash
		for x.slots[i&mask].node != 0 {
			i++
		}
		x.slots[i&mask] = s
	}
}
