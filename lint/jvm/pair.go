package jvm

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// This file judges a publish together with a write of the same function. The two form a pair (link.Meet):
//
//	orders.save(order);
//	kafka.send("orders", event);

// A pair is a write and a publish that one function reaches.
type pair struct{ write, publish *link.Effect }

// judgePairs judges the pairs that link has found, and then the publishes that link has left undecided.
func (j *judge) judgePairs(linkAnswers []link.Answer) {
	for _, m := range j.Meets() {
		j.judgePair(pair{m.Write, m.Publish})
	}
	for _, publish := range j.undecidedPublishes(linkAnswers) {
		j.pairByTransaction(publish)
	}
}

// undecidedPublishes returns the publishes of the calls that link has left undecided.
func (j *judge) undecidedPublishes(linkAnswers []link.Answer) (found []*link.Effect) {
	undecided := map[evctl.Position]bool{}
	for _, a := range linkAnswers {
		undecided[a.Position] = undecided[a.Position] || !a.Safe
	}
	for _, f := range j.Program.Funcs {
		found = append(found, effectsOf(f, func(e *link.Effect) bool { return undecided[e.Site.Pos] && isPublish(e) && !isJudgedByLink(e) })...)
	}
	return found
}

// pairByTransaction pairs a publish with an earlier insert whose transaction is still open.
// Package link cannot find such a pair, because it does not know the JVM's transactions.
func (j *judge) pairByTransaction(publish *link.Effect) {
	for _, write := range effectsOf(publish.Site.In, isInsert) {
		if precedes(write, publish) && j.isInTransaction(write, publish) {
			j.judgePair(pair{write, publish})
		}
	}
}

// judgePair gives a publish its verdict, unless it has one. The pair is safe only with a committed outbox row.
func (j *judge) judgePair(p pair) {
	write, publish := p.write, p.publish
	at, r := publish.Site, j.routine(publish.Site.In)
	if j.judged[at.Pos] {
		return
	}
	j.judged[at.Pos], j.paired[at.Pos] = true, true
	if row := j.committedRow(p, j.addsOutboxRow); row != nil {
		reason := fmt.Sprintf("%s publishes (%s) after the commit of an outbox row (%s), from which a relay delivers the event", display(r), publish.Sink, row.Sink)
		j.answerSafe(link.PublishQuestion, at, reason)
		return
	}
	if doubt := j.doubtAbout(p); doubt != "" {
		reason := fmt.Sprintf("%s publishes (%s); %s", display(r), publish.Sink, doubt)
		j.answerUndecided(link.PublishQuestion, at, reason, frameworkOf(r).outboxRemedy()+orException, slices.Concat(write.Chain(), publish.Chain())...)
		return
	}
	f := rules.DualWrite.At(at.Pos, "%s writes %s (%s) and publishes (%s) non-atomically: one can succeed without the other",
		display(r), write.Object(), write.Sink, publish.Sink)
	switch {
	case j.isInTransaction(write, publish):
		f = rules.PublishInTx.At(at.Pos, "%s publishes (%s) before the transaction commits; the transaction writes %s (%s)",
			display(r), publish.Sink, write.Object(), write.Sink)
	case j.anyCall(publish, func(c *flow.Call, _ *flow.Routine) bool { return c.IsAfterCommit() }):
		f = rules.DualWrite.At(at.Pos, "%s writes %s (%s) and publishes (%s) after the commit: %s",
			display(r), write.Object(), write.Sink, publish.Sink, notStored)
	}
	f.Remedy = frameworkOf(r).outboxRemedy()
	j.lowerForBroadcast(&f, at)
	j.report(f, publish, write, publish)
}

// lowerForBroadcast makes a finding a warning if the broker stores no message of the call, so that a loss is often accepted.
func (j *judge) lowerForBroadcast(f *evctl.Finding, call *link.Site) {
	isDurable := func(e *link.Effect) bool { return isPublish(e) && !j.call(e.At()).Transient }
	if !slices.ContainsFunc(call.Effects, isDurable) {
		f.Severity = evctl.Warning
	}
}

// committedRow returns a row that passes a test and is committed with the write before the publish, or nil.
func (j *judge) committedRow(p pair, isRow func(*link.Effect) bool) *link.Effect {
	write, publish := p.write, p.publish
	if j.isInTransaction(write, publish) {
		return nil
	}
	for _, row := range effectsOf(publish.Site.In, isRow) {
		together := row.Site == write.Site || link.Together(row, write)
		// If one callee both adds the row and publishes, the row is taken to come first.
		before := row.Site == publish.Site || precedes(row, publish) || j.call(publish.Site).IsAfterCommit()
		if together && before && j.alwaysShare(write, row) {
			return row
		}
	}
	return nil
}
