package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// CheckThenAct is a look for a key that two requests may take at one time.
var CheckThenAct = evctl.Rule{
	ID:       "lint/check-then-act",
	Severity: evctl.Warning,
	Doc: `Code checks whether an idempotency key is in a table, and inserts the key in a separate statement.

Two concurrent requests with the same key both find nothing, and both proceed. This is common, because clients retry
while the first request is still running. A transaction around both statements does not help: neither request sees the
other's uncommitted insert.

Add a unique constraint on the key and use ` + "`INSERT … ON CONFLICT DO NOTHING`" + `. If no row is inserted, another request
came first. An earlier lookup can save work, but does not prevent the race.
For Go and PostgreSQL, the middleware of
[pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md) does this.

If the insert is in the same transaction as the work, or the key is a column of the new record itself, a unique constraint
makes the code correct. The code does not show whether that constraint exists, so such cases are reported with low
confidence. Code that looks the key up again when the insert fails expects the constraint, and is not reported.`,
}

func checkCheckThenAct(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		look, insert := looksThenInserts(f)
		if look == nil || looksAgain(insert) {
			continue
		}
		finding := f.About(CheckThenAct.At(look.Site.Pos, "%s looks up a key (%s) and inserts it in a separate statement (%s): two concurrent requests can both miss the key",
			f.Name, look.Sink, insert.Sink), look, insert)
		finding.Path = insert.Sink
		finding.Remedy = "add a unique constraint and insert with ON CONFLICT DO NOTHING; see evctl's pavedroad/idempotency (docs/library/idempotency.md)"
		sure := min(look.Confidence, insert.Confidence, link.Medium) // a constraint may stand behind it
		if insert.InTx || inTx(insert.Site) || isWork(insert) {
			sure = link.Low
		}
		report(finding, sure)
	}
}

// looksThenInserts returns a read of keys and an insert of one behind it. The
// insert may stand where the read failed: for many clients a row that is not
// there is an error.
func looksThenInserts(f *link.Func) (look, insert *link.Effect) {
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			switch {
			case look == nil && e.Kind == catalog.Read && ofKeys(e):
				look = e
			case look != nil && s.Index > look.Site.Index && e.IsWrite() && adds(e) && !e.Ignore && ofKeys(e) && ofOneTable(e, look):
				return look, e
			}
		}
	}
	return nil, nil
}

// isWork reports whether an insert creates a business record that has the key as a column.
func isWork(insert *link.Effect) bool {
	return namesTransaction(insert.Table) && !catalog.IsKeyName(insert.Table) && !isInbox(insert.Table)
}

// looksAgain reports whether the key is read when its insert has failed: the request that came second takes the result of the first.
func looksAgain(insert *link.Effect) bool {
	at := insert.Site
	return slices.ContainsFunc(at.In.Sites[at.Index+1:], func(s *link.Site) bool {
		return len(s.Arms) > len(at.Arms) && !s.Turn.Has(at.Index) &&
			slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Read && ofKeys(e) && ofOneTable(e, insert) })
	})
}

// ofOneTable reports whether the tables of two effects are not known to differ.
func ofOneTable(a, b *link.Effect) bool { return a.Table == b.Table || a.Table == "" || b.Table == "" }

// ofKeys reports whether an effect is about idempotency keys or handled
// messages, by its table, by its text, or by the name of what has it. A read that only returns the key does not look it up.
func ofKeys(e *link.Effect) bool {
	text := sqltext.Normalize(e.At().Roles[catalog.SQL].Text)
	if _, source, ok := strings.Cut(text, " from "); ok && e.Kind == catalog.Read {
		text = source
	}
	return catalog.IsKeyName(e.Table) || isInbox(e.Table) || catalog.IsKeyName(text) ||
		slices.ContainsFunc(append(e.Through(), e.Site.In), func(f *link.Func) bool {
			return catalog.IsKeyName(f.Name[strings.LastIndexByte(f.Name, '.')+1:])
		})
}
