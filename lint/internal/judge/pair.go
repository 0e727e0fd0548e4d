package judge

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// This file judges a publish together with a write of the same function. The two form a pair (link.Meet):
//
//	orders.save(order);
//	kafka.send("orders", event);

// A pair is a write and a publish that one function reaches.
type pair struct{ write, publish *link.Effect }

// JudgePairs judges the pairs that link has found, and then the publishes that link has left undecided.
func (j *Judge) JudgePairs() {
	for _, m := range j.Meets() {
		j.judgePair(pair{m.Write, m.Publish})
	}
	for _, publish := range j.undecidedPublishes() {
		j.pairByTransaction(publish)
	}
}

// undecidedPublishes returns the publishes of the calls that link has left undecided.
func (j *Judge) undecidedPublishes() (found []*link.Effect) {
	undecided := map[evctl.Position]bool{}
	for _, a := range j.linkAnswers {
		undecided[a.Position] = undecided[a.Position] || !a.Safe
	}
	for _, f := range j.Funcs {
		found = append(found, EffectsOf(f, func(e *link.Effect) bool { return undecided[e.Site.Pos] && IsPublish(e) && !isJudgedByLink(e) })...)
	}
	return found
}

// pairByTransaction pairs a publish with an earlier insert whose transaction is still open.
// Package link cannot find such a pair, because it does not know the language's transactions.
func (j *Judge) pairByTransaction(publish *link.Effect) {
	for _, write := range EffectsOf(publish.Site.In, isInsert) {
		if Precedes(write, publish) && j.language.IsInTransaction(write, publish) {
			j.judgePair(pair{write, publish})
		}
	}
}

// judgePair gives a publish its verdict, unless it has one. The pair is safe only with a committed outbox row.
func (j *Judge) judgePair(p pair) {
	write, publish := p.write, p.publish
	at, r := publish.Site, j.Routine(publish.Site.In)
	if j.Judged[at.Pos] {
		return
	}
	j.Judged[at.Pos], j.paired[at.Pos] = true, true
	if row := j.committedRow(p, j.AddsOutboxRow); row != nil {
		reason := fmt.Sprintf("%s publishes (%s) after the commit of an outbox row (%s), from which a relay delivers the event", r.Display(), publish.Sink, row.Sink)
		j.AnswerSafe(link.PublishQuestion, at, reason)
		return
	}
	if doubt := j.doubtAbout(p); doubt != "" {
		reason := fmt.Sprintf("%s publishes (%s); %s", r.Display(), publish.Sink, doubt)
		j.AnswerUndecided(link.PublishQuestion, at, reason, j.language.OutboxRemedy(at)+OrException, slices.Concat(write.Chain(), publish.Chain())...)
		return
	}
	for _, other := range WritesBeside(publish) { // the nearest write is the likely cause of the event
		if j.noTransactions && Precedes(other, publish) && distance(other) < distance(write) && other.Confidence >= write.Confidence {
			write = other
		}
	}
	for _, other := range at.Effects { // a lost event matters more than a lost job
		if j.Call(publish.At()).Job && IsPublish(other) && !j.Call(other.At()).Job && other.Confidence >= j.MinConfidence {
			publish = other
		}
	}
	f := rules.DualWrite.At(at.Pos, "%s writes %s (%s) and publishes (%s) non-atomically: one can succeed without the other",
		r.Display(), write.Object(), write.Sink, publish.Sink)
	switch {
	case j.language.IsInTransaction(write, publish):
		f = rules.PublishInTx.At(at.Pos, "%s publishes (%s) before the transaction commits; the transaction writes %s (%s)",
			r.Display(), publish.Sink, write.Object(), write.Sink)
	case j.Call(publish.At()).Job:
		f = rules.DualWrite.At(at.Pos, "%s writes %s (%s) and queues a job (%s) non-atomically: one can succeed without the other",
			r.Display(), write.Object(), write.Sink, publish.Sink)
	case j.IsAfterCommit(publish):
		f = rules.DualWrite.At(at.Pos, "%s writes %s (%s) and publishes (%s) after the commit: %s",
			r.Display(), write.Object(), write.Sink, publish.Sink, NotStored)
	}
	f.Remedy = j.language.OutboxRemedy(at)
	j.LowerIfLossAccepted(&f, at)
	if !slices.ContainsFunc(append(WritesBeside(publish), write), func(e *link.Effect) bool { return !j.Call(e.At()).Extended }) {
		f = codefacts.Extended(f)
	}
	j.Report(f, publish, write, publish)
}

// committedRow returns a row that passes a test and is committed with the write before the publish, or nil.
func (j *Judge) committedRow(p pair, isRow func(*link.Effect) bool) *link.Effect {
	write, publish := p.write, p.publish
	if j.language.IsInTransaction(write, publish) {
		return nil
	}
	for _, row := range EffectsOf(publish.Site.In, isRow) {
		together := row.Site == write.Site || link.Together(row, write)
		// If one callee both adds the row and publishes, the row is taken to come first.
		before := row.Site == publish.Site || Precedes(row, publish) || j.Call(publish.Site).AfterCommit
		if together && before && j.language.Protects(row, write, publish) {
			return row
		}
	}
	return nil
}

// IsAfterCommit reports whether a call on the chain of an effect is in a callback that runs after the commit.
func (j *Judge) IsAfterCommit(e *link.Effect) bool {
	return e != nil && (j.Call(e.Site).AfterCommit || j.IsAfterCommit(e.Next))
}

// LowerIfLossAccepted makes a finding a warning if a call sends only broadcasts and jobs, whose loss is often accepted.
func (j *Judge) LowerIfLossAccepted(f *evctl.Finding, call *link.Site) {
	isDurableEvent := func(e *link.Effect) bool {
		send := j.Call(e.At())
		return IsPublish(e) && !send.Transient && !send.Job
	}
	if !slices.ContainsFunc(call.Effects, isDurableEvent) {
		f.Severity = evctl.Warning
	}
}
