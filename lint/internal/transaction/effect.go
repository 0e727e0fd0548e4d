// This file classifies the effects and call sites that linking has found. A "row" is the effect that inserts an
// event into an outbox table. "State" is the application's data in any other table.

package transaction

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// hasKind reports whether one of the effects is of one of the kinds.
func hasKind(list []*link.Effect, kinds ...catalog.Effect) bool {
	return slices.ContainsFunc(list, func(e *link.Effect) bool { return slices.Contains(kinds, e.Kind) })
}

// changesState reports whether an effect writes state, or may do so.
func changesState(e *link.Effect) bool { return e.IsWrite() || e.MayWrite() }

// isAnyWrite reports whether an effect is a certain write, a possible write, or a statement on an outbox.
func isAnyWrite(e *link.Effect) bool { return changesState(e) || e.Kind == catalog.Outbox }

// isOutboxInsert reports whether an effect adds a row to a known outbox.
func isOutboxInsert(e *link.Effect) bool {
	if e.Kind != catalog.Outbox {
		return false
	}
	if e.Verb != sqltext.Unknown {
		return e.Verb == sqltext.Insert
	}
	// The SQL is not known, so the name of the called function decides.
	return !strings.Contains(e.Sink, "Update") && !strings.Contains(e.Sink, "Delete")
}

// mayInsert reports whether an effect is an outbox insert or a lookalike, which is a write that may be one. A write
// that is named like an outbox insert always counts. A write with weaker evidence counts only if its function has no
// known outbox insert.
func (x *codeIndex) mayInsert(e *link.Effect) bool {
	if isOutboxInsert(e) || x.lookalikes.Named(e) != "" {
		return true
	}
	return x.lookalikes.Possible(e) != "" && !slices.ContainsFunc(e.Site.In.Effects, isOutboxInsert)
}

// mayBeState reports whether a write that looks like an outbox statement may change state instead. That is so if its
// table is only guessed to be an outbox, and the row goes to another table.
func mayBeState(write, row *link.Effect) bool {
	return write.GuessedOutbox() && write.Table != row.Table && isOutboxInsert(row)
}

// isRelevant reports whether a function leads to a write, to a step of a transaction, or to a call of a parameter.
func isRelevant(f *link.Func) bool {
	return slices.ContainsFunc(f.Effects, isAnyWrite) ||
		hasKind(f.Effects, catalog.Write, catalog.Query, catalog.Begin, catalog.Commit, catalog.RunTx, link.Call)
}

// directEffect returns the database effect that a call has itself, as tx.Exec(…) does, or nil. The effects that the
// call inherits from the body of a callee do not count.
func directEffect(s *link.Site) *link.Effect {
	for _, e := range s.Effects {
		if !isInherited(e) && usesDatabase(e) {
			return e
		}
	}
	return nil
}

// usesDatabase reports whether an effect is a read, a write or a step of a transaction.
func usesDatabase(e *link.Effect) bool {
	switch e.Kind {
	case catalog.Read, catalog.Begin, catalog.Commit, catalog.Rollback, catalog.RunTx, catalog.BindTx:
		return true
	}
	return isAnyWrite(e)
}

func callsLibrary(s *link.Site) bool {
	return slices.ContainsFunc(s.Targets, func(t link.Target) bool { return t.Library })
}

// isCallback reports whether a site's target is a function that the site passes as an argument.
func isCallback(t link.Target) bool { return t.Arg >= 0 }

// isOwnCallee reports whether a site's target is a function of the repository that the site itself calls.
func isOwnCallee(t link.Target) bool { return !isCallback(t) && !t.Library }

// mayBeAnnouncedBy reports whether the event of an outbox insert (row) may tell of a write, so that the two form a pair.
// A write to the outbox table itself is excluded: that is a relay, which marks or deletes sent rows.
func mayBeAnnouncedBy(write, row *link.Effect) bool {
	isState := changesState(write) || mayBeState(write, row)
	writesOutboxTable := write.Table != "" && write.Table == row.Table
	return isState && !writesOutboxTable && onOnePath(write, row)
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
	precedesInIteration := second.Turn.Has(first.Index)
	return precedesInIteration && !entersErrorBranch(first, second)
}

// entersErrorBranch reports whether the second site stands in an error branch that does not enclose the first site.
func entersErrorBranch(first, second *link.Site) bool {
	from, to := first.Arms, second.Arms // the error branches around each site, outermost first
	allEncloseFirst := len(to) <= len(from) && slices.Equal(to, from[:len(to)])
	return !allEncloseFirst
}

// isOnErrorPath reports whether a site stands in a branch such as if err != nil { … }.
func isOnErrorPath(s *link.Site) bool { return len(s.Arms) > 0 }

// isOnFinalErrorPath reports whether a site stands on an error path that does not return to the normal path.
func isOnFinalErrorPath(s *link.Site) bool {
	resumes := func(next *link.Site) bool { return !isOnErrorPath(next) && reaches(s, next) }
	return isOnErrorPath(s) && !slices.ContainsFunc(s.In.Sites, resumes)
}

// isInherited reports whether a site has an effect only because a callee or a callback has the effect.
func isInherited(e *link.Effect) bool { return e.Next != nil }

// takesSQLFromCaller reports whether the text of a statement is a parameter of its function.
func takesSQLFromCaller(e *link.Effect) bool { return e.SQL.Kind == effects.Param }

// hasCatalogEffect reports whether the summary of a call lists an effect, before linking adds those of callees.
func hasCatalogEffect(s *link.Site) bool { return len(s.Site.Effects) > 0 }

// catalogLists reports whether the summary of a call lists the given effect. The effects of callees do not count.
func catalogLists(s *link.Site, kind catalog.Effect) bool { return s.Site.Has(kind) }

// isGuessedFromSignature reports whether the effects of a call are only guessed from the callee's signature.
func isGuessedFromSignature(s *link.Site) bool { return s.Shape }

// isInterfaceCall reports whether a site calls a method of an interface.
func isInterfaceCall(s *link.Site) bool { return s.Iface != nil }
