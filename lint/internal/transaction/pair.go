package transaction

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// A Pair is a write and the outbox insert (Row) that announces it. The pair belongs
// to the innermost function that reaches the two through different calls.
type Pair struct {
	Write, Row *link.Effect
	Verdict
	OnPool *link.Effect   // in an unsafe pair, the one of Write and Row that runs on a connection pool; nil if neither does
	Late   bool           // in an unsafe pair, true if the row is inserted after its transaction has ended
	Caller evctl.Position // in an unsafe pair whose function has several callers, the call that passes no transaction

	callerMayFix bool // a caller's transaction could make the pair safe
	inCallersTx  bool // the pair is safe in a transaction that the caller passes
	guessed      bool // the path to the pair has a call with several possible callees
	separate     bool // the write happens while the transaction of the row is not open
}

// asUndecided makes a pair undecided. A pair that is undecided already keeps its reason.
func (p Pair) asUndecided(reason string) Pair {
	if p.State != Undecided {
		p.State, p.Reason = Undecided, reason
	}
	return p
}

// worst selects the pair to report among the pairs of one site. A pair is guessed if its path depends on the
// implementation of an interface. An unsafe pair that is not guessed comes first, preferably one whose write surely
// changes state. A guessed unsafe pair becomes undecided, unless all pairs are unsafe.
func worst(pairs []Pair) Pair {
	isSurelyUnsafe := func(p Pair) bool { return p.State == Unsafe && !p.guessed }
	isUnsafeWithCertainWrite := func(p Pair) bool { return isSurelyUnsafe(p) && p.Write.IsWrite() }
	if i := slices.IndexFunc(pairs, isUnsafeWithCertainWrite); i >= 0 {
		return pairs[i]
	}
	if i := slices.IndexFunc(pairs, isSurelyUnsafe); i >= 0 {
		return pairs[i]
	}
	// Every unsafe pair that is left is guessed.
	p := slices.MaxFunc(pairs, func(a, b Pair) int { return cmp.Compare(a.State, b.State) })
	someAreBetter := slices.ContainsFunc(pairs, func(q Pair) bool { return q.State != Unsafe })
	if p.State == Unsafe && someAreBetter {
		return p.asUndecided("the answer depends on the implementation of an interface")
	}
	return p
}

// limitToKnownWrite makes an unsafe pair undecided if its write is not certain to change state. A write is
// certain (IsWrite), or only possible (MayWrite), or goes to a table that is guessed to be an outbox.
func (p Pair) limitToKnownWrite() Pair {
	switch {
	case p.State != Unsafe || p.Write.IsWrite():
		return p
	case p.Write.MayWrite():
		return p.asUndecided(fmt.Sprintf("%s may write outside the transaction of the outbox insert: %s", p.Write.Sink, p.Write.Func))
	}
	// The write goes to a table that is only guessed to be an outbox.
	p.Verdict = undecided(
		fmt.Sprintf("the outbox insert (%s) shares no transaction with the write of %s, which may be state or part of the outbox", p.Row.Sink, p.Write.Object()),
		"write both through the same transaction, or declare the other function with //evctl:outbox or //evctl:store; see evctl explain lint/undecided")
	return p
}

// limitToKnownOutbox weakens the verdict of a pair whose row is not certain to be an outbox insert. A safe pair
// stays safe, and any other pair becomes undecided.
func (x *codeIndex) limitToKnownOutbox(p Pair) Pair {
	if isOutboxInsert(p.Row) {
		return p
	}
	evidence := cmp.Or(x.lookalikes.Named(p.Row), x.lookalikes.Possible(p.Row))
	why := fmt.Sprintf("%s may be an outbox insert, because %s", p.Row.Sink, evidence)
	if p.State == Safe {
		p.Reason = why + "; " + p.Reason
		return p
	}
	p.Verdict = undecided(
		fmt.Sprintf("%s; it is not known to share a transaction with the write of %s", why, p.Write.Object()),
		"write both through the same transaction, or declare the function with //evctl:outbox or //evctl:store; see evctl explain lint/undecided")
	return p
}
