package effects

import (
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

const (
	// maxSites bounds the sites of a function. A function that exceeds the bound is
	// listed in [Package.Skipped].
	maxSites = 2_000
	// maxHintSites is the number of sites after which a function gets no more sites that
	// are only hints, so that hints do not use up maxSites.
	maxHintSites = 200
)

// A bodyBuilder collects the sites and steps of one function.
type bodyBuilder struct {
	fn    *Func
	pkg   *Package
	steps []Step // of the innermost arm, loop or scope
	how   How    // Go or Deferred within a go or defer statement
	loops int    // the number of enclosing loops
}

func (b *bodyBuilder) inLoop() bool { return b.loops > 0 }

// nextSite returns the index that the next site will get.
func (b *bodyBuilder) nextSite() int { return len(b.fn.Sites) }

func (b *bodyBuilder) site(index int) *Site { return &b.fn.Sites[index] }

// sitesFrom returns the sites from an index on. The pointers are valid until a site is added.
func (b *bodyBuilder) sitesFrom(first int) []*Site {
	var sites []*Site
	for i := first; i < b.nextSite(); i++ {
		sites = append(sites, b.site(i))
	}
	return sites
}

func (b *bodyBuilder) addStep(step Step) { b.steps = append(b.steps, step) }

// addNested adds a Loop, Scope or Defer step, unless it would be empty.
func (b *bodyBuilder) addNested(op Op, steps []Step) {
	if len(steps) > 0 {
		b.addStep(Step{Op: op, Steps: steps})
	}
}

// collect runs walk and returns its steps, without adding them to the current list.
func (b *bodyBuilder) collect(walk func()) []Step {
	outer := b.steps
	b.steps = nil
	walk()
	inner := b.steps
	b.steps = outer
	return inner
}

// addSite adds a site and the step that runs it, and returns the site's index.
// A full function gets no new site, and is listed in [Package.Skipped]. The result is then the index of
// the last site, so that callers always get a valid index.
func (b *bodyBuilder) addSite(s Site) int {
	if b.isFull() {
		b.markSkipped()
		return maxSites - 1
	}
	if s.How == Now {
		s.How = b.how
	}
	s.InLoop = b.inLoop()
	index := b.nextSite()
	b.fn.Sites = append(b.fn.Sites, s)
	b.addStep(Step{Op: Do, Site: index})
	return index
}

// addNoteSite adds a site that has one note and no effect.
func (b *bodyBuilder) addNoteSite(pos evctl.Position, name, value string) {
	b.addSite(Site{Pos: pos, Notes: map[string]string{name: value}})
}

// addAwait adds a site that waits for other goroutines.
func (b *bodyBuilder) addAwait(pos evctl.Position) {
	b.addSite(Site{Pos: pos, Effects: []catalog.Effect{catalog.Await}})
}

// addSiteWithoutStep adds a site that is not part of the control flow.
func (b *bodyBuilder) addSiteWithoutStep(s Site) { b.fn.Sites = append(b.fn.Sites, s) }

func (b *bodyBuilder) isFull() bool { return b.nextSite() >= maxSites }

func (b *bodyBuilder) acceptsHints() bool { return b.nextSite() < maxHintSites }

// markSkipped records that the summary of the function is incomplete.
func (b *bodyBuilder) markSkipped() {
	skipped := b.pkg.Skipped
	wasJustMarked := len(skipped) > 0 && skipped[len(skipped)-1] == b.fn.Key
	if !wasJustMarked {
		b.pkg.Skipped = append(skipped, b.fn.Key)
	}
}

// noteGoroutine notes that the sites from index first on run in one new goroutine. The index of its
// first site identifies a goroutine, so the note "2/5/" means goroutine 5 within goroutine 2.
func (b *bodyBuilder) noteGoroutine(first int) {
	for _, site := range b.sitesFrom(first) {
		site.setNote(note.Goroutine, strconv.Itoa(first)+"/"+site.Notes[note.Goroutine])
	}
}

// endsWithJump reports whether the last step is an Exit or a Leave, so that control never reaches the end.
// A final Branch does not count, even if each of its arms ends with a jump.
func endsWithJump(steps []Step) bool {
	if len(steps) == 0 {
		return false
	}
	last := steps[len(steps)-1].Op
	return last == Exit || last == Leave
}
