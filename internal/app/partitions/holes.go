package partitions

import (
	"slices"
)

// A Hole is the offsets from From up to To, without To, that no file covers.
type Hole struct {
	From, To int64
	Accepted bool // an operator has recorded the loss
}

// Span returns where the partition begins and ends, by its files and the marks that have not expired.
// Next is Unknown if the names give first offsets only.
func (p *Partition) Span() (first, next int64) {
	first, next = Unknown, Unknown
	for _, f := range slices.Concat(p.Files, p.marks) {
		if f.role != marksLoss && (first == Unknown || f.First < first) { // a loss may outlive the files around it
			first = f.First
		}
		next = max(next, f.Next)
	}
	if first == Unknown {
		first = next
	}
	return first, next
}

// Unbounded reports whether a partition of the layout [Own] was listed without the marks of
// its runs, which show a deleted file at either end.
func (p *Partition) Unbounded() bool {
	return p.Layout == Own && !slices.ContainsFunc(p.marks, func(f File) bool { return f.role == marksReached })
}

// Expired returns the offset before which files of the layout [Own] have expired. It is 0 while
// the partition has the mark of its beginning, which expires first.
func (p *Partition) Expired() int64 {
	if p.Layout != Own || slices.ContainsFunc(p.marks, func(f File) bool { return f.role == marksBegin }) {
		return 0
	}
	first, _ := p.Span()
	return first
}

// Holes returns the holes that the names show, in order. Names without Next show none.
func (p *Partition) Holes() []Hole {
	first, next := p.Span()
	var holes []Hole
	for _, h := range uncovered(first, next, p.Files) {
		for _, open := range uncovered(h.From, h.To, p.marks) {
			holes = append(holes, Hole{h.From, open.From, true}, open)
			h.From = open.To
		}
		holes = append(holes, Hole{h.From, h.To, true})
	}
	return slices.DeleteFunc(holes, func(h Hole) bool { return h.From == h.To })
}

// uncovered returns the parts of a range that lie in none of the sorted files.
func uncovered(from, to int64, files []File) (holes []Hole) {
	for _, f := range files {
		if f.First >= min(f.Next, to) {
			continue
		}
		if f.First > from {
			holes = append(holes, Hole{From: from, To: f.First})
		}
		from = max(from, f.Next)
	}
	if from < to {
		holes = append(holes, Hole{From: from, To: to})
	}
	return holes
}
