package transaction

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/link"
)

// Cells of the run's world.
const (
	pointCell = "past a recovery point"
	keepCell  = "keeps writes"
	lateCell  = "write after the recovery point"
	dropCell  = "refusal that drops it"
	guardCell = "depends on the recovery point"
)

// A Repeat is a write that a resumed attempt makes again before a Checkpoint.
type Repeat struct {
	Position evctl.Position // in the handler
	Write    *link.Effect
}

// resumption is what a run knows of a handler's use of RecoveryPoint.
type resumption struct {
	point  *thing // stands for the point's name
	lost   bool   // the state is decoded, or the name is used in a way that is not followed
	repeat *Repeat
}

// mayHold reports whether a cell of the world is true on some path.
func (r *run) mayHold(name string) bool { return r.cells[cell{r.world, name}].has(text("true")[0]) }

// readPoint returns the results of a call of RecoveryPoint, or nil for another call.
func (r *run) readPoint(c call) []value {
	if c.site == nil || paved.Note(c.site, note.Role) != note.RolePoint || len(c.args) != 2 {
		return nil
	}
	r.resumption.point = &thing{text: "recovery point"}
	r.resumption.lost = r.resumption.lost || !c.args[1].all(null)
	return []value{{r.resumption.point}, anything()}
}

// usePoint notes the use of a value that may be the point's name. Only a condition is followed.
func (r *run) usePoint(v value) {
	switch point := r.resumption.point; {
	case point == nil || !v.has(point):
	case r.top.condition != nil:
		r.top.condition.testsPoint = true
	default:
		r.resumption.lost = true
	}
}

// guardedByPoint runs the arms of a branch that tests the recovery point. What follows the branch
// depends on the point only if an arm does not get there.
func (r *run) guardedByPoint(arms []func() bool) bool {
	before, arriving := r.field(r.world, guardCell), 0
	r.set(cell{r.world, guardCell}, text("true"))
	for i, arm := range arms {
		arms[i] = func() bool {
			arrives := arm()
			if arrives {
				arriving++
			}
			return arrives
		}
	}
	uses := len(r.uses)
	goesOn := r.either(arms...)
	if arriving == len(arms) && len(r.uses) > uses { // arms without a write may set a flag instead
		r.set(cell{r.world, guardCell}, before)
	}
	return goesOn
}

// noteLentWrite places a write in the transaction of pavedroad among the recovery points.
func (r *run) noteLentWrite(u *use) {
	u.guarded = r.resumption.lost || r.mayHold(guardCell)
	u.afterPoint = r.mayHold(pointCell) && !r.mayHold(keepCell)
	if u.afterPoint && r.lateWrite() == nil {
		r.set(cell{r.world, lateCell}, value{{kind: failure, wrote: u}})
	}
}

// lateWrite returns an uncommitted write that follows a recovery point, or nil.
func (r *run) lateWrite() *use {
	for _, t := range r.cells[cell{r.world, lateCell}] {
		if t.wrote != nil {
			return t.wrote
		}
	}
	return nil
}

// checkRepeat notes an uncommitted write that every attempt makes before a recovery point.
func (r *run) checkRepeat(c call) {
	u := r.written()
	if u != r.unwritten && !u.guarded && !u.effect.MayWrite() && r.resumption.repeat == nil {
		r.resumption.repeat = &Repeat{r.inHandler(c), u.effect}
	}
}

// recoveryPoint runs a Checkpoint, Step or Call. Each commits the transaction of pavedroad, which then gives a new one.
func (r *run) recoveryPoint(c call) {
	r.checkRepeat(c)
	if c.site.Site.Has(catalog.RunTx) {
		r.callbacks(c, r.lend())
	}
	r.commit(r.field(r.world, lentCell))
	r.set(cell{r.world, lentCell}, r.make(thing{kind: tx, lent: true}))
	r.set(cell{r.world, wroteCell}, nothing())
	r.set(cell{r.world, lateCell}, nothing())
	r.set(cell{r.world, pointCell}, text("true"))
}

// lateAfterFailure is afterFailure for the write after a recovery point. A callee leaves the state
// of its success, so where one of its errors is tested, the error tells what was written.
func (r *run) lateAfterFailure(tested value) (restore func()) {
	if !r.mayHold(pointCell) {
		return func() {}
	}
	old, late := r.field(r.world, lateCell), r.lateWrite()
	carriesWrite := func(t *thing) bool { return t.wrote != nil && t.wrote.afterPoint && t.wrote.seen[t.madeIn()] != nil }
	excludesWrite := func(t *thing) bool { return late != nil && r.excludes(t, late) }
	if i := slices.IndexFunc(tested, carriesWrite); i >= 0 {
		r.set(cell{r.world, lateCell}, value{tested[i]})
	} else if slices.ContainsFunc(tested, excludesWrite) {
		r.set(cell{r.world, lateCell}, nothing())
	}
	return func() { r.set(cell{r.world, lateCell}, union(old, r.field(r.world, lateCell))) }
}

// excludes reports whether a failure means that a write has not happened.
func (r *run) excludes(failed *thing, write *use) bool {
	if failed.kind == derived { // the result of the first write
		return failed.wrote == r.unwritten
	}
	return write.seen[failed.madeIn()] != nil
}

// madeIn returns the outermost finished call in which an error was made, or nil.
func (t *thing) madeIn() (outermost *frame) {
	for f := t.frame; f != nil && f.finished; f = f.caller {
		outermost = f
	}
	return outermost
}

// droppingRefusal returns a refusal after which a late write rolls back, or nil. A certain one comes first.
func (r *run) droppingRefusal() (found *Refusal) {
	for _, t := range r.cells[cell{r.world, dropCell}] {
		if t.refusal != nil && (found == nil || found.Doubt != "") {
			found = t.refusal
		}
	}
	return found
}
