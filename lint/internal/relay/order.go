package relay

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// MarksUnsent returns a function's mark of an event that may not have been
// published, that publish, and the reason. The mark is nil if there is none.
func MarksUnsent(f *link.Func) (marked, publish *link.Effect, why string) {
	if !slices.ContainsFunc(f.Effects, isPublish) {
		return nil, nil, ""
	}
	var marks []mark
	var publishes []*link.Effect
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if isPublish(e) {
				publishes = append(publishes, e)
			} else if m, ok := markOf(f, e); ok {
				marks = append(marks, m)
			}
		}
	}
	for _, publish := range publishes {
		if slices.ContainsFunc(marks, func(m mark) bool { return m.Site == publish.Site }) {
			continue // the callee is the relay
		}
		for _, m := range marks {
			if !link.Together(m.Effect, publish) {
				continue
			}
			if why := tooEarly(m, publish.Site, marks); why != "" {
				return m.Effect, publish, why
			}
		}
	}
	return nil, nil, ""
}

// MayMiss reports whether a mark may find no row after a failed publish: the failure path has deleted
// the row, or has changed it and the mark is not seen to select by the key alone.
func MayMiss(mark, publish *link.Effect) bool {
	from, at := publish.Site, mark.Site
	if at.Index < from.Index {
		return false
	}
	certain := onlyKey.regexp().MatchString(conditions(sqlOf(mark)))
	moves := func(e *link.Effect) bool {
		return (e.Kind == catalog.Outbox || e.IsWrite()) && (e.Table == mark.Table || e.Table == "" || mark.Table == "") &&
			(!certain || e.Verb == sqltext.Delete)
	}
	return slices.ContainsFunc(from.Effects[slices.Index(from.Effects, publish)+1:], moves) ||
		slices.ContainsFunc(at.In.Sites[from.Index+1:at.Index], func(s *link.Site) bool {
			return at.Turn.Has(s.Index) && slices.ContainsFunc(s.Effects, moves) && reachedAfterFailure(from, s)
		})
}

// tooEarly says why a mark may be made of an event that was not published, or "".
func tooEarly(m mark, publish *link.Site, marks []mark) string {
	f, at := publish.In, m.Site
	detached := Starts(at, publish)
	switch {
	case !detached && !SameGoroutine(at, publish):
		return ""
	case at.Index < publish.Index:
		later := slices.ContainsFunc(marks, func(other mark) bool { return other.Site.Index > publish.Index })
		if publish.Turn.Has(at.Index) && !at.InTx && !f.HeldTx && !later {
			return "before publishing it"
		}
		return ""
	case !at.Turn.Has(publish.Index):
		return ""
	case detached && !Awaited(publish, at):
		return "without waiting for the publish"
	case usesOutcome(at, publish):
		return ""
	case publish.Dropped:
		return "whether or not it was published"
	case reachedAfterFailure(publish, at) && (m.decided.Index < publish.Index || reachedAfterFailure(publish, m.decided)):
		return "even when the publish failed"
	}
	return ""
}

// SameGoroutine reports whether two sites of a function run in one goroutine.
func SameGoroutine(a, b *link.Site) bool {
	return a.Notes[note.Goroutine] == b.Notes[note.Goroutine]
}

// Starts reports whether the goroutine of parent starts the one of child.
func Starts(parent, child *link.Site) bool {
	return !SameGoroutine(parent, child) && strings.HasPrefix(child.Notes[note.Goroutine], parent.Notes[note.Goroutine])
}

// Inline reports whether an effect has happened when its site returns, in the
// site's goroutine.
func Inline(e *link.Effect) bool {
	return e.How == effects.Now || e.Site.How == effects.Go && (e.Next == nil || e.Next.How == effects.Now)
}

// Awaited reports whether the goroutine of the later of two sites waits between them.
func Awaited(from, to *link.Site) bool {
	return slices.ContainsFunc(to.In.Sites[from.Index+1:to.Index], func(s *link.Site) bool {
		return to.Before.Has(s.Index) && SameGoroutine(s, to) &&
			slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Await && Inline(e) })
	})
}

