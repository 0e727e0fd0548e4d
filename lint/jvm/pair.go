package jvm

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// judgePairs judges the publishes that stand beside a write. The open answers are those of link.
func (j *judge) judgePairs(open []link.Answer) {
	for _, m := range j.lowestMeets() {
		j.judgePair(m.Write, m.Publish)
	}
	undecided := map[evctl.Position]bool{}
	for _, a := range open {
		undecided[a.Position] = undecided[a.Position] || !a.Safe
	}
	for _, f := range j.Program.Funcs { // link knows no transactions, which decide some of its doubts
		for _, publish := range effectsOf(f, isPublish) {
			if !undecided[publish.Site.Pos] || publish.Told {
				continue
			}
			for _, write := range effectsOf(f, isInsert) {
				if precedes(write, publish) && j.isInTransaction(write, publish) {
					j.judgePair(write, publish)
				}
			}
		}
	}
}

// lowestMeets returns the pairs of link, without those whose publish has a finding in a callee.
// The conditions of compiled code are not compared, so a caller's own write may never happen with that publish.
func (j *judge) lowestMeets() []link.Meet {
	faulty := map[*link.Site]bool{}
	for _, m := range j.Meets() {
		faulty[m.Publish.Site] = j.committedRow(m.Write, m.Publish) == nil
	}
	return slices.DeleteFunc(slices.Clone(j.Meets()), func(m link.Meet) bool {
		for inner := m.Publish.Next; inner != nil; inner = inner.Next {
			isCallee := inner.Site != m.Publish.Site
			if isCallee && inner.Told && faulty[inner.Site] {
				return true
			}
		}
		return false
	})
}

func (j *judge) judgePair(write, publish *link.Effect) {
	at, r := publish.Site, j.routine(publish.Site.In)
	if j.judged[at.Pos] {
		return
	}
	j.judged[at.Pos] = true
	if row := j.committedRow(write, publish); row != nil {
		reason := fmt.Sprintf("%s publishes (%s) after the commit of an outbox row (%s), from which a relay delivers the event", display(r), publish.Sink, row.Sink)
		j.answer(link.PublishQuestion, at, true, reason, "")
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

// isInTransaction reports whether a publish always happens while the transaction of a write is open.
func (j *judge) isInTransaction(write, publish *link.Effect) bool {
	if j.anyCall(publish, (*flow.Call).Detaches) {
		return false
	}
	for state := range j.routine(publish.Site.In).Contexts {
		tx := j.transaction(write, state)
		if tx.State == flow.NoTx || tx != j.call(publish.Site).Within(flow.Tx{State: state}) {
			return false
		}
	}
	return true
}

// committedRow returns the outbox row that is committed with a write before a publish, or nil.
func (j *judge) committedRow(write, publish *link.Effect) *link.Effect {
	if j.isInTransaction(write, publish) {
		return nil
	}
	for _, row := range effectsOf(publish.Site.In, j.isRow) {
		together := row.Site == write.Site || link.Together(row, write)
		before := row.Site == publish.Site || precedes(row, publish) || j.call(publish.Site).IsAfterCommit()
		if together && before && j.alwaysShare(write, row) {
			return row
		}
	}
	return nil
}

// alwaysShare reports whether two effects of a function are in one transaction, whoever calls it.
func (j *judge) alwaysShare(a, b *link.Effect) bool {
	for state := range j.routine(a.Site.In).Contexts {
		if !j.share(a, b, state) {
			return false
		}
	}
	return true
}

// share reports whether two effects are in one transaction when their function runs in a state.
func (j *judge) share(a, b *link.Effect, state flow.TxState) bool {
	tx := flow.Tx{State: state}
	for a.Site == b.Site && a.Next != nil && b.Next != nil && a.Next.Site.In == b.Next.Site.In {
		tx = j.call(a.Site).Enter(tx, j.routine(a.Next.Site.In))
		a, b = a.Next, b.Next
	}
	first := j.transaction(a, tx.State)
	return first.State != flow.NoTx && first == j.transaction(b, tx.State)
}

// transaction returns the transaction of an effect when its function runs in a state.
// One that a callee begins is told from others by the function's own call.
func (j *judge) transaction(e *link.Effect, state flow.TxState) flow.Tx {
	site, tx := e.Site, flow.Tx{State: state}
	own := j.call(site).Within(tx)
	for ; e.Next != nil; e = e.Next {
		tx = j.call(e.Site).Enter(tx, j.routine(e.Next.Site.In))
	}
	if tx = j.call(e.Site).Within(tx); tx != own && tx.State != flow.NoTx {
		tx.Start = site
	}
	return tx
}

// anyCall reports whether a call on the way to an effect passes a test. The last call has no target.
func (j *judge) anyCall(e *link.Effect, passes func(c *flow.Call, target *flow.Routine) bool) bool {
	for ; e.Next != nil; e = e.Next {
		if passes(j.call(e.Site), j.routine(e.Next.Site.In)) {
			return true
		}
	}
	return passes(j.call(e.Site), nil)
}

// effectsOf returns the effects at the sites of a function that pass a test.
func effectsOf(f *link.Func, passes func(*link.Effect) bool) (found []*link.Effect) {
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if passes(e) {
				found = append(found, e)
			}
		}
	}
	return found
}

func isPublish(e *link.Effect) bool { return e.Kind == catalog.Publish }

func isInsert(e *link.Effect) bool {
	return e.IsWrite() && slices.Contains([]sqltext.Verb{sqltext.Insert, sqltext.Merge}, e.Verb)
}

func precedes(a, b *link.Effect) bool { return link.Together(a, b) && b.Site.Turn.Has(a.Site.Index) }
