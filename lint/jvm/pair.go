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

// judgePairs judges the pairs that link has found, and then the publishes that link has left undecided.
func (j *judge) judgePairs(linkAnswers []link.Answer) {
	for _, m := range j.innermostPairs() {
		j.judgePair(m.Write, m.Publish)
	}
	undecided := map[evctl.Position]bool{}
	for _, a := range linkAnswers {
		if !a.Safe {
			undecided[a.Position] = true
		}
	}
	for _, f := range j.Program.Funcs {
		for _, publish := range effectsOf(f, isPublish) {
			if undecided[publish.Site.Pos] && !isJudgedByLink(publish) {
				j.pairByTransaction(f, publish)
			}
		}
	}
}

// pairByTransaction pairs a publish with an earlier insert whose transaction is still open.
// Package link cannot find such a pair, because it does not know the JVM's transactions.
func (j *judge) pairByTransaction(f *link.Func, publish *link.Effect) {
	for _, write := range effectsOf(f, isInsert) {
		if precedes(write, publish) && j.isInTransaction(write, publish) {
			j.judgePair(write, publish)
		}
	}
}

// innermostPairs returns the pairs that link has found, except those whose publish already has a finding in a callee.
// The Go analysis also reports a caller that adds its own write. The JVM analysis does not, because it
// ignores branch conditions and so cannot tell whether that write ever runs together with the publish.
func (j *judge) innermostPairs() []link.Meet {
	faulty := map[*link.Site]bool{} // the publishes that get a finding, because no committed outbox row makes them safe
	for _, m := range j.Meets() {
		faulty[m.Publish.Site] = j.committedRow(m.Write, m.Publish) == nil
	}
	return slices.DeleteFunc(slices.Clone(j.Meets()), func(m link.Meet) bool {
		for inner := m.Publish.Next; inner != nil; inner = inner.Next {
			isCallee := inner.Site != m.Publish.Site
			if isCallee && isJudgedByLink(inner) && faulty[inner.Site] {
				return true
			}
		}
		return false
	})
}

// judgePair gives a publish its verdict, unless it has one. The pair is safe only with a committed outbox row.
func (j *judge) judgePair(write, publish *link.Effect) {
	at, r := publish.Site, j.routine(publish.Site.In)
	if j.judged[at.Pos] {
		return
	}
	j.judged[at.Pos] = true
	if row := j.committedRow(write, publish); row != nil {
		reason := fmt.Sprintf("%s publishes (%s) after the commit of an outbox row (%s), from which a relay delivers the event", display(r), publish.Sink, row.Sink)
		j.answerSafe(link.PublishQuestion, at, reason)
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
	j.report(f, publish, write, publish)
}

// committedRow returns the outbox row that is committed with a write before a publish, or nil.
func (j *judge) committedRow(write, publish *link.Effect) *link.Effect {
	if j.isInTransaction(write, publish) {
		return nil
	}
	for _, row := range effectsOf(publish.Site.In, j.addsOutboxRow) {
		together := row.Site == write.Site || link.Together(row, write)
		// If one callee both adds the row and publishes, the row is taken to come first.
		before := row.Site == publish.Site || precedes(row, publish) || j.call(publish.Site).IsAfterCommit()
		if together && before && j.alwaysShare(write, row) {
			return row
		}
	}
	return nil
}
