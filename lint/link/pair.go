package link

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// A grade ranks verdicts. The highest among the writes of a function is that of the publish.
type grade int

const (
	unrelated grade = iota // no write stands beside the publish
	separate               // safe, because the two do not happen together
	safe
	relayed // safe if a relay drains the table of the write
	undecided
	unsafe
)

// A verdict is what holds for a publish and one write.
type verdict struct {
	grade
	write, publish *Effect
	reason, remedy string
}

const (
	useOutbox     = "insert the event into an outbox in the transaction of the write; if the two may disagree, file an exception"
	declareCall   = "declare what the call does in lint.sinks or with a directive (docs/reference/sinks.md)"
	declareOutbox = "if a relay elsewhere drains the table, declare the function that writes it with //evctl:outbox (docs/reference/sinks.md)"
)

// or returns the worse of two verdicts or, if both are unsafe, the one with the surer write.
func (v verdict) or(other verdict) verdict {
	if other.grade > v.grade || other.grade == unsafe && other.write.Confidence > v.write.Confidence {
		return other
	}
	return v
}

// say returns a verdict on a write. The format has a verb for the write.
func (e *Effect) say(g grade, format string) verdict {
	v := verdict{grade: g, write: e, reason: fmt.Sprintf(format, e.describe())}
	if g == undecided {
		v.remedy = useOutbox
	}
	return v
}

// answer completes a verdict that is not unsafe.
func (v verdict) answer(drained map[string]bool) Answer {
	if v.grade == relayed && !drained[v.write.Table] && v.write.named {
		v.grade, v.reason, v.remedy = undecided, "only a name says that "+v.write.describe()+" goes to an outbox, and no relay drains it", declareOutbox
	}
	f, does := v.publish.Site.In, "publishes"
	if v.publish.Kind == mayPublish {
		does = "may publish"
	}
	return Answer{Question: PublishQuestion, Position: v.publish.Site.Pos, Subject: f.Subject(), Safe: v.grade != undecided,
		Reason: fmt.Sprintf("%s %s (%s); %s", f.Name, does, v.publish.Sink, v.reason), Remedy: v.remedy}.Showing(v.write.Chain(), v.publish.Chain())
}

// describe names a write in a reason.
func (e *Effect) describe() string {
	if e.Kind == mayWrite {
		return fmt.Sprintf("a call that may write (%s)", e.Sink)
	}
	return fmt.Sprintf("the write of %s (%s)", e.Object(), e.Sink)
}

// publishes returns the effects at the sites of a function that publish, or may.
func (f *Func) publishes() []*Effect {
	return slices.Concat(f.siteEffects(catalog.Publish), f.siteEffects(mayPublish))
}

// writes returns the effects at the sites of a function that change a store, or may.
func (f *Func) writes() (out []*Effect) {
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if e.IsWrite() || e.Kind == catalog.Outbox || e.Kind == catalog.CacheWrite || e.Kind == Queue || e.Kind == mayWrite {
				out = append(out, e)
			}
		}
	}
	return out
}

// A pairing judges one publish of a function.
type pairing struct {
	*Func
	publish *Effect
	eager   *Effect // the outbox row that was committed before
	relay   bool    // the function or a callee seems to be a relay
}

// worst returns the worst verdict among the writes, with the surest write.
func (p pairing) worst() (worst verdict) {
	for _, e := range p.writes() {
		worst = worst.or(p.beside(e))
	}
	return worst
}

// judge returns the verdict on the publish, by the writes and by an open transaction.
func (p pairing) judge() verdict {
	worst, publish := p.worst(), p.publish
	inTx := publish.Site.InTx || publish.InTx && (publish.Next == nil || !publish.Next.InTx)
	inTx = inTx && !publish.followsPanic()
	if inTx && publish.How != effects.Later && !publish.Apart && !p.relay && worst.grade != unsafe { // a hook runs after the commit
		if v := p.inTransaction(); v.grade > worst.grade {
			worst = v
		}
	}
	return p.complete(worst)
}

// complete adds to the worst verdict what is known of the publish itself.
func (p pairing) complete(worst verdict) verdict {
	publish := p.publish
	switch {
	case publish.mixed && worst.grade < undecided && !publish.Apart && publish.worker < endless:
		worst = verdict{grade: undecided, reason: "a dependency also writes in this call", remedy: declareCall}
	case publish.Kind != mayPublish:
	case worst.grade >= undecided && worst.write != nil:
		worst.grade, worst.reason, worst.remedy = undecided, publish.Func+", and stands beside "+worst.write.describe(), declareCall
	default:
		return verdict{}
	}
	worst.publish = publish
	return worst
}

