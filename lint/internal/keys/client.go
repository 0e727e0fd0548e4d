package keys

import (
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// RetryingClients holds the HTTP clients and requests that are set up to send a failed POST again.
type RetryingClients struct {
	walk   trace.Walk
	values []trace.Ref
}

// FindRetryingClients returns the retrying clients of a program, or nil if there are none.
func FindRetryingClients(p *link.Program) *RetryingClients {
	c := &RetryingClients{walk: trace.Walk{Tracer: trace.Of(p), Reach: trace.AllStores, Unbox: true}}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if s.Notes[note.Resends] == "" {
				continue
			}
			call, ok := c.walk.CallAt(s)
			if !ok {
				continue
			}
			receiver := trace.Value{Ref: call.In(0)}
			limit := trace.Value{Ref: call.Argument(0)}
			if field := s.Notes[note.Resends]; field != "true" {
				limit = receiver.Field(field)
			}
			if slices.ContainsFunc(c.walk.Origins(limit), allowsRetry) {
				// A setter returns its receiver, but the request of client.R() has settings of its own.
				isSetter := func(earlier trace.Ref) bool { return strings.HasPrefix(earlier.Def().Name(), "Set") }
				c.values = append(c.values, c.sources(nil, receiver, isSetter)...)
			}
		}
	}
	if c.values == nil {
		return nil
	}
	return c
}

func allowsRetry(limit trace.Value) bool {
	isOff := limit.Is(lineage.Const) && slices.Contains([]string{"0", "false"}, limit.Def().Text)
	return !isOff && !limit.Is(lineage.Zero)
}

// Sends reports whether one of the clients may send a request.
func (c *RetryingClients) Sends(send *link.Effect) bool {
	call, ok := c.walk.Sink(send)
	everyCall := func(trace.Ref) bool { return true }
	return ok && slices.ContainsFunc(c.sources(nil, trace.Value{Ref: call.In(0)}, everyCall), func(source trace.Ref) bool {
		return slices.ContainsFunc(c.values, func(client trace.Ref) bool { return sameInstance(source, client) })
	})
}

// sources appends the values that a client or a request is built from. The search passes the library calls that follow accepts.
func (c *RetryingClients) sources(found []trace.Ref, v trace.Value, follow func(call trace.Ref) bool) []trace.Ref {
	for _, origin := range c.walk.Origins(v) {
		n, call := origin.Def(), origin.Maker()
		isClient := n.Op == lineage.Result || origin.Is(lineage.Param) || origin.Is(lineage.Update) || origin.Is(lineage.Mix)
		if !isClient || slices.Contains(found, origin.Ref) {
			continue
		}
		found = append(found, origin.Ref)
		switch {
		case n.Op == lineage.Update: // client.Timeout = d
			found = c.sources(found, trace.Value{Ref: origin.In(0)}, follow)
			fallthrough
		case n.Is(lineage.Record):
			found = c.sources(found, origin.Field("Transport"), follow)
		case n.Op == lineage.Result && follow(call):
			inner := call.Argument(0) // resty.NewWithClient(inner)
			if isMethod := strings.Count(path.Base(call.Def().Key), ".") > 1; isMethod {
				inner = call.In(0)
			}
			found = c.sources(found, trace.Value{Ref: inner}, follow)
		}
	}
	return found
}

// sameInstance reports whether two values are one node, and do not come from different calls of a factory.
func sameInstance(a, b trace.Ref) bool {
	x, y := slices.Collect(a.Stack()), slices.Collect(b.Stack())
	known := min(len(x), len(y))
	return slices.EqualFunc(x[:known], y[:known], trace.Ref.SameNode)
}
