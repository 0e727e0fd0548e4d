package link

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// This file decides whether one publish and the writes beside it form a dual write. In a reason that is passed
// to verdictOn, %s stands for the write. pairs.go applies this judgement to each function.

// A pairing judges one publish of a function against the function's writes and its open transaction.
// The grades of a verdict rise in this order: unrelated, separate, safe, relayed, undecided, unsafe.
type pairing struct {
	in        *Func
	publish   *Effect
	outboxRow *Effect // the row that was committed before the publish, or nil
	relay     bool    // the function or a callee seems to be a relay
}

// judge returns the verdict on the publish.
func (p pairing) judge() verdict {
	worst := p.worstWrite()
	if worst.grade == unsafe { // an open transaction cannot make the verdict worse
		return p.complete(worst)
	}
	if !p.relay && p.publishesBeforeCommit() { // a relay is judged by its writes alone
		worst = worse(worst, p.judgeTransaction())
	}
	return p.complete(worst)
}

// worstWrite returns the worst verdict among the function's writes.
func (p pairing) worstWrite() verdict {
	var worst verdict
	for _, write := range p.in.writes() {
		worst = worse(worst, p.judgeWrite(write))
	}
	return worst
}

// unsafeWrites returns the writes beside which the publish is unsafe.
func (p pairing) unsafeWrites() []*Effect {
	return slices.DeleteFunc(p.in.writes(), func(write *Effect) bool { return p.judgeWrite(write).grade != unsafe })
}

// complete attaches the publish to the worst verdict, and adjusts the grade if a dependency
// also writes within the call, or if the publish is only a guess.
func (p pairing) complete(v verdict) verdict {
	publish := p.publish
	harmless := v.grade < undecided
	// A consumer or an endless loop that the call runs is the dependency's own work, and does not count.
	writesInDependency := publish.pairedInDependency && !publish.inStartedConsumer() && publish.loops < endless
	switch {
	case harmless && writesInDependency:
		v = verdict{grade: undecided, reason: "a dependency also writes in this call", remedy: declareCall}
	case publish.MayPublish():
		// A guess is never unsafe. It gets an answer only beside a write that is not harmless.
		if harmless || v.write == nil {
			return verdict{grade: unrelated}
		}
		v.grade, v.remedy = undecided, declareCall
		reasonForGuess := publish.Func
		v.reason = reasonForGuess + ", and stands beside " + describeWrite(v.write)
	}
	v.publish = publish
	return v
}

// publishesBeforeCommit reports whether the publish runs in a transaction that no callee has judged.
// A queued task does not count: it runs after the commit. Nor does a publish after a panic.
func (p pairing) publishesBeforeCommit() bool {
	publish := p.publish
	if publish.How == effects.Later || publish.inStartedConsumer() || publish.followsPanic() {
		return false
	}
	inTxOfCallee := !publish.isSink() && publish.Next.InTx
	inTxOfCallback := publish.InTx && !inTxOfCallee // db.Transaction(func() { publish() })
	return publish.Site.InTx || inTxOfCallback
}

// judgeTransaction judges a publish in a transaction, when no write beside the publish is unsafe.
func (p pairing) judgeTransaction() verdict {
	begins := slices.Concat(p.in.siteEffects(catalog.Begin), p.in.siteEffects(catalog.RunTx))
	if every(begins, (*Effect).beginsReadOnly) {
		return verdict{grade: safe, reason: "the transaction is read-only"}
	}
	begunElsewhere := len(begins) == 0
	othersWriteInTx := begunElsewhere || p.in.givenTx || slices.ContainsFunc(begins, (*Effect).isOnSharedTx)
	writesInTx := slices.ContainsFunc(p.in.Effects, func(e *Effect) bool {
		return e.InTx && (e.writesDatabase() || e.byName) // byName: a table that is only named like a cache is in the database too
	})
	if othersWriteInTx || writesInTx {
		return verdict{grade: unsafe}
	}
	return verdict{grade: undecided, reason: "a transaction is open, in which no write was found", remedy: declareReadOnly}
}

// judgeWrite judges the publish beside one write. It first decides whether the two happen together.
func (p pairing) judgeWrite(write *Effect) verdict {
	publish := p.publish
	path := min(pathOf(write, publish), pathByPanic(write, publish))
	inSameCall := write.Site == publish.Site && write.Arg == publish.Arg
	sameUnknownCallee := write.MayWrite() && publish.MayPublish() && write.Sink == publish.Sink
	switch { // the first and the third case are exceptions to the case inSameCall, and so must precede it
	case inSameCall && publish.pairedInGenerated && write.IsWrite(): // the pair of a generated callee is reported here
		return verdict{grade: unsafe, write: write}
	case publish.paired && write.paired: // both are reported in callees
		return verdict{grade: unrelated}
	case p.mayBeStepsOfOneLoop(write):
		return verdictOn(write, undecided, "the loop may run %s as another of its steps")
	case inSameCall, sameUnknownCallee: // the pair is the callee's to judge, or both effects are guesses about one callee
		return verdict{grade: unrelated}
	case path == noPath:
		return verdictOn(write, separate, "no run has both the publish and a success of %s")
	case p.in.runApart(write, publish):
		return verdictOn(write, separate, "%s and the publish are in different consumers or loops that run until shutdown")
	}
	v := p.judgeWriteOnPath(write, path)
	if v.grade != unsafe {
		return v
	}
	if doubt := p.doubtAboutSameTask(write); doubt != "" {
		return verdictOn(write, undecided, doubt)
	}
	return v
}

