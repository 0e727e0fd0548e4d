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
	Status   int
	Position evctl.Position // in the handler
	Write    *link.Effect
}

// retryCell is set once the response has the header Retry-After.
const retryCell = "retry after"

// respond notes a call of a library that gives the handler's writer or request a status.
func (r *run) respond(c call) {
	if c.callee.text == note.LibraryPackage+"/idempotency.KeepWrites" {
		r.set(cell{r.world, wroteCell}, nothing())
	}
	all := slices.Concat(append(c.args, c.recv)...)
	for _, t := range all {
		if t.kind != constant {
			continue
		}
		if t.text == "Retry-After" {
			r.set(cell{r.world, retryCell}, text("true"))
		}
		status, _ := strconv.Atoi(t.text)
		if r.refusal != nil || !isStored(status) || r.written() == r.unwritten || status == 409 && r.cells[cell{r.world, retryCell}] != nil ||
			!slices.ContainsFunc(all, func(t *thing) bool { return t.given }) {
			continue
		}
		r.refusal = &Refusal{status, c.Pos, r.written().effect}
		for f := r.top.caller; f != nil; f = f.caller {
			if f.site != nil {
				r.refusal.Position = f.site.Pos
			}
		}
	}
}

// isStored follows the table in docs/guides/idempotency.md.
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
		return value{{kind: failure, text: name, wrote: r.written()}}
	}
	return out
}

// A condition collects the errors and the results of writes that a branch tests.
type condition struct {
	tested   value
	sentinel string // the error that they are compared with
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

// afterFailure takes back the writes that did not happen where a condition holds, such as an
// insert that failed or an update of no row. The result restores them.
func (r *run) afterFailure(c *condition) func() {
	tested := slices.DeleteFunc(slices.Clone(c.tested), func(t *thing) bool { return t.wrote == nil || t.text != c.sentinel })
	if len(tested) == 0 || c.sentinel == "" {
		tested = c.tested
	}
	old := r.field(r.world, wroteCell)
	if len(tested) == 0 || slices.ContainsFunc(tested, func(t *thing) bool { return t.wrote != nil && t.wrote != r.unwritten }) {
		return func() {}
	}
	r.set(cell{r.world, wroteCell}, nothing())
	return func() { r.set(cell{r.world, wroteCell}, union(old, r.field(r.world, wroteCell))) }
}
