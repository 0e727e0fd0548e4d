package transaction

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// A Pair is an outbox insert and a write beside it, in the lowest function that reaches both through different calls.
type Pair struct {
	Write, Row *link.Effect
	Verdict
	OnPool *link.Effect   // of an unsafe pair: Write or Row; nil if they are in two transactions
	Late   bool           // of an unsafe pair: the transaction of the row has ended
	Caller evctl.Position // of an unsafe pair: the call that gives no transaction, if other calls may

	callerMayFix bool // a caller's transaction could make the pair safe
	inCallersTx  bool // the pair is safe in a transaction that the caller passes
	guessed      bool // the pair is on the way through one of several callees
	separate     bool // the write happens while the transaction of the row is not open
}

// asUndecided makes a pair undecided. A pair that is undecided already keeps its reason.
func (p Pair) asUndecided(reason string) Pair {
	if p.State != Undecided {
		p.State, p.Reason = Undecided, reason
	}
	return p
}

// worst returns the worst of the pairs of one site. A fault with a certain write comes first.
// A fault that only some implementations of an interface have is undecided.
func worst(pairs []Pair) Pair {
	for _, isCertainWrite := range []bool{true, false} {
		for _, p := range pairs {
			if p.State == Unsafe && !p.guessed && p.Write.IsWrite() == isCertainWrite {
				return p
			}
		}
	}
	p := slices.MaxFunc(pairs, func(a, b Pair) int { return cmp.Compare(a.State, b.State) })
	allUnsafe := !slices.ContainsFunc(pairs, func(q Pair) bool { return q.State != Unsafe })
	if p.State == Unsafe && !allUnsafe {
		return p.asUndecided("the answer depends on the implementation of an interface")
	}
	return p
}

// limitToKnownWrite makes an unsafe pair undecided if its write only may change state.
func (p Pair) limitToKnownWrite() Pair {
	switch {
	case p.State != Unsafe || p.Write.IsWrite():
		return p
	case p.Write.MayWrite():
		return p.asUndecided(fmt.Sprintf("%s may write outside the transaction of the outbox insert: %s", p.Write.Sink, p.Write.Func))
	}
	p.Verdict = undecided(
		fmt.Sprintf("the outbox insert (%s) shares no transaction with the write of %s, which may be state or part of the outbox", p.Row.Sink, p.Write.Object()),
		"write both through the same transaction, or declare the other function with //evctl:outbox or //evctl:store (docs/reference/sinks.md)")
	return p
}

// limitToKnownOutbox makes an unsafe pair undecided if its row only looks like an outbox insert.
func (x *codeIndex) limitToKnownOutbox(p Pair) Pair {
	if isOutboxInsert(p.Row) {
		return p
	}
	sign := cmp.Or(x.lookalikes.Named(p.Row), x.lookalikes.Possible(p.Row))
	why := fmt.Sprintf("%s may be an outbox insert, because %s", p.Row.Sink, sign)
	if p.State == Safe {
		p.Reason = why + "; " + p.Reason
		return p
	}
	p.Verdict = undecided(
		fmt.Sprintf("%s; it is not known to share a transaction with the write of %s", why, p.Write.Object()),
		"write both through the same transaction, or declare the function with //evctl:outbox or //evctl:store (docs/reference/sinks.md)")
	return p
}
