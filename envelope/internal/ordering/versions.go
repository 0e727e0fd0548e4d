package ordering

// maxHoles bounds the gaps that a history remembers.
const maxHoles = 1 << 16

// A hole is the versions from first to last that an aggregate skipped in an epoch.
type hole struct{ epoch, first, last int64 }

// Versions are those that a stream has had of each aggregate's latest epoch.
type Versions struct {
	aggregates aggregates
	holes      map[Digest][]hole
	holeCount  int
}

func (v *Versions) skip(aggregate Digest, h hole) {
	if v.holeCount++; v.holeCount <= maxHoles {
		v.holes[aggregate] = append(v.holes[aggregate], h)
	}
}

// FirstLacking returns the lowest version, from one on, that the stream is not known to have.
func (v *Versions) FirstLacking(aggregate Digest, epoch, from int64) int64 {
	a := v.aggregates.get(aggregate)
	if a == nil || a.epoch != epoch || from < a.first || v.holeCount > maxHoles {
		return from
	}
	for _, h := range v.holes[aggregate] {
		if h.epoch == epoch && h.last >= from {
			return max(from, h.first)
		}
	}
	return max(from, a.last+1)
}
