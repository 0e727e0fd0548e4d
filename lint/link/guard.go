package link

import "github.com/evctl/evctl/lint/internal/note"

// A guardedSite is a site with one of its path conditions.
type guardedSite struct {
	site  *Site
	guard note.Guard
}

// separateByGuards removes from the predecessors of each site the sites under a contrary condition:
//
//	if dryRun { publish() }
//	if !dryRun { save() } // publish is no predecessor
//
// If other code may change the condition between the two tests, the predecessor stays and is marked as contrary.
func (f *Func) separateByGuards() {
	for _, sites := range f.guardedSitesBySubject() {
		for _, a := range sites {
			for _, b := range sites {
				a.separateFrom(b)
			}
		}
	}
}

// guardedSitesBySubject groups the sites that have effects by the expressions that their conditions test.
func (f *Func) guardedSitesBySubject() map[int][]guardedSite {
	bySubject := map[int][]guardedSite{}
	for _, s := range f.Sites {
		if len(s.Effects) == 0 {
			continue
		}
		for _, guard := range note.ReadGuards(s.Notes[note.Guards]) {
			bySubject[guard.Subject] = append(bySubject[guard.Subject], guardedSite{s, guard})
		}
	}
	return bySubject
}

// separateFrom updates the predecessors of g's site if the conditions of the two sites contradict each other.
func (g guardedSite) separateFrom(other guardedSite) {
	if !g.guard.Contradicts(other.guard) {
		return
	}
	s, predecessor := g.site, other.site.Index
	cannotChange := g.guard.Fixed && other.guard.Fixed
	if cannotChange {
		s.Before.remove(predecessor)
		s.Turn.remove(predecessor)
	} else if s.mayFollow(predecessor) {
		s.contrary.add(predecessor)
	}
}
