package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// unorderedRowLocks reports a transaction that locks rows of one table in the order of its input.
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

func checkUnorderedRowLocks(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	values := provenance.New(p)
	for _, f := range p.Funcs {
		var taken []rowLock
		for _, lock := range locksInTransaction(values, f) {
			first := conflictingLock(values, taken, lock)
			taken = append(taken, lock)
			if first == nil {
				continue
			}
			report(unorderedLockFinding(first, lock), min(lock.Confidence, link.Medium))
			taken = append(taken, reportedMark(lock))
		}
	}
}

// reportedMark returns a stand-in lock that suppresses the findings after a reported lock, because one finding
// for a table is enough. The stand-in is ordered, and conflictingLock finds no conflict while it is held.
func reportedMark(reported rowLock) rowLock {
	return rowLock{Effect: reported.Effect, table: reported.table, ordered: true}
}

func unorderedLockFinding(first *link.Effect, lock rowLock) evctl.Finding {
	f := lock.Site.In
	finding := unorderedRowLocks.At(lock.Site.Pos, "%s locks several rows of %s in one transaction (%s) without sorting their keys, which can deadlock", f.Name, lock.table, lock.Sink)
	finding = f.About(finding, lock.Effect)
	finding.Path = lock.table
	if conflictsWithItself := first == lock.Effect; !conflictsWithItself {
		finding.Related = append(finding.Related, evctl.Related{Position: first.Site.Pos, Message: "the first lock"})
	}
	finding.Remedy = "lock the rows in ascending order of their keys"
	return finding
}

// locksInTransaction returns the locks that a function takes while a transaction is open, in order.
func locksInTransaction(values *provenance.Index, f *link.Func) (locks []rowLock) {
	for e := range effectsAt(f.Sites) {
		isOpen := f.InTx || inTx(e.Site) // the callers' transaction, or the function's own
		if !isOpen || isInCallback(e) {
			continue
		}
		lock, ok := rowLockOf(values, e)
		if !ok {
			continue
		}
		hasSortedKey := slices.ContainsFunc(lock.keys, func(k lockKey) bool { return values.Sorted(e.Site, k.arg) })
		lock.ordered = lock.ordered || hasSortedKey
		locks = append(locks, lock)
	}
	return locks
}

// conflictingLock returns an earlier lock on another row of the table, if the input decides the order of the two rows.
// In a loop over the input, a lock conflicts with itself.
//
//	tx.Exec("UPDATE accounts SET … WHERE id = $1", from)
//	tx.Exec("UPDATE accounts SET … WHERE id = $1", to)
func conflictingLock(values *provenance.Index, taken []rowLock, lock rowLock) *link.Effect {
	held := heldAt(taken, lock)
	// A held lock that is ordered prevents the deadlock, unless it is an advisory lock for only one of the rows.
	ordersRows := func(earlier rowLock) bool {
		return earlier.ordered && !guardsOneRow(values, earlier, append(held, lock))
	}
	if lock.ordered || slices.ContainsFunc(held, ordersRows) {
		return nil
	}
	s := lock.Site
	// If each iteration begins its own transaction, the locks of two iterations are not held together.
	beginsInLoop := slices.ContainsFunc(s.In.Sites, func(other *link.Site) bool { return other.InLoop && isCataloguedAs(other, catalog.Begin) })
	loopsInTransaction := s.InLoop && !beginsInLoop
	for _, key := range lock.keys {
		if isConstant := values.Identity(s, key.arg) == ""; isConstant {
			continue
		}
		if loopsInTransaction && values.IsItem(s, key.arg) {
			return lock.Effect
		}
		if first := lockOnOtherRow(values, held, s, key); first != nil {
			return first
		}
	}
	return nil
}

// heldAt returns the earlier locks that are still held at a lock, and are advisory or on its table.
// An unlock counts for all advisory locks before it, whatever their keys.
func heldAt(taken []rowLock, lock rowLock) (held []rowLock) {
	for _, earlier := range taken {
		if !followsInIteration(lock.Site, earlier.Site) {
			continue
		}
		switch {
		case earlier.unlocks:
			held = slices.DeleteFunc(held, rowLock.isAdvisory)
		case earlier.isAdvisory(), earlier.table == lock.table:
			held = append(held, earlier)
		}
	}
	return held
}

// lockOnOtherRow returns the first held lock with another value for a key's column, if both values come from the input.
// It returns nil if the key's own row is locked already.
func lockOnOtherRow(values *provenance.Index, held []rowLock, s *link.Site, key lockKey) (first *link.Effect) {
	row := values.Identity(s, key.arg) // a text that is equal for equal arguments, and "" for a constant
	for _, earlier := range held {
		i := slices.IndexFunc(earlier.keys, func(k lockKey) bool { return k.column == key.column })
		if i < 0 {
			continue
		}
		heldArg := earlier.keys[i].arg
		heldRow := values.Identity(earlier.Site, heldArg)
		if heldRow == row {
			return nil
		}
		isConstant := heldRow == ""
		if isConstant || first != nil {
			continue // a later entry may still hold the key's own row
		}
		if values.FromInput(s, key.arg) && values.FromInput(earlier.Site, heldArg) {
			first = earlier.Effect
		}
	}
	return first
}

// guardsOneRow reports whether an advisory lock uses the key of one of the locked rows, such as the sender's account.
// Such a lock does not prevent the deadlock: the opposite transfer takes the advisory lock of the other account.
func guardsOneRow(values *provenance.Index, earlier rowLock, locks []rowLock) bool {
	if !earlier.isAdvisory() {
		return false
	}
	for arg := range earlier.Site.Args {
		id := values.Identity(earlier.Site, arg)
		isConstant := id == ""
		if isConstant || values.Sorted(earlier.Site, arg) {
			continue
		}
		for _, lock := range locks {
			if slices.ContainsFunc(lock.keys, func(k lockKey) bool { return values.Identity(lock.Site, k.arg) == id }) {
				return true
			}
		}
	}
	return false
}
