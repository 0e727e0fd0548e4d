// Package flow turns resolved Python code into the routines of package judge.
// It builds each function's control-flow graph, and classifies the calls by the catalogue in catalog.txt.
package flow

import (
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	config "github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// A Program is what the rules need to know of the code.
type Program struct {
	Routines []*judge.Routine
	Outboxes []string        // the tables whose classes are named for an outbox
	Payments []Payment       // the payments that show no idempotency key
	Called   map[string]bool // the sinks that the code calls, by their Match
	BadSinks []judge.Call    // the first call of each sink whose effect has no meaning in Python
}

// A reader holds what the graphs of a program share.
type reader struct {
	Program
	names     *resolve.Program
	catalog   catalog
	sinks     []config.Sink
	routines  map[*resolve.Scope]*judge.Routine
	inlined   map[*resolve.Scope]bool           // the lambdas that are part of another routine
	relations map[string]bool                   // the names of the managers of related rows
	runners   map[*resolve.Scope]bool           // the results of callsParameter
	commits   map[*judge.Call]bool              // the calls with the effect commit
	wrappers  map[*judge.Call]bool              // for each call of a wrapper, whether an attribute was assigned before it
	receivers map[*syntax.Node][]*judge.Routine // by the expression that creates their signal
	signals   map[*judge.Call]*syntax.Node      // the signal that each call sends
}

// Read returns the routines of a program. The sinks take precedence over the catalogue and over the code.
func Read(names *resolve.Program, sinks []config.Sink) *Program {
	r := &reader{
		Program: Program{Called: map[string]bool{}}, names: names, catalog: loadCatalog(), sinks: sinks,
		routines: map[*resolve.Scope]*judge.Routine{}, inlined: map[*resolve.Scope]bool{}, commits: map[*judge.Call]bool{},
		runners: map[*resolve.Scope]bool{}, receivers: map[*syntax.Node][]*judge.Routine{}, signals: map[*judge.Call]*syntax.Node{},
		relations: map[string]bool{}, wrappers: map[*judge.Call]bool{},
	}
	for _, s := range names.Scopes {
		r.addRelations(s)
		r.routines[s] = newRoutine(s)
		r.Routines = append(r.Routines, r.routines[s])
	}
	for _, s := range names.Scopes {
		if !r.inlined[s] {
			g := &graph{reader: r, routine: r.routines[s], scope: s, ends: []int{0}, jumps: map[syntax.Kind][]int{}, changed: map[string]bool{}}
			g.walk(s.Node.Body...)
			for _, decorator := range slices.Backward(s.Node.Decorators) {
				g.leaveWrapper(decorator, names.Callees(s.Parent, &syntax.Node{Kind: syntax.Call, Value: decorator}), 0)
			}
		}
	}
	for c, signal := range r.signals {
		c.Targets, c.Several = r.receivers[signal], len(r.receivers[signal]) > 1
	}
	r.dropExplainedCommits()
	return &r.Program
}

// newRoutine returns the routine of a scope, with an empty entry block.
func newRoutine(s *resolve.Scope) *judge.Routine {
	name := strings.ReplaceAll(s.Name, ".", "/")
	if s.Node.Is(syntax.Module) {
		name += "/<module>"
	}
	routine := &judge.Routine{
		Owner: path.Dir(name), Name: path.Base(name), Blocks: []judge.Block{{}},
		Pos: evctl.Position{File: s.File.Path, Line: s.Node.Line, Column: s.Node.Column},
	}
	if class := s.Class(); class != nil {
		routine.Class = class.Node.Text
	}
	return routine
}

func (r *reader) routinesOf(functions []*resolve.Scope) (routines []*judge.Routine) {
	for _, f := range functions {
		routines = append(routines, r.routines[f])
	}
	return routines
}
