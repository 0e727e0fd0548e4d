package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// A lifetime says how long the loops around an effect run.
type lifetime int

const (
	finite    lifetime = iota // or there is no loop
	openEnded                 // until shutdown, or only until the work is done
	endless                   // until shutdown or failure: a worker loop
)

// lifetime returns that of the loop around a site. The input of a loop that fetches
// messages seldom ends, so such a loop ranks one higher.
func (s *Site) lifetime() lifetime {
	if s.Notes[note.Worker] == "" {
		return finite
	}
	life := endless
	switch s.Notes[note.Ends] {
	case note.Perhaps:
		life = openEnded
	case note.WithInput:
		life = finite
	}
	if life < endless && slices.ContainsFunc(s.In.siteEffects(catalog.Fetch), func(e *Effect) bool { return e.Site.Notes[note.Worker] == s.Notes[note.Worker] }) {
		life++
	}
	return life
}

// lifetime returns the longest of the loops around the effect, in the function or a callee.
func (e *Effect) lifetime() lifetime { return max(e.worker, e.Site.lifetime()) }

// between returns the longest lifetime of the loops that have only one of two effects
// of a function. A worker loop reports no single write outside it.
func between(a, b *Effect) (life lifetime) {
	for _, e := range []*Effect{a, b} {
		switch {
		case a.Site == b.Site && e.Next != nil:
			life = max(life, e.Next.lifetime())
		case a.Site.Notes[note.Worker] != b.Site.Notes[note.Worker]:
			life = max(life, e.lifetime())
		default:
			life = max(life, e.worker)
		}
	}
	return life
}
