// This file classifies the effects and call sites that linking has found.

package transaction

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// hasKind reports whether one of the effects is of one of the kinds.
func hasKind(list []*link.Effect, kinds ...catalog.Effect) bool {
	return slices.ContainsFunc(list, func(e *link.Effect) bool { return slices.Contains(kinds, e.Kind) })
}

// changesState reports whether an effect writes state, or may do so.
func changesState(e *link.Effect) bool { return e.IsWrite() || e.MayWrite() }

// isWrite reports whether an effect changes state or an outbox.
func isWrite(e *link.Effect) bool { return changesState(e) || e.Kind == catalog.Outbox }

// isOutboxInsert reports whether an effect adds a row to a known outbox.
func isOutboxInsert(e *link.Effect) bool {
	if e.Kind != catalog.Outbox {
		return false
	}
	if e.Verb != sqltext.Unknown {
		return e.Verb == sqltext.Insert
	}
	return !strings.Contains(e.Sink, "Update") && !strings.Contains(e.Sink, "Delete")
}

// mayInsert reports whether an effect is an outbox insert or a lookalike. A write whose table shows no sign
// of an outbox is no lookalike if its function also has a known outbox insert.
func (x *codeIndex) mayInsert(e *link.Effect) bool {
	if isOutboxInsert(e) || x.lookalikes.Named(e) != "" {
		return true
	}
	return x.lookalikes.Possible(e) != "" && !slices.ContainsFunc(e.Site.In.Effects, isOutboxInsert)
}

// mayBeState reports whether a write goes to another table than an outbox row,
// and that table is only guessed to be an outbox.
func mayBeState(write, row *link.Effect) bool {
	return write.GuessedOutbox() && write.Table != row.Table && isOutboxInsert(row)
}

// isRelevant reports whether a function leads to a write, to a step of a transaction, or to a call of a parameter.
func isRelevant(f *link.Func) bool {
	return slices.ContainsFunc(f.Effects, isWrite) ||
		hasKind(f.Effects, catalog.Write, catalog.Query, catalog.Begin, catalog.Commit, catalog.RunTx, link.Call)
}

// directEffect returns the effect that a site has on a database without a callee of the repository, or nil.
func directEffect(s *link.Site) *link.Effect {
	for _, e := range s.Effects {
		if e.Next == nil && usesDatabase(e) {
			return e
		}
	}
	return nil
}

func usesDatabase(e *link.Effect) bool {
	switch e.Kind {
	case catalog.Read, catalog.Begin, catalog.Commit, catalog.Rollback, catalog.RunTx, catalog.BindTx:
		return true
	}
	return isWrite(e)
}

func callsLibrary(s *link.Site) bool {
	return slices.ContainsFunc(s.Targets, func(t link.Target) bool { return t.Library })
}

// isCallback reports whether a site's target is a function that the site passes as an argument.
func isCallback(t link.Target) bool { return t.Arg >= 0 }

// isOwnCallee reports whether a site's target is a function of the repository that the site itself calls.
func isOwnCallee(t link.Target) bool { return !isCallback(t) && !t.Library }

// belongsToRow reports whether an outbox insert (row) may announce a write, so that the two form a pair.
// A write to the outbox table itself is excluded: that is a relay, which marks or deletes sent rows.
func belongsToRow(write, row *link.Effect) bool {
	isState := changesState(write) || mayBeState(write, row)
	isInOutbox := write.Table != "" && write.Table == row.Table
	return isState && !isInOutbox && onOnePath(write, row)
}

// onOnePath reports whether two effects of a function may both happen on one successful path.
func onOnePath(a, b *link.Effect) bool {
	if a.Site == b.Site {
		return link.Together(a, b)
	}
	return reaches(a.Site, b.Site) || reaches(b.Site, a.Site)
}

// reaches reports whether a path leads from one site to another, in one iteration and without a further error.
// The first site may stand on an error path, as the insert of a find-or-create does.
func reaches(first, second *link.Site) bool {
	// Turn holds the predecessors in the same iteration, and Arms the error branches around a site.
	if !second.Turn.Has(first.Index) || len(second.Arms) > len(first.Arms) {
		return false
	}
	return slices.Equal(second.Arms, first.Arms[:len(second.Arms)])
}

// isOnFinalErrorPath reports whether a site stands on an error path that does not return to the normal path.
func isOnFinalErrorPath(s *link.Site) bool {
	resumes := func(next *link.Site) bool { return len(next.Arms) == 0 && reaches(s, next) }
	return len(s.Arms) > 0 && !slices.ContainsFunc(s.In.Sites, resumes)
}