// usesOutcome reports whether a mark is given the result of the publish, or may
// be given a list that was filtered by it, in the function or in a callback.
func usesOutcome(mark, publish *link.Site) bool {
	f := mark.In
	filters := func(s *link.Site) bool { return s.Notes[note.Filters] != "" }
	isResult := func(v effects.Value) bool { return v.Kind == effects.Result && v.Of == "" && v.Index == publish.Index }
	if len(mark.Targets) > 0 && slices.ContainsFunc(mark.Args, isResult) {
		return true
	}
	if mark.InLoop && publish.InLoop && sameLoop(f.Body, publish.Index, mark.Index) {
		return false // one row in each iteration: a list of errors does not protect it
	}
	hasCallback := slices.ContainsFunc(publish.Args, func(v effects.Value) bool { return v.Kind == effects.FuncRef })
	isList := func(v effects.Value) bool { return v.Kind == effects.Local }
	return slices.ContainsFunc(f.Sites[publish.Index:mark.Index], filters) || hasCallback && slices.ContainsFunc(mark.Args, isList)
}

// sameLoop reports whether the innermost loop around site a also contains site b.
func sameLoop(steps []effects.Step, a, b int) bool {
	loop := innermostLoop(steps, a)
	return contains(loop, b) && !slices.ContainsFunc(loop, func(s effects.Step) bool { return s.Op == effects.Loop })
}

func innermostLoop(steps []effects.Step, site int) []effects.Step {
	for _, step := range steps {
		for _, inner := range children(step) {
			if !contains(inner, site) {
				continue
			}
			if loop := innermostLoop(inner, site); loop != nil || step.Op != effects.Loop {
				return loop
			}
			return inner
		}
	}
	return nil
}

func children(step effects.Step) [][]effects.Step {
	out := [][]effects.Step{step.Steps}
	for _, arm := range step.Arms {
		out = append(out, arm.Steps)
	}
	return out
}

func contains(steps []effects.Step, site int) bool {
	return slices.ContainsFunc(steps, func(step effects.Step) bool {
		return step.Op == effects.Do && step.Site == site ||
			slices.ContainsFunc(children(step), func(inner []effects.Step) bool { return contains(inner, site) })
	})
}

// reachedAfterFailure reports whether a site runs in an iteration in which the
// publish failed.
func reachedAfterFailure(publish, target *link.Site) bool {
	t := failureTrace{publish: publish.Index, target: target.Index}
	t.run(publish.In.Body, false)
	return t.reached
}

// A failureTrace follows a failed publish through a function.
type failureTrace struct {
	publish, target int
	reached         bool // the target runs where the publish may have failed
}

// run follows steps. It returns whether the publish may have failed after them,
// and whether control ends there.
func (t *failureTrace) run(steps []effects.Step, failed bool) (after, ended bool) {
	for _, step := range steps {
		switch step.Op {
		case effects.Do:
			t.reached = t.reached || failed && step.Site == t.target
			failed = failed || step.Site == t.publish
		case effects.Branch:
			if failed, ended = t.branch(step.Arms, failed); ended {
				return failed, true
			}
		case effects.Scope:
			failed, _ = t.run(step.Steps, failed)
		case effects.Loop: // it may check each result; what is marked after it may be a list of what was sent
			still, _ := t.run(step.Steps, failed)
			failed = failed && still
		case effects.Exit, effects.Leave:
			return failed, true
		}
	}
	return failed, false
}

func (t *failureTrace) branch(arms []effects.Arm, failed bool) (after, ended bool) {
	tests := slices.ContainsFunc(arms, func(a effects.Arm) bool { return a.Error && slices.Contains(a.Failed, t.publish) })
	if !tests && t.mayGuard(arms) {
		failed = false
	}
	ended = true
	for _, arm := range arms {
		out, left := t.run(arm.Steps, failed && (arm.Error || !tests))
		if !left {
			after, ended = after || out, false
		}
	}
	return after, ended
}

// mayGuard reports whether a branch decides if the target runs, on a condition
// that is not the error of another known call. The condition may then be the
// outcome of the publish: FirstErr(), a flag, or the error from a callback.
func (t *failureTrace) mayGuard(arms []effects.Arm) bool {
	if slices.ContainsFunc(arms, func(a effects.Arm) bool { return len(a.Failed) > 0 }) {
		return false
	}
	return slices.ContainsFunc(arms, func(a effects.Arm) bool {
		last := len(a.Steps) - 1
		return contains(a.Steps, t.target) || last >= 0 && (a.Steps[last].Op == effects.Exit || a.Steps[last].Op == effects.Leave)
	})
}
