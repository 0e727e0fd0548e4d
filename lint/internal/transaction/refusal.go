package transaction

import (
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A Refusal is a status that the middleware stores, sent after a write in its transaction.
type Refusal struct {
	Status   int            // 0 if it is not known
	Position evctl.Position // in the handler
	Write    *link.Effect
	Doubt    string // why it is undecided, if it is
}

// retryCell is set once the response has the header Retry-After.
const retryCell = "retry after"

// respond notes a call of a library that gives the handler's writer or request a status.
func (r *run) respond(c call) {
	if c.callee.text == note.LibraryPackage+"/idempotency.KeepWrites" {
		r.set(cell{r.world, wroteCell}, nothing())
		r.set(cell{r.world, lateCell}, nothing())
		r.set(cell{r.world, dropCell}, nothing())
		r.set(cell{r.world, keepCell}, text("true"))
	}
	all := slices.Concat(append(c.args, c.recv)...)
	if all.has(text("Retry-After")[0]) {
		r.set(cell{r.world, retryCell}, text("true"))
	}
	hasWrite := r.written() != r.unwritten || r.lateWrite() != nil
	if !hasWrite || !slices.ContainsFunc(all, func(t *thing) bool { return t.given }) {
		return
	}
	for _, t := range all {
		if status, _ := strconv.Atoi(t.text); t.kind == constant && isStored(status) && (status != 409 || r.cells[cell{r.world, retryCell}] == nil) {
			r.refuse(c, status)
		}
	}
	for _, index := range c.Names {
		if i, _ := strconv.Atoi(index); i < len(c.args) && !c.args[i].every(func(t *thing) bool { return t.kind == constant || t.kind == null }) {
			r.refuse(c, 0)
		}
	}
}

// refuse keeps the first refusal that is certain, or else the first.
func (r *run) refuse(c call, status int) {
	if late := r.lateWrite(); late != nil {
		r.set(cell{r.world, dropCell}, value{{kind: failure, text: strconv.Itoa(status), refusal: r.refusalAfter(late, c, status)}})
	}
	if r.written() == r.unwritten {
		return
	}
	next := r.refusalAfter(r.written(), c, status)
	if r.refusal == nil || r.refusal.Doubt != "" && next.Doubt == "" {
		r.refusal = next
	}
}

func (r *run) refusalAfter(write *use, c call, status int) *Refusal {
	next := &Refusal{Status: status, Position: r.inHandler(c), Write: write.effect}
	switch {
	case status == 0:
		next.Doubt = "the status is not known"
	case r.mayRetry:
		next.Doubt = "the loop may not go on after the write"
	case next.Write.MayWrite():
		next.Doubt = "the statement may only read"
	}
	return next
}

// inHandler returns the position of the handler's own call that leads to c.
func (r *run) inHandler(c call) evctl.Position {
	at := c.Pos
	for f := r.top.caller; f != nil; f = f.caller {
		if f.site != nil {
			at = f.site.Pos
		}
	}
	return at
}

// turns runs the body of a loop, and runs it again if it made the first write, which a later turn's refusal would commit.
// Only a loop over a collection, without a break or a continue, surely goes on after a write: another may be a retry.
func (r *run) turns(loop *wiring.Node) bool {
	before := r.written()
	if !r.block(loop.Kids) {
		return false
	}
	if before != r.unwritten || r.written() == before || loop.Op == wiring.Each && loop.Kids[1].Op == wiring.Loop { // the inner one has run twice
		return true
	}
	defer func(old bool) { r.mayRetry = old }(r.mayRetry)
	r.mayRetry = r.mayRetry || loop.Op == wiring.Loop || loop.Kids[0].Sort == wiring.Data
	return r.either(func() bool { return r.block(loop.Kids) }, func() bool { return true })
}

// isStored follows the table in docs/library/idempotency.md.
func isStored(status int) bool {
	return status/100 == 4 && !slices.Contains([]int{400, 401, 403, 404, 405, 408, 413, 415, 425, 429, 499}, status)
}

// written returns a write that the transaction of pavedroad may hold, or else unwritten.
func (r *run) written() *use {
	for _, t := range r.field(r.world, wroteCell) {
		if t.wrote != nil {
			return t.wrote
		}
	}
	return r.unwritten
}

// fail returns an error that remembers what was written. An error that wraps others stands for them.
func (r *run) fail(name string, causes value) (out value) {
	for _, t := range causes {
		if t.kind == failure {
			out = union(out, value{t})
		}
	}
	if out == nil || !out.all(failure) {
		return value{{kind: failure, text: name, wrote: r.written(), frame: r.top}}
	}
	return out
}

// A condition collects the errors and the results of writes that a branch tests.
type condition struct {
	tested     value
	testsPoint bool   // it reads the result of RecoveryPoint
	sentinel   string // the error that they are compared with
}

func (c *condition) note(n *wiring.Node, v value) {
	switch {
	case c == nil:
	case n.Op == wiring.Error:
		c.sentinel = v[0].text
	case slices.ContainsFunc(v, func(t *thing) bool { return t.wrote != nil }):
		c.tested = append(c.tested, v...)
	}
}

// failures returns what the condition tests, narrowed to its sentinel.
func (c *condition) failures() value {
	tested := slices.DeleteFunc(slices.Clone(c.tested), func(t *thing) bool { return t.wrote == nil || t.text != c.sentinel })
	if len(tested) == 0 || c.sentinel == "" {
		return c.tested
	}
	return tested
}

// afterFailure takes back the writes that did not happen where a condition holds, such as an
// insert that failed or an update of no row. The result restores them.
func (r *run) afterFailure(c *condition) func() {
	tested := c.failures()
	old := r.field(r.world, wroteCell)
	if len(tested) == 0 || slices.ContainsFunc(tested, func(t *thing) bool { return t.wrote != nil && t.wrote != r.unwritten }) {
		return func() {}
	}
	r.set(cell{r.world, wroteCell}, nothing())
	return func() { r.set(cell{r.world, wroteCell}, union(old, r.field(r.world, wroteCell))) }
}
