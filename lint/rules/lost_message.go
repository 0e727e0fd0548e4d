package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// LostMessage reports a consumer that commits an offset past a message whose processing failed.
var LostMessage = evctl.Rule{
	ID:       "lint/lost-message",
	Severity: evctl.Warning,
	Doc: `A consumer goes on after a failed write, and then commits an offset that covers the message.

An offset acknowledges every earlier message of its partition. Leaving out the commit of a failed message therefore does
not bring that message back: the next commit covers it. Each outage of the database loses events, and only a log shows it.
franz-go and confluent-kafka-go commit what they have returned by default, so there the next poll counts as a commit.

Retry the write until it succeeds, stop the consumer, seek back to the message, or store the message as a dead letter before going on.
[pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/library/inbox.md) retries and keeps dead letters.

The failure is followed through helpers and callbacks. In a consumer that writes nothing, a failed publish or request counts.
The rule does not report a message that is skipped because it does not decode, an error that the code singles out with
` + "`errors.Is`" + ` or the like, or a commit that depends on a flag. Any retry counts, even one that gives up and then commits.
The rule leaves out brokers that acknowledge each message on its own.

In [Java and Kotlin](https://github.com/evctl/evctl/blob/main/docs/reference/java-kotlin.md#listeners), the framework acknowledges a message when its listener returns.
There the rule reports a listener that catches a failed write, in itself or in a method that it calls, and returns normally.`,
}

func checkLostMessage(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		if f.Library || !slices.ContainsFunc(f.Effects, commitsOffset) {
			continue
		}
		for _, work := range workEffects(f) {
			commit := followFailure(work).commit
			if commit == nil || commit.Site.In != f { // a callee that commits gets the finding itself
				continue
			}
			finding := LostMessage.At(work.Site.Pos, "%s goes on after a failure (%s) and commits an offset (%s), so the message is lost", f.Name, work.Sink, commit.Sink)
			finding = f.About(finding, work, commit)
			finding.Path = work.Sink
			finding.Remedy = "retry the work, stop the consumer, or store the message as a dead letter before going on"
			report(finding, min(work.Confidence, commit.Confidence))
			break // one finding for each function suffices
		}
	}
}

// commitsOffset reports whether an effect acknowledges all earlier messages.
// A fetch does so too if the client commits automatically.
func commitsOffset(e *link.Effect) bool {
	return isKind(e, catalog.Ack, catalog.Fetch) && !inConsumerGoroutine(e) && e.Described().Notes[note.Cumulative] != ""
}

// workEffects returns the synchronous writes of a function or, if it has none, its other lasting effects.
func workEffects(f *link.Func) []*link.Effect {
	var writes, others []*link.Effect
	for e := range effectsAt(f.Sites) {
		switch {
		case !isSynchronous(e.How) || inConsumerGoroutine(e):
			continue
		case e.IsWrite() || isKind(e, catalog.Outbox, catalog.Commit):
			writes = append(writes, e)
		case keys.Lasts(e) && !isBroadcast(e):
			others = append(others, e)
		}
	}
	if writes == nil {
		return others
	}
	return writes
}

// A failureOutcome says where the paths from a failed call lead in one function.
// The zero value means that the function handles the failure.
type failureOutcome struct {
	returned  bool         // a path returns the failure as an error
	swallowed bool         // a path returns as if the work were done
	commit    *link.Effect // a path commits an offset, here or in a callee
}

// followFailure follows the failure of an effect up its call chain, from the library's call to the effect's function.
// It finds the commit in a loop such as:
//
//	if err := store(m); err != nil { log.Print(err); continue }
//	reader.CommitMessages(ctx, m) // in the next iteration, this covers the failed message too
func followFailure(e *link.Effect) failureOutcome {
	s := e.Site
	isRetried := e.Retried || inRetryLoop(s)
	isDeadLetter := onErrorPath(s) // the call itself handles an earlier failure
	if isRetried || isDeadLetter || followsAck(s) {
		return failureOutcome{}
	}
	if isDirectCall(e) {
		return followCall(s, errorReturned)
	}
	callee := e.Next.Site.In
	inCallee := followFailure(e.Next)
	switch {
	case inCallee.commit != nil:
		return inCallee
	case runsConsumer(callee): // a restarted consumer may fetch the failed message again
		return failureOutcome{}
	case inCallee.swallowed:
		return followCall(s, errorSwallowed)
	case inCallee.returned:
		return followCall(s, errorReturned)
	}
	return failureOutcome{}
}

// followsAck reports whether the message may be acknowledged before a call site, which [CommitBeforeEffect] reports.
func followsAck(s *link.Site) bool {
	return slices.ContainsFunc(s.In.Sites, func(earlier *link.Site) bool { return followsInIteration(s, earlier) && leadsTo(earlier, catalog.Ack) })
}

// runsConsumer reports whether a function fetches messages in a loop of its own, or through a channel.
func runsConsumer(f *link.Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		deliversOnChannel := s.Notes["channel"] != ""
		return leadsTo(s, catalog.Fetch) && (s.InLoop || deliversOnChannel)
	})
}

// A failureWalk visits the steps that follow a call whose work has failed.
type failureWalk struct {
	call    *link.Site
	mode    failureMode    // what the call has done with the failure
	outcome failureOutcome // what the function around the call does with the failure, as found so far
}

