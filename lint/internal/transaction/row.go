package transaction

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

func inserts(e *link.Effect) bool {
	changes := strings.Contains(e.Sink, "Update") || strings.Contains(e.Sink, "Delete")
	return e.Kind == catalog.Outbox && (e.Verb == sqltext.Insert || e.Verb == sqltext.Unknown && !changes)
}

// mayInsert reports whether an effect is an outbox insert, or looks like one. Beside a known insert,
// a statement whose table shows no sign of an outbox is taken for the write.
func (x *index) mayInsert(e *link.Effect) bool {
	return inserts(e) || x.lookalikes.Named(e) != "" || x.lookalikes.Possible(e) != "" && !slices.ContainsFunc(e.Site.In.Effects, inserts)
}

// mayBeState reports whether a write goes to another table than a row, and that table is only guessed to be an outbox.
func mayBeState(write, row *link.Effect) bool {
	return write.GuessedOutbox() && write.Table != row.Table && inserts(row)
}

// ifOutbox limits the verdict on a row that only looks like that of an outbox: it is never unsafe.
func (x *index) ifOutbox(p Pair) Pair {
	if inserts(p.Row) {
		return p
	}
	why := fmt.Sprintf("%s may be an outbox insert, because %s", p.Row.Sink, cmp.Or(x.lookalikes.Named(p.Row), x.lookalikes.Possible(p.Row)))
	if p.State == Safe {
		p.Reason = why + "; " + p.Reason
		return p
	}
	p.Verdict = undecided(fmt.Sprintf("%s; it is not known to share a transaction with the write of %s", why, p.Write.Object()),
		"write both through the same transaction, or declare the function with //evctl:outbox or //evctl:store (docs/reference/sinks.md)")
	return p
}

// postponed returns the outbox inserts of a closure that a function stores beside its write, such as an after-commit hook.
func (x *index) postponed(f *link.Func) (pairs []Pair) {
	if f.Outer == "" || !slices.ContainsFunc(f.Effects, inserts) || slices.ContainsFunc(f.Effects, changesState) ||
		slices.ContainsFunc(f.Params, func(p effects.Parameter) bool { return p.Type != "context.Context" }) {
		return nil
	}
	around := slices.Clone(x.declaration(f).Effects)
	if outer := x.function(f.Outer, nil); outer != nil {
		around = append(around, outer.Effects...)
	}
	first := f.Effects[slices.IndexFunc(f.Effects, inserts)]
	write := slices.IndexFunc(around, func(e *link.Effect) bool { return changesState(e) || mayBeState(e, first) })
	if write < 0 || slices.ContainsFunc(around, func(e *link.Effect) bool { return inserts(e) && slices.Contains(e.Through(), f) }) {
		return nil
	}
	for _, row := range f.Effects {
		if inserts(row) {
			pairs = append(pairs, Pair{Write: around[write], Row: row, Verdict: undecided(
				fmt.Sprintf("the outbox insert (%s) is in a closure that may run after the write of %s has been committed", row.Sink, around[write].Object()),
				"insert the row in the transaction of the write, before its commit")})
		}
	}
	return pairs
}
