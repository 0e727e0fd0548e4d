package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file tells the effects of long-running loops and consumers from the effects around them.
// The note Worker of a site identifies the long-running loop around it, and is empty if there is none.

// A lifetime says how long the loops around an effect run.
type lifetime int

const (
	finite    lifetime = iota // there is no loop, or the loop ends with its input, as a range over a slice does
	openEnded                 // the code does not show whether the loop ends with its work or runs until shutdown
	endless                   // the loop runs until shutdown or failure, as a worker does
)

// lifetime returns the lifetime of the loop around a site. The input of a loop that fetches
// messages seldom ends, so such a loop ranks one higher.
func (s *Site) lifetime() lifetime {
	if !s.hasNote(note.Worker) {
		return finite
	}
	life := endless
	switch s.Notes[note.Ends] { // whether the loop ends before shutdown
	case note.Perhaps:
		life = openEnded
	case note.WithInput:
		life = finite
	}
	if life < endless && s.loopFetchesMessages() {
		life++ // finite becomes openEnded, and openEnded becomes endless
	}
	return life
}

// loopFetchesMessages reports whether a site in the same loop fetches messages.
func (s *Site) loopFetchesMessages() bool {
	fetches := s.In.siteEffects(catalog.Fetch)
	return slices.ContainsFunc(fetches, func(e *Effect) bool { return inSameWorkerLoop(e.Site, s) })
}

// inSameWorkerLoop reports whether two sites of a function are in the same long-running loop, or both in none.
func inSameWorkerLoop(a, b *Site) bool { return a.Notes[note.Worker] == b.Notes[note.Worker] }

// lifetime returns the longest lifetime of the loops around the effect, in its function or a callee.
func (e *Effect) lifetime() lifetime { return max(e.loops, e.Site.lifetime()) }

// loopsBetween returns the longest lifetime of the loops that contain only one of two effects of a function.
// The publishes of a worker loop are unrelated to a single write outside of the loop:
//
//	migrate()
//	for { publish(heartbeat); time.Sleep(time.Minute) }
func loopsBetween(a, b *Effect) lifetime { return max(a.loopsWithout(b), b.loopsWithout(a)) }

// loopsWithout returns the longest lifetime of the loops that contain the effect, and not the other effect.
func (e *Effect) loopsWithout(other *Effect) lifetime {
	switch {
	case e.Site == other.Site && !e.isSink(): // the two effects share the loops around the site
		return e.Next.lifetime()
	case !inSameWorkerLoop(e.Site, other.Site): // the loop around the site counts, and so do the loops in its callees
		return e.lifetime()
	}
	return e.loops // both sites are in one loop or in none, so only the loops in the callees count
}

// startsConsumer reports whether a goroutine of the function fetches messages.
func (f *Func) startsConsumer() bool {
	return slices.ContainsFunc(f.Effects, func(e *Effect) bool { return e.Kind == catalog.Fetch && e.How == effects.Go })
}

// runApart reports whether one of two effects belongs to a consumer or a worker that the function only starts.
func (f *Func) runApart(a, b *Effect) bool {
	if a.inStartedConsumer() || b.inStartedConsumer() || loopsBetween(a, b) == endless {
		return true
	}
	onlyOneInGoroutine := (a.Site.How == effects.Go) != (b.Site.How == effects.Go)
	return onlyOneInGoroutine && f.startsConsumer()
}
