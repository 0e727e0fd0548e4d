package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// unorderedRowLocks is a transaction that locks rows of one table in the order of its input.
var unorderedRowLocks = evctl.Rule{
	ID:       "lint/unordered-row-locks",
	Severity: evctl.Info,
	Doc: `A transaction locks several rows of one table, by UPDATE or SELECT FOR UPDATE, without sorting their keys.

A transfer from A to B and a concurrent one from B to A each lock their first row and wait for the other. The database
aborts one of them after its deadlock timeout.

Sort or compare the keys and lock the rows in ascending order. Alternatively, lock all rows first in one statement:
` + "`SELECT … WHERE id = ANY($1) ORDER BY id FOR UPDATE`" + `. An advisory lock that covers all rows, such as one for the tenant,
also prevents the deadlock.

The rule does not see that an earlier lock on a parent row orders the transactions, so it is opt-in: set
` + "`rules: {lint/unordered-row-locks: warning}`" + ` in ` + "`evctl.yaml`" + `. LCK-001 fails on the finding at any severity.`,
}

const (
	lockingClause = `\bfor\s+(?:no\s+key\s+)?update\b`
	keyCondition  = `\b(\w+)"?\s*=\s*(\$\d+|\?)`
	lockedTable   = `\b(?:from|update)\s+(?:only\s+)?(?:"?\w+"?\.)?"?(\w+)`
)

// A rowLock is a statement that locks rows, seen from a function that leads to it.
type rowLock struct {
	*link.Effect
	table  string // empty for an advisory lock
	covers bool   // it locks sorted rows or an advisory key, which orders later locks
	keys   []lockKey
}

// A lockKey is a column of a WHERE clause and the argument of the effect's site that it is compared with.
type lockKey struct {
	column string
	arg    int
}

func checkUnorderedRowLocks(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	x := provenance.New(p)
	for _, f := range p.Funcs {
		if !f.InTx && !slices.ContainsFunc(f.Sites, inTx) {
			continue
		}
		var held []rowLock
		for _, s := range f.Sites {
			for _, e := range s.Effects {
				lock, ok := rowLockOf(x, e)
				if !ok || !inTx(s) && !f.InTx || e.Arg >= 0 {
					continue
				}
				lock.covers = lock.covers || slices.ContainsFunc(lock.keys, func(k lockKey) bool { return x.Sorted(s, k.arg) })
				first := conflictingLock(x, held, lock)
				held = append(held, lock)
				if first == nil {
					continue
				}
				finding := f.About(unorderedRowLocks.At(s.Pos, "%s locks several rows of %s in one transaction (%s) without sorting their keys, which can deadlock", f.Name, lock.table, e.Sink), e)
				finding.Path = lock.table
				if first != e {
					finding.Related = append(finding.Related, evctl.Related{Position: first.Site.Pos, Message: "the first lock"})
				}
				finding.Remedy = "lock the rows in ascending order of their keys"
				report(finding, min(e.Confidence, link.Medium))
				held = append(held, rowLock{Effect: e, table: lock.table, covers: true}) // one finding for a table
			}
		}
	}
}

