package transaction

import (
	"cmp"
	"fmt"
	"path"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// A use is one execution of a database statement, or of a begin. Linking gives each function on the
// call stack its own link.Effect for that statement, at the call that leads to the statement.
type use struct {
	direct   *link.Effect            // the effect in the function that executes the statement
	effect   *link.Effect            // the effect in the outermost function
	effectIn map[*frame]*link.Effect // the effect in each function on the stack

	handle    valueSet // the transactions or connection pools on which the statement may run
	open      valueSet // the transactions that are surely open
	late      bool     // the handle is a transaction that has surely ended
	doubt     string   // why the statement may miss the commit of its transaction
	goroutine int      // 0 for the goroutine in which the run starts
	guessed   bool     // a call on the stack has several possible callees

	paired   bool  // the use is an outbox insert, and has been paired with a write
	safePair *Pair // the pair of an outbox insert, as long as that pair is safe

	guarded    bool // the write depends on a test of the recovery point, so a resumed request may skip it
	afterPoint bool // the write may follow a recovery point such as idempotency.Checkpoint, without a call of KeepWrites
}

// A place says where the statement of a use stands, as seen from the top frame.
type place int

const (
	inTopFunction   place = iota // the top function executes the statement
	inSkippedCallee              // the statement is in a callee whose body is not run
)

// record adds a use to the run. The caller sets u.effect and u.handle, and record adds the facts of the present path.
func (r *run) record(u *use, where place) {
	u.liftToStack(r.top, where)
	for _, tx := range r.begun {
		if r.isSurelyOpen(tx) && !u.open.contains(tx) {
			u.open = append(u.open, tx)
		}
	}
	u.late = u.handle.allOf(kindTx) && u.handle.every(r.isSurelyEnded)
	u.goroutine = r.goroutine
	r.noteDoubt(u)
	r.uses = append(r.uses, u)
	if isAnyWrite(u.effect) && u.isInLentTx() {
		r.request.recordWrite(u)
	}
}

// noteDoubt sets u.doubt if the statement may miss the commit of one of its transactions.
func (r *run) noteDoubt(u *use) {
	for _, tx := range u.handle {
		if tx.kind != kindTx {
			continue
		}
		switch {
		case goroutineOf(tx) != u.goroutine:
			u.doubt = "runs in a goroutine, which may outlast its transaction"
		case r.mayBeCommitted(tx):
			u.doubt = "may follow the commit of its transaction"
		}
	}
}

// goroutineOf returns the goroutine that holds a transaction. A transaction that the run did not begin belongs to
// goroutine 0, in which the run starts.
func goroutineOf(tx *abstractValue) int {
	if tx.begin == nil {
		return 0
	}
	return tx.begin.goroutine
}

// isInLentTx reports whether a use surely runs in pavedroad's transaction.
func (u *use) isInLentTx() bool { return len(u.handle) > 0 && u.handle.every((*abstractValue).isLent) }

// A useGroups joins the uses that one call of a function has on one table. Such uses may be
// alternatives, such as a statement on the context's transaction and its fall-back to the pool.
type useGroups struct {
	frame  *frame
	joined map[groupKey]*use
}

type groupKey struct {
	site     *link.Site
	arg      int // the argument whose callback has the effect; -1 if the callee has the effect
	table    string
	kind     catalog.Effect
	isInsert bool
}

func groupKeyOf(e *link.Effect) groupKey {
	return groupKey{e.Site, e.Arg, e.Table, e.Kind, isOutboxInsert(e)}
}

// groupUses groups the uses as the function of a frame sees them.
func groupUses(uses []*use, f *frame) *useGroups {
	joined := map[groupKey]*use{}
	for _, u := range uses {
		if e := u.effectIn[f]; e != nil {
			key := groupKeyOf(e)
			group := cmp.Or(joined[key], u) // the first use starts its group
			joined[key] = u.joinedWith(group)
		}
	}
	return &useGroups{frame: f, joined: joined}
}

// withAlternatives returns a use with the handles and doubts of its whole group.
func (g *useGroups) withAlternatives(u *use) *use {
	return u.joinedWith(g.joined[groupKeyOf(u.effectIn[g.frame])])
}

// joinedWith returns a copy of a use that also has the handles and doubts of another.
func (u *use) joinedWith(other *use) *use {
	joined := *u
	joined.handle = join(u.handle, other.handle)
	joined.late = u.late && other.late
	joined.doubt = cmp.Or(u.doubt, other.doubt)
	joined.goroutine = max(u.goroutine, other.goroutine) // 0 only if both run in the first goroutine
	return &joined
}

// doubtful returns the verdict on a use that has a doubt.
func (u *use) doubtful(e *link.Effect) Verdict {
	return undecided(describeWrite(e)+" "+u.doubt, "write before the commit, in the goroutine that holds the transaction")
}

func describeWrite(e *link.Effect) string {
	return fmt.Sprintf("the write of %s (%s)", e.Object(), e.Sink)
}

func describeTx(tx *abstractValue) string {
	switch {
	case tx.lent:
		return "the transaction of pavedroad"
	case tx.begin != nil:
		at := tx.begin.direct.Site.Pos
		return fmt.Sprintf("the transaction that begins at %s:%d", path.Base(at.File), at.Line)
	}
	return "the transaction that the function is given"
}
