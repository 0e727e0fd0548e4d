package rules

// This file holds the tests of effects and call sites that several rules use.

import (
	"iter"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// has reports whether a call site leads to an effect of a kind, also through its callees.
// In contrast, s.Site.Has asks only about the catalogue's entry for the called function.
func has(s *link.Site, kind catalog.Effect) bool { return effectOfKind(s, kind) != nil }

// effectOfKind returns the first effect of a kind at a call site, or nil.
func effectOfKind(s *link.Site, kind catalog.Effect) *link.Effect {
	return firstEffect(s.Effects, func(e *link.Effect) bool { return e.Kind == kind })
}

// firstEffect returns the first effect that matches, or nil.
func firstEffect(list []*link.Effect, matches func(*link.Effect) bool) *link.Effect {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return list[i]
	}
	return nil
}

// firstEffectAt returns the first effect of some call sites that matches, or nil.
func firstEffectAt(sites []*link.Site, matches func(*link.Effect) bool) *link.Effect {
	for e := range effectsAt(sites) {
		if matches(e) {
			return e
		}
	}
	return nil
}

// anyEffect reports whether an effect of some call sites matches.
func anyEffect(sites []*link.Site, matches func(*link.Effect) bool) bool {
	return slices.ContainsFunc(sites, func(s *link.Site) bool { return slices.ContainsFunc(s.Effects, matches) })
}

// anySiteHas reports whether one of some call sites leads to an effect of a kind.
func anySiteHas(sites []*link.Site, kind catalog.Effect) bool {
	return slices.ContainsFunc(sites, func(s *link.Site) bool { return has(s, kind) })
}

// effectsAt yields the effects of some call sites, in order.
func effectsAt(sites []*link.Site) iter.Seq[*link.Effect] {
	return func(yield func(*link.Effect) bool) {
		for _, s := range sites {
			for _, e := range s.Effects {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// sitesBefore returns the call sites that precede s in the source of its function.
func sitesBefore(s *link.Site) []*link.Site { return s.In.Sites[:s.Index] }

// sitesAfter returns the call sites that follow s in the source of its function.
func sitesAfter(s *link.Site) []*link.Site { return s.In.Sites[s.Index+1:] }

// isKind reports whether an effect has one of some kinds.
func isKind(e *link.Effect, kinds ...catalog.Effect) bool { return slices.Contains(kinds, e.Kind) }

// hasLastingEffect reports whether a call site changes state outside the process.
func hasLastingEffect(s *link.Site) bool { return keys.Lasting(s) != nil }

// onErrorPath reports whether a call site runs only after an error.
func onErrorPath(s *link.Site) bool { return len(s.Arms) > 0 }

// inTx reports whether a transaction is open at a call site: its function began one, or is the body of one.
func inTx(s *link.Site) bool { return s.InTx || s.In.TxRoot }

// inRetryLoop reports whether a call site is in a loop that repeats one operation.
func inRetryLoop(s *link.Site) bool { return s.Notes[note.RetryLoop] != "" }

// runsBefore reports whether effect a precedes effect b in the innermost function that reaches both.
func runsBefore(a, b *link.Effect) bool {
	for a.Site == b.Site && a.Next != nil && b.Next != nil {
		a, b = a.Next, b.Next
	}
	return a.Site.In == b.Site.In && a.Site.Index < b.Site.Index
}

// adds reports whether an effect creates something on each run: an insert, or a request that changes another system.
func adds(e *link.Effect) bool {
	switch {
	case e.Kind == catalog.Mutate:
		return !readsByName(e.At().In.Name)
	case !e.IsWrite():
		return false
	case e.Verb != sqltext.Unknown:
		return e.Verb == sqltext.Insert
	}
	method := unqualified(e.Func)
	return strings.HasPrefix(method, "Insert") || strings.HasPrefix(method, "Create")
}

// addsDuplicate reports whether an effect creates something on each run, and has no ON CONFLICT clause to prevent that.
func addsDuplicate(e *link.Effect) bool { return adds(e) && !e.Ignore }

// isBroadcast reports whether a publish reaches only the subscribers that listen at that moment.
func isBroadcast(e *link.Effect) bool {
	if e.Kind != catalog.Publish {
		return false
	}
	call := e.Described()
	command := strings.ToUpper(call.Roles[catalog.Command].Text)
	return call.Notes[note.Durable] == "no" || strings.HasSuffix(command, "PUBLISH")
}

// isOwnParam reports whether a value is a parameter of the current function, and not of an enclosing one.
func isOwnParam(v effects.Value) bool { return v.Kind == effects.Param && v.Of == "" }

// producerOf returns the call site of f whose result a value is, or nil.
func producerOf(f *link.Func, v effects.Value) *link.Site {
	isOwnResult := v.Kind == effects.Result && v.Of == ""
	if !isOwnResult || v.Index >= len(f.Sites) {
		return nil
	}
	return f.Sites[v.Index]
}

// endsWith reports whether the last of some steps is an operation.
func endsWith(steps []effects.Step, op effects.Op) bool {
	return len(steps) > 0 && steps[len(steps)-1].Op == op
}