func rowLockOf(x *provenance.Index, e *link.Effect) (rowLock, bool) {
	if e.Kind != catalog.Read && !e.IsWrite() || e.Verb != sqltext.Select && e.Verb != sqltext.Update {
		return rowLock{}, false
	}
	var chain []*link.Effect // down to the site that has the text
	var statement provenance.Statement
	for inner, found := e, false; !found; inner = inner.Next {
		if inner == nil || inner.Site.In.Has(catalog.Begin) && inner != e {
			return rowLock{}, false
		}
		if _, ok := provenance.StatementOf(inner.Site, "advisory_"); ok {
			return rowLock{Effect: e, covers: true}, true
		}
		chain = append(chain, inner)
		statement, found = provenance.StatementOf(inner.Site, "update")
	}
	text := statement.Text
	table, where := x.Pattern(lockedTable).FindStringSubmatch(text), strings.Index(text, "where")
	if table == nil || e.Verb == sqltext.Select && !x.Pattern(lockingClause).MatchString(text) {
		return rowLock{}, false
	}
	lock := rowLock{Effect: e, table: table[1]}
	lock.covers = where < 0 || strings.Contains(text, "order by") || strings.Contains(text, "skip locked") || strings.Contains(text, "nowait")
	if lock.covers {
		return lock, true
	}
	for _, m := range x.Pattern(keyCondition).FindAllStringSubmatchIndex(text[where:], -1) {
		column := text[where+m[2] : where+m[3]]
		if arg := outerArgument(chain, statement.Argument(where+m[4])); arg >= 0 && isKeyColumn(column) {
			lock.keys = append(lock.keys, lockKey{column, arg})
		}
	}
	return lock, true
}

func isKeyColumn(name string) bool {
	return slices.ContainsFunc([]string{"id", "key", "sku", "number", "code", "name"}, func(suffix string) bool { return strings.HasSuffix(name, suffix) })
}

// outerArgument returns the argument of a chain's first site that supplies an argument of its last, or -1.
func outerArgument(chain []*link.Effect, arg int) int {
	for _, e := range slices.Backward(chain[1:]) {
		if arg >= len(e.Site.Args) {
			return -1
		}
		v := e.Site.Args[arg]
		if v.Kind == effects.Field && v.Base != nil && strings.HasSuffix(v.Text, ".ID") {
			v = *v.Base
		}
		if v.Kind != effects.Param || v.Of != "" {
			return -1
		}
		arg = v.Index
	}
	if arg >= len(chain[0].Site.Args) {
		return -1
	}
	return arg
}

// conflictingLock returns a held lock on another row of the table whose order with lock depends on the input.
// In a loop over input, that is the lock itself.
func conflictingLock(x *provenance.Index, held []rowLock, lock rowLock) *link.Effect {
	s := lock.Site
	held = slices.DeleteFunc(slices.Clone(held), func(h rowLock) bool { return !s.Turn.Has(h.Site.Index) || h.table != lock.table && h.table != "" })
	if lock.covers || slices.ContainsFunc(held, func(h rowLock) bool { return h.covers && !guardsOneRow(x, h, append(held, lock)) }) {
		return nil
	}
	beginsInLoop := slices.ContainsFunc(s.In.Sites, func(b *link.Site) bool { return b.InLoop && b.Site.Has(catalog.Begin) })
	for _, key := range lock.keys {
		id := x.Identity(s, key.arg)
		if id == "" {
			continue
		}
		if s.InLoop && !beginsInLoop && x.IsItem(s, key.arg) {
			return lock.Effect
		}
		var first *link.Effect
		for _, h := range held {
			i := slices.IndexFunc(h.keys, func(k lockKey) bool { return k.column == key.column })
			if i < 0 {
				continue
			}
			if other := x.Identity(h.Site, h.keys[i].arg); other == id {
				first = nil // the row is locked already
				break
			} else if other != "" && first == nil && x.FromInput(s, key.arg) && x.FromInput(h.Site, h.keys[i].arg) {
				first = h.Effect
			}
		}
		if first != nil {
			return first
		}
	}
	return nil
}

// guardsOneRow reports whether h is an advisory lock on the key of one of the rows, which does not order the others.
func guardsOneRow(x *provenance.Index, h rowLock, locks []rowLock) bool {
	for i := 0; h.table == "" && i < len(h.Site.Args); i++ {
		for _, lock := range locks {
			id := x.Identity(h.Site, i)
			if id != "" && !x.Sorted(h.Site, i) && slices.ContainsFunc(lock.keys, func(k lockKey) bool { return x.Identity(lock.Site, k.arg) == id }) {
				return true
			}
		}
	}
	return false
}