// inTransaction judges a publish in a transaction without a write that is unsafe beside it.
func (p pairing) inTransaction() verdict {
	begins := slices.Concat(p.siteEffects(catalog.Begin), p.siteEffects(catalog.RunTx))
	switch {
	case every(begins, (*Effect).isReadOnly):
		return verdict{grade: safe, reason: "the transaction is read-only"}
	case len(begins) == 0 || p.givenTx || slices.ContainsFunc(begins, (*Effect).isShared), // others write in it
		slices.ContainsFunc(p.Effects, func(e *Effect) bool { return e.InTx && (e.IsWrite() || e.Kind == catalog.Outbox || e.named) }):
		return verdict{grade: unsafe}
	}
	return verdict{grade: undecided, reason: "a transaction is open, in which no write was found", remedy: "begin the transaction as read-only, or publish through an outbox"}
}

// isReadOnly reports whether the options of a transaction forbid writes. ReadOnly is
// the only flag of the options of database/sql, and pgx has a constant.
func (e *Effect) isReadOnly() bool {
	return slices.ContainsFunc(e.At().Args, func(options effects.Value) bool {
		return options.Kind == effects.Local && slices.ContainsFunc(options.Parts, func(v effects.Value) bool {
			return v.Kind == effects.Const && len(v.Parts) == 0 && (v.Text == "true" || v.Text == "read only")
		})
	})
}

// beside judges the publish and one write, first by where they stand.
func (p pairing) beside(e *Effect) verdict {
	path := min(pathOf(e, p.publish), pathByPanic(e, p.publish))
	switch {
	case e.Site == p.publish.Site && e.Arg == p.publish.Arg && p.publish.carried && e.IsWrite():
		return verdict{grade: unsafe, write: e}
	case p.publish.met && e.met:
		return verdict{} // the callees answer for both
	case inSteps(e, p.publish) && (e.IsWrite() || e.Kind == mayWrite) && !e.Apart && !p.publish.Apart:
		return e.say(undecided, "the loop may run %s as another of its steps")
	case e.Site == p.publish.Site && e.Arg == p.publish.Arg:
		return verdict{} // the callee has both
	case e.Kind == mayWrite && p.publish.Kind == mayPublish && e.Sink == p.publish.Sink:
		return verdict{} // one unknown function, called twice
	case path == exclusive:
		return e.say(separate, "no run has both the publish and a success of %s")
	case p.apart(e, p.publish):
		return e.say(separate, "%s and the publish are in different consumers or loops that run until shutdown")
	}
	v := p.written(e, path)
	if v.grade == unsafe && between(e, p.publish) == openEnded {
		return e.say(undecided, "a loop separates it from %s, and may run until shutdown or end with its work")
	}
	if v.grade == unsafe && p.Name == "main" && e.isOwnCallOnConstants() && p.publish.isOwnCallOnConstants() {
		return e.say(undecided, "it shares no data with %s, and may be another of the program's tasks")
	}
	return v
}

// isOwnCallOnConstants reports whether an effect lies in a function that is given constants and nothing else.
func (e *Effect) isOwnCallOnConstants() bool {
	s := e.Site
	return e.Next != nil && e.Next.Site.In.Recv == "" && len(s.Args) > 0 &&
		!slices.ContainsFunc(s.Args, func(v effects.Value) bool { return v.Kind != effects.Const })
}

// written judges a write that happens with the publish.
func (p pairing) written(e *Effect, path path) verdict {
	switch {
	case e.Kind == Queue:
		return e.say(separate, "%s is the message, in another implementation of a publisher")
	case e.Kind == catalog.CacheWrite && !e.named:
		return e.say(separate, "%s goes to a store that the catalogue lists as a cache")
	case e.Kind == catalog.Outbox:
		return e.say(relayed, "%s goes to an outbox, from which a relay delivers the event")
	case p.eager != nil && e.InTx:
		v := e.say(relayed, "%s is committed with an outbox row, from which a relay delivers the event")
		v.write = p.eager
		return v
	case e.Kind == mayWrite:
		return verdict{grade: undecided, write: e, reason: fmt.Sprintf("%s may write beside it: %s", e.Sink, e.Func), remedy: declareCall}
	case p.relay && p.progress(e, p.publish) != "":
		return verdict{grade: safe, write: e, reason: p.progress(e, p.publish)}
	case p.relay:
		return e.say(undecided, "the code looks like a relay, but nothing shows that %s only records its progress")
	case p.eager != nil && e.Verb != sqltext.Insert && precedes(p.publish, e) && (e.Table == "" || isNamed(e.Table, "event", "message")):
		return e.say(undecided, "%s may mark the outbox row, or change other state")
	case e.Kind == catalog.CacheWrite:
		return e.say(undecided, "only a name says that %s goes to a cache")
	case isGuard(e.Table):
		return e.say(undecided, "only a name says that %s records a duplicate or a limit, and no state")
	case p.publish.Site.unproved.Has(e.Site.Index) || e.Site.unproved.Has(p.publish.Site.Index):
		return e.say(undecided, "a function that tests an error decides whether both %s and the publish happen")
	case p.publish.Site.contrary.Has(e.Site.Index) || e.Site.contrary.Has(p.publish.Site.Index):
		return e.say(undecided, "%s and the publish both happen only if a condition changes between its tests")
	case path == onFailure:
		return e.say(undecided, "%s and the publish both happen if another call fails")
	case e.Site == p.publish.Site && p.publish.Arg < 0 && p.publish.handlesFailure():
		return e.say(undecided, "the callee runs %s, and publishes after a failure, as for a dead letter or a retry")
	}
	return verdict{grade: unsafe, write: e}
}