// A failureMode says whether a call shows the failure of its work to the caller.
type failureMode int

const (
	errorReturned  failureMode = iota // the call returns the failure as an error
	errorSwallowed                    // the callee has swallowed the failure, and returns nil
)

// followCall follows the paths from a call whose work has failed.
func followCall(call *link.Site, mode failureMode) failureOutcome {
	w := &failureWalk{call: call, mode: mode}
	if reachesEnd := call.Follow(w.isInfeasible, w.visit); reachesEnd {
		w.outcome.swallowed = true
	}
	return w.outcome
}

// isInfeasible reports whether the call's result rules out an arm of a branch.
func (w *failureWalk) isInfeasible(arm effects.Arm) bool {
	if w.mode == errorReturned {
		// The failure counts as unexpected, so an arm such as if errors.Is(err, ErrExists) does not run.
		needsSuccessOrExpectedError := slices.Contains(arm.Spared, w.call.Index)
		return needsSuccessOrExpectedError
	}
	needsError := slices.Contains(arm.Failed, w.call.Index)
	return needsError
}

// visit records one step, and reports whether the path goes on.
func (w *failureWalk) visit(at link.Passage) bool {
	switch at.Op {
	case effects.Do:
		return w.visitCall(at)
	case effects.Branch: // the walk does not know the value of a flag, so it gives the path up
		return inLaterIteration(at) || !mayTestFlag(w.call.In, at)
	case effects.Leave:
		endsLoop := at.Breaks // unlike continue, a break stops the consumer before its next commit
		return !endsLoop
	case effects.Exit:
		return w.visitReturn(at)
	}
	return true
}

// visitCall records a call that commits an offset. It ends the path at a call that keeps the failed
// message, such as the insert of a dead letter.
func (w *failureWalk) visitCall(at link.Passage) bool {
	next := w.call.In.Sites[at.Site]
	if !inLaterIteration(at) {
		if leadsTo(next, catalog.Fetch) { // work before a fetch belongs to no message
			return false
		}
		onlyAfterFailure := !followsInIteration(next, w.call)
		if onlyAfterFailure && slices.ContainsFunc(next.Effects, keepsMessage) {
			return false
		}
	}
	// An explicit commit explains the loss better than a fetch that commits.
	hasExplicitCommit := w.outcome.commit != nil && w.outcome.commit.Kind != catalog.Fetch
	if commit := firstEffect(next.Effects, commitsOffset); commit != nil && !hasExplicitCommit {
		w.outcome.commit = commit
	}
	return true
}

// visitReturn records whether a return statement passes the failure on or swallows it.
// A return in a later iteration is about another message.
func (w *failureWalk) visitReturn(at link.Passage) bool {
	mayReturnError, surelyFails := at.Error, at.Fails
	leavesOnlyClosure, endsProgram := at.Inner, at.Stops
	reportsSuccess := !mayReturnError && !surelyFails
	switch {
	case inLaterIteration(at):
		return false
	case leavesOnlyClosure:
		return reportsSuccess
	case mayReturnError && w.mode == errorReturned:
		w.outcome.returned = true
	case reportsSuccess && !endsProgram:
		w.outcome.swallowed = true
	}
	return true
}

// inLaterIteration reports whether the walk has gone round the loop, and so deals with another message.
func inLaterIteration(at link.Passage) bool { return at.Again }

// keepsMessage reports whether an effect may store a message, pass it on, or ask for it again.
func keepsMessage(e *link.Effect) bool {
	mayStore := keys.Lasts(e) || e.MayPublish() || e.MayWrite()
	return mayStore || isKind(e, catalog.Nack, catalog.HandOff, catalog.CacheWrite, link.Queue, link.Call)
}

// mayTestFlag reports whether a branch may test a variable that records the failure:
//
//	if !failed { commit() }
//
// A branch that tests the error of a known call tests no flag. Any other branch may do so in two cases:
//   - An arm keeps the message.
//   - An arm commits or jumps away, and the branch is outside the error handling of the failed call.
func mayTestFlag(f *link.Func, branch link.Passage) bool {
	testsError := slices.ContainsFunc(branch.Arms, func(arm effects.Arm) bool { return len(arm.Failed) > 0 })
	if testsError {
		return false
	}
	return anyStep(branch.Step, func(step effects.Step) bool {
		if step.Op == effects.Do && slices.ContainsFunc(f.Sites[step.Site].Effects, keepsMessage) {
			return true
		}
		commits := step.Op == effects.Do && slices.ContainsFunc(f.Sites[step.Site].Effects, commitsOffset)
		leaves := step.Op == effects.Exit || step.Op == effects.Leave
		handlesFailure := branch.Handling // the branch is inside the error handling of the failed call
		return !handlesFailure && (commits || leaves)
	})
}

// anyStep reports whether a step, or a step nested in it, matches.
func anyStep(step effects.Step, matches func(effects.Step) bool) bool {
	inStep := func(inner effects.Step) bool { return anyStep(inner, matches) }
	inArm := func(arm effects.Arm) bool { return slices.ContainsFunc(arm.Steps, inStep) }
	return matches(step) || slices.ContainsFunc(step.Steps, inStep) || slices.ContainsFunc(step.Arms, inArm)
}