// doubtAboutSameTask returns a reason why a write and the publish may belong to different tasks, or "".
// In the reason, %s stands for the write.
func (p pairing) doubtAboutSameTask(write *Effect) string {
	if loopsBetween(write, p.publish) == openEnded {
		return "a loop separates it from %s, and may run until shutdown or end with its work"
	}
	inMain := p.in.Name == "main"
	if inMain && write.isInCallOnConstants() && p.publish.isInCallOnConstants() { // seed("users"); announce("started")
		return "it shares no data with %s, and may be another of the program's tasks"
	}
	return ""
}

// mayBeStepsOfOneLoop reports whether a write of state and the publish are different elements of a list of steps.
func (p pairing) mayBeStepsOfOneLoop(write *Effect) bool {
	mayWriteState := write.IsWrite() || write.MayWrite()
	eitherInConsumer := write.inStartedConsumer() || p.publish.inStartedConsumer()
	return mayWriteState && !eitherInConsumer && inDifferentElements(write, p.publish)
}

// isInCallOnConstants reports whether the effect's callee is a plain function that is passed constants only.
func (e *Effect) isInCallOnConstants() bool {
	if e.isSink() {
		return false
	}
	callsMethod := e.callee().Recv != ""
	return !callsMethod && every(e.Site.Args, func(arg effects.Value) bool { return arg.Kind == effects.Const })
}

// judgeWriteOnPath judges a write that happens together with the publish, on a path of the given kind.
func (p pairing) judgeWriteOnPath(write *Effect, path pathKind) verdict {
	switch { // the explanations that clear a write come first; doubtAbout then looks for weaker ones
	case write.Kind == Queue:
		return verdictOn(write, separate, "%s is the message, in another implementation of a publisher")
	case write.Kind == catalog.CacheWrite && !write.byName:
		return verdictOn(write, separate, "%s goes to a store that the catalogue lists as a cache")
	case write.Kind == catalog.Outbox:
		return verdictOn(write, relayed, "%s goes to an outbox, from which a relay delivers the event")
	case p.outboxRow != nil && write.InTx:
		v := verdictOn(write, relayed, "%s is committed with an outbox row, from which a relay delivers the event")
		v.write = p.outboxRow // verdict.answer asks whether a relay drains the table of v.write
		return v
	case write.MayWrite():
		reasonForGuess := write.Func
		reason := fmt.Sprintf("%s may write beside it: %s", write.Sink, reasonForGuess)
		return verdict{grade: undecided, write: write, reason: reason, remedy: declareCall}
	case p.relay:
		if proof := p.in.proveProgress(write, p.publish); proof != "" {
			return verdict{grade: safe, write: write, reason: proof}
		}
		return verdictOn(write, undecided, "the code looks like a relay, but nothing shows that %s only records its progress")
	}
	if doubt := p.doubtAbout(write, path); doubt != "" {
		return verdictOn(write, undecided, doubt)
	}
	return verdict{grade: unsafe, write: write}
}

// doubtAbout returns a reason why a write beside the publish may be harmless, or "".
// In the reason, %s stands for the write; see verdictOn.
func (p pairing) doubtAbout(write *Effect, path pathKind) string {
	publish := p.publish
	a, b := write.Site, publish.Site
	dependsOnErrorTest := a.unproved.Has(b.Index) || b.unproved.Has(a.Index) // such as isGone(err)
	underContraryConditions := a.contrary.Has(b.Index) || b.contrary.Has(a.Index)
	calleePublishes := a == b && !publish.inCallback() // the write is in a callback of the call
	switch {
	case p.mayMarkOutboxRow(write):
		return "%s may mark the outbox row, or change other state"
	case write.Kind == catalog.CacheWrite: // judgeWriteOnPath has handled the catalogued caches
		return "only a name says that %s goes to a cache"
	case isBookkeepingTable(write.Table):
		return "only a name says that %s records a duplicate or a limit, and no state"
	case dependsOnErrorTest:
		return "a function that tests an error decides whether both %s and the publish happen"
	case underContraryConditions:
		return "%s and the publish both happen only if a condition changes between its tests"
	case path == failurePath:
		return "%s and the publish both happen if another call fails"
	case calleePublishes && publish.isInErrorBranchOfCallee():
		return "the callee runs %s, and publishes after a failure, as for a dead letter or a retry"
	}
	return ""
}

// mayMarkOutboxRow reports whether a write after the publish may mark the committed outbox row as sent.
func (p pairing) mayMarkOutboxRow(write *Effect) bool {
	if p.outboxRow == nil || write.Verb == sqltext.Insert || !precedes(p.publish, write) {
		return false
	}
	return write.Table == "" || isTableNamed(write.Table, "event", "message")
}

// isInErrorBranchOfCallee reports whether a callee on the effect's chain has the effect in an error branch.
func (e *Effect) isInErrorBranchOfCallee() bool {
	for inner := e.Next; inner != nil; inner = inner.Next {
		if inner.Site.inErrorBranch() {
			return true
		}
	}
	return false
}
