package link

import "github.com/evctl/evctl/lint/internal/note"

// separateGuarded takes each site from the predecessors of those under a contrary condition.
// If other code may change the condition between the two, the sites are only marked.
func (f *Func) separateGuarded() {
	type guarded struct {
		note.Guard
		*Site
	}
	bySubject := map[int][]guarded{}
	for _, s := range f.Sites {
		if len(s.Effects) == 0 {
			continue
		}
		for _, g := range note.ReadGuards(s.Notes[note.Guards]) {
			bySubject[g.Subject] = append(bySubject[g.Subject], guarded{g, s})
		}
	}
	for _, all := range bySubject {
		for _, a := range all {
			for _, b := range all {
				switch {
				case !a.Contradicts(b.Guard):
				case a.Fixed && b.Fixed:
					a.Before.remove(b.Index)
					a.Turn.remove(b.Index)
				case a.Turn.Has(b.Index):
					a.contrary.add(b.Index)
				}
			}
		}
	}
}
