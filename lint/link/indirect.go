package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// indirectCalls holds the functions that a site causes to run, besides its targets.
type indirectCalls struct {
	workers []worker // receive the value that the site sends on a channel
	tasks   []*Func  // are queued by the site, and run later
	wrapped []*Func  // may be the next handler, which the site calls in a middleware
}

// A worker is a function with a site that receives from a channel.
type worker struct {
	*Func
	receive int // the index of that site
}

func resolveIndirect(g *callGraph, s *Site) indirectCalls {
	return indirectCalls{workers: workersOf(g, s), tasks: tasksOf(g, s), wrapped: wrappedHandlersOf(g, s)}
}

// workersOf returns the receivers of the channel on which a site sends.
func workersOf(g *callGraph, s *Site) []worker {
	var workers []worker
	for _, slot := range g.slots.channelSources(s.Notes[note.Sends]) {
		for _, r := range g.slots.receivers[slot] {
			w := worker{Func: g.node(r.funcKey, nil), receive: r.site}
			if w.Func != nil && !slices.Contains(workers, w) {
				workers = append(workers, w)
			}
		}
	}
	return workers
}

// tasksOf returns the functions that a site sends on a channel, or passes to a callee that queues them:
//
//	jobs <- func() { … }
//	tx.AfterCommit(func() { … })
func tasksOf(g *callGraph, s *Site) []*Func {
	tasks := sentFuncs(g, s)
	for i, arg := range s.Args {
		mayBeFunc := arg.Kind == effects.FuncRef || arg.Kind == effects.Result
		if !mayBeFunc || !g.slots.taskParams[valueflow.Param(s.calleeKey(), i)] {
			continue
		}
		for _, f := range g.funcsOf(arg, s.In) {
			if g.decls.isTask(f.Key) {
				tasks = append(tasks, f)
			}
		}
	}
	return tasks
}

// sentFuncs returns the functions that a site sends on a channel.
func sentFuncs(g *callGraph, s *Site) []*Func {
	if !s.Has(catalog.HandOff) {
		return nil
	}
	sent := s.Roles[catalog.Value]
	if sent.Kind == effects.FuncRef {
		return g.funcsOf(sent, s.In)
	}
	if call := s.In.definingCall(sent); call != nil {
		return g.funcsReturnedBy(call)
	}
	return nil
}

// isTask reports whether a queued function is a task: a closure that works for one request. A closure that
// start-up code creates, as in main or NewServer, is no task, because it serves all requests.
func (d *declarations) isTask(key string) bool {
	f := d.funcs[key]
	isClosure := f != nil && f.Outer != ""
	if !isClosure {
		return false
	}
	name := strings.ToLower(unqualified(f.Name))
	startUp := []string{"main", "init", "new", "setup", "wire"}
	return !slices.ContainsFunc(startUp, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// wrappedHandlersOf returns the handlers that a site calls in a middleware:
//
//	func audit(next Handler) Handler { return func(r Request) { next(r) } }
func wrappedHandlersOf(g *callGraph, s *Site) []*Func {
	next := s.Called
	isCapturedParam := next.Kind == effects.Param && isCaptured(next)
	if !isCapturedParam {
		return nil
	}
	middleware := next.Of // the key of the function that has the parameter: audit above
	returned := g.decls.flowsInto[valueflow.Result(middleware)]
	isThisClosure := func(flow effects.Flow) bool { return flow.Func == s.In.Key }
	if !slices.ContainsFunc(returned, isThisClosure) {
		return nil
	}
	return g.funcsStoredIn(valueflow.Param(middleware, next.Index), s.In)
}

// funcs returns all functions that run indirectly.
func (c indirectCalls) funcs() []*Func {
	funcs := slices.Concat(c.tasks, c.wrapped)
	for _, w := range c.workers {
		funcs = append(funcs, w.Func)
	}
	return funcs
}

// Wraps reports whether the function is a middleware to which the program itself passes handlers.
func (f *Func) Wraps() bool {
	return slices.ContainsFunc(f.Sites, func(s *Site) bool { return len(s.indirect.wrapped) > 0 })
}