// handlesFailure reports whether a callee has the effect on an error path.
func (e *Effect) handlesFailure() bool {
	return e.Next != nil && (len(e.Next.Site.Arms) > 0 || e.Next.handlesFailure())
}

// A path says how two effects of a function can happen in one run.
type path int

const (
	exclusive path = iota
	onFailure      // one of them handles a failure
	common
)

// pathOf returns the path of two effects. An effect that a callee has only when it fails
// counts like one on an error path of the function.
func pathOf(a, b *Effect) path {
	if path := pathOfSites(a, b); path != common || a.Site == b.Site {
		return path
	}
	return min(a.pathByFailure(b), b.pathByFailure(a))
}

// pathByFailure returns the path of two effects by how the call of the first ends whenever it has that effect.
func (e *Effect) pathByFailure(other *Effect) path {
	comesFirst := other.Site.Turn.Has(e.Site.Index)
	comesLast := e.Site.Turn.Has(other.Site.Index)
	excludes := e.excludes(other)
	mayGuard := e.failing == negative && !e.IsWrite() && comesFirst
	switch {
	case excludes && e.failing == errorResult:
		return exclusive
	case excludes, mayGuard, e.failing == refusal, e.failing >= likelyError && comesLast:
		return onFailure
	}
	return common
}

// pathOfSites returns the path of two effects by where they stand. A branch on an error that goes on
// to the other effect, as in find-or-create, is common unless it follows a failed write or publish.
func pathOfSites(a, b *Effect) path {
	if Together(a, b) {
		return common
	}
	if !b.Site.follows(a) {
		a, b = b, a
	}
	first, second := a.Site, b.Site
	switch {
	case !second.follows(a) || second.rollsBack(first):
		return exclusive
	case !second.Turn.Has(first.Index), len(second.Arms) >= len(first.Arms) || !slices.Equal(second.Arms, first.Arms[:len(second.Arms)]):
		return onFailure
	case first.followsFailedEffect():
		return onFailure
	}
	return common
}

// follows reports whether an effect may have succeeded before the site in the same turn. An
// error that leads to the site may come from a later call, in the function or in a callee.
func (s *Site) follows(e *Effect) bool {
	if !s.failed.Has(e.Site.Index) || s.Turn.Has(e.Site.Index) {
		return s.Turn.Has(e.Site.Index)
	}
	return e.outlivesFailure() || slices.ContainsFunc(s.In.Sites, func(later *Site) bool {
		return s.failed.Has(later.Index) && later.Turn.Has(e.Site.Index)
	})
}

// outlivesFailure reports whether a callee may return an error after the effect has become final.
func (e *Effect) outlivesFailure() bool {
	undone := e.Kind != catalog.Publish && e.Kind != mayPublish // by a rollback
	for ; e.Next != nil; e = e.Next {
		inner, f := e.Next.Site, e.Next.Site.In
		switch {
		case undone && e.InTx && !e.Site.InTx && !e.Next.InTx: // the error of a closure ends its transaction
			return false
		case undone && inner.InTx:
			return slices.ContainsFunc(f.siteEffects(catalog.Commit), func(commit *Effect) bool { return f.beforeError.Has(commit.Site.Index) })
		case f.beforeError.Has(inner.Index) || inner.InLoop:
			return true
		}
	}
	return false
}

// followsFailedEffect reports whether the failure of a write or a publish leads to the site.
func (s *Site) followsFailedEffect() bool {
	return slices.ContainsFunc(s.In.Sites, func(other *Site) bool {
		return s.failed.Has(other.Index) && slices.ContainsFunc(other.Effects, func(e *Effect) bool { return e.IsWrite() || e.Kind == catalog.Publish })
	})
}

// rollsBack reports whether the site follows the end of an earlier site's transaction,
// and no commit that succeeded.
func (s *Site) rollsBack(earlier *Site) bool {
	return earlier.InTx && !s.InTx && !slices.ContainsFunc(earlier.Effects, func(e *Effect) bool { return e.Kind == catalog.Publish }) &&
		!slices.ContainsFunc(s.In.siteEffects(catalog.Commit), s.follows)
}
