package rules

// This file holds the predicates on effects and call sites that several rules use.
// An effect is something that a call leads to, such as a write or a publish. Its call chain
// runs through Effect.Next, one callee at a time, and ends at the call of a library.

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

// leadsTo reports whether a call site has an effect of a kind, directly or through its callees.
func leadsTo(s *link.Site, kind catalog.Effect) bool { return effectOfKind(s, kind) != nil }

// isCataloguedAs reports whether the called function itself is known to have an effect of a kind.
// Unlike leadsTo, it does not look into callees.
func isCataloguedAs(s *link.Site, kind catalog.Effect) bool {
	beforeLinking := s.Site
	return beforeLinking.Has(kind)
}

// isDirectCall reports whether an effect's site calls the library itself, with no function in between.
func isDirectCall(e *link.Effect) bool { return e.Next == nil }

// isInCallback reports whether an effect happens in a function that the site passes as an argument, as in retry(send).
func isInCallback(e *link.Effect) bool { return e.Arg >= 0 }

// isCallback reports whether a target is a function that the site passes as an argument, and not the callee.
func isCallback(t link.Target) bool { return t.Arg >= 0 }

// isFuncLiteral reports whether a function is a literal inside another function.
func isFuncLiteral(f *link.Func) bool { return f.Outer != "" }

// isCaptured reports whether a function literal takes a value from its enclosing function.
func isCaptured(v effects.Value) bool { return v.Of != "" }

// isSynchronous reports whether a call runs in place, unlike a deferred call or a go statement.
func isSynchronous(how effects.How) bool { return how == effects.Now }

// inConsumerGoroutine reports whether an effect belongs to a separate goroutine that fetches messages.
func inConsumerGoroutine(e *link.Effect) bool { return e.Apart }

// toleratesDuplicate reports whether an insert accepts an existing row, as with ON CONFLICT.
func toleratesDuplicate(e *link.Effect) bool { return e.Ignore }

// mayFollow reports whether the later site may run after the earlier site has succeeded.
func mayFollow(later, earlier *link.Site) bool { return later.Before.Has(earlier.Index) }

// followsInIteration is like mayFollow, but both sites must run in the same iteration of each loop around them.
// In for { a(); b() }, a may follow b, but only b follows a in one iteration.
func followsInIteration(later, earlier *link.Site) bool { return later.Turn.Has(earlier.Index) }

// inDeeperErrorBranch reports whether more error branches enclose a site than enclose another site.
func inDeeperErrorBranch(s, other *link.Site) bool { return len(s.Arms) > len(other.Arms) }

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

// anySiteLeadsTo reports whether one of some call sites leads to an effect of a kind.
func anySiteLeadsTo(sites []*link.Site, kind catalog.Effect) bool {
	return slices.ContainsFunc(sites, func(s *link.Site) bool { return leadsTo(s, kind) })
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
	// While both effects come from the same call, their order is decided inside the callee.
	for a.Site == b.Site && !isDirectCall(a) && !isDirectCall(b) {
		a, b = a.Next, b.Next
	}
	return a.Site.In == b.Site.In && a.Site.Index < b.Site.Index
}

// createsOnEachRun reports whether an effect creates something on each run: an insert, or a request that changes another system.
// Names decide where nothing better is known: a request from a function such as Search only reads,
// and a write without known SQL inserts if its method has a name such as InsertOne.
func createsOnEachRun(e *link.Effect) bool {
	switch {
	case e.Kind == catalog.Mutate:
		sender := e.At().In // the function that calls the library
		return !readsByName(sender.Name)
	case !e.IsWrite():
		return false
	case e.Verb != sqltext.Unknown:
		return e.Verb == sqltext.Insert
	}
	method := unqualified(e.Func)
	return strings.HasPrefix(method, "Insert") || strings.HasPrefix(method, "Create")
}

// addsDuplicate reports whether an effect creates something on each run, and has no ON CONFLICT clause to prevent that.
func addsDuplicate(e *link.Effect) bool { return createsOnEachRun(e) && !toleratesDuplicate(e) }

// isBroadcast reports whether a publish reaches only the subscribers that listen at that moment.
func isBroadcast(e *link.Effect) bool {
	if e.Kind != catalog.Publish {
		return false
	}
	call := e.Described() // unlike e.At(), this has the catalogue's notes even for a call through an interface
	command := strings.ToUpper(call.Roles[catalog.Command].Text)
	isTransient := call.Notes[note.Durable] == "no"
	isRedisPublish := strings.HasSuffix(command, "PUBLISH") // PUBLISH or SPUBLISH
	return isTransient || isRedisPublish
}

// isOwnParam reports whether a value is a parameter of the current function, and not of an enclosing one.
func isOwnParam(v effects.Value) bool { return v.Kind == effects.Param && !isCaptured(v) }

// producerOf returns the call site of f whose result a value is, or nil.
func producerOf(f *link.Func, v effects.Value) *link.Site {
	isOwnResult := v.Kind == effects.Result && !isCaptured(v)
	if !isOwnResult || v.Index >= len(f.Sites) {
		return nil
	}
	return f.Sites[v.Index]
}

// endsWith reports whether the last of some steps has the given operation, such as effects.Exit for a return.
func endsWith(steps []effects.Step, op effects.Op) bool {
	return len(steps) > 0 && steps[len(steps)-1].Op == op
}
