package flow

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// A call is a call in the source, with what is known of the callee.
type call struct {
	callee, receiver *syntax.Node // receiver is nil unless the callee is an attribute
	args             []*syntax.Node
	name             string           // the called name; an imported function has its original name
	paths            []string         // the library paths that the receiver may have
	class            *resolve.Scope   // the class that the library's callee was inherited by, or queries
	targets          []*resolve.Scope // the repository's functions that may run
	fullNames        []string         // the names that lint.sinks matches, the best first
}

func (g *graph) resolveCall(callee *syntax.Node, args []*syntax.Node) *call {
	c := &call{callee: callee, args: args, name: callee.Text, targets: g.names.Callees(g.scope, callee)}
	for _, v := range g.names.Values(g.scope, callee) {
		if dot := strings.LastIndexByte(v.Path, '.'); v.Kind == resolve.Library && dot > 0 {
			c.name, c.class = v.Path[dot+1:], cmp.Or(c.class, v.Scope)
			c.paths, c.fullNames = append(c.paths, v.Path[:dot]), append(c.fullNames, dottedName(v.Path))
		}
	}
	for _, target := range c.targets {
		c.fullNames = append(c.fullNames, target.Name)
	}
	if callee.Is(syntax.Attribute) {
		c.receiver = callee.Value
	}
	if c.receiver.Is(syntax.Attribute) && g.relations[c.receiver.Text] && g.scopesOf(c.receiver.Value, resolve.Instance) == nil && g.mayBeOwnObject(c) {
		c.paths = append(c.paths, "django.db.models.ManyToManyField()")
	}
	if c.fullNames == nil && g.isWorkflow(g.origin(callee).Node) {
		c.name, c.paths, c.fullNames = "chain()", []string{"celery"}, []string{"celery.chain"}
	}
	if c.fullNames == nil {
		c.fullNames = []string{dottedName(sourceText(callee))}
	}
	if task := g.scopesOf(c.receiver, resolve.Function); task != nil {
		c.paths, c.fullNames = []string{"def"}, []string{task[0].Name + "." + c.name}
	}
	c.targets = slices.DeleteFunc(slices.Clone(c.targets), isAbstract)
	return c
}

// isWorkflow reports whether an expression combines Celery's tasks without naming the library, as a.s() | b.s() does.
func (g *graph) isWorkflow(n *syntax.Node) bool {
	isSignature := func(part *syntax.Node) bool {
		return part.Is(syntax.Call) && g.catalog.customs["signature"](part.Value.Text)
	}
	return n.Is(syntax.Operator) && n.Text == "|" && contains(n, isSignature) || n.Is(syntax.Call) && n.Value.Text == "chunks"
}

// call adds the blocks of a call.
func (g *graph) call(callee *syntax.Node, args []*syntax.Node) {
	c := g.resolveCall(callee, args)
	e := g.classify(c)
	parts := strings.Split(c.fullNames[0], ".")
	site := &judge.Call{Pos: g.position(callee), Match: c.fullNames[0], Label: strings.Join(parts[max(0, len(parts)-2):], ".")}
	switch e {
	case unknown:
		g.invoke(callee, c.targets)
		if slices.ContainsFunc(c.targets, g.callsParameter) {
			g.callbacks(args)
		}
	case none:
	case exit:
		g.ends = nil
	case run, onCommit:
		first := len(g.routine.Blocks)
		g.callbacks(args)
		g.mark(first, func(c *judge.Call) { c.AfterCommit = c.AfterCommit || e == onCommit })
	case connect:
		for _, arg := range args {
			g.connect(c, g.scopesOf(arg, resolve.Function)...)
		}
	case signal:
		g.signals[site] = g.origin(c.receiver).Node
		g.block(site)
	case pay:
		g.payment(c, site)
	case job:
		site.Kind, site.Job, site.Targets = judge.Publish, true, g.routinesOf(g.scopesOf(c.receiver, resolve.Function))
		g.block(site)
	case broadcast:
		site.Kind, site.Transient = judge.MayPublish, true
		g.block(site)
	case publish, mayPublish, mayWrite, outbox:
		site.Kind = map[effect]judge.Kind{publish: judge.Publish, mayPublish: judge.MayPublish, mayWrite: judge.MayWrite, outbox: judge.Outbox}[e]
		g.block(site)
	default:
		g.store(c, e, site)
	}
}

// classify returns the effect of a call. With the result unknown, the call runs its targets, to which classify may add.
func (g *graph) classify(c *call) effect {
	if e := g.declaredEffect(c); e != unknown {
		return e
	}
	if len(c.targets) > 0 && (c.paths == nil || c.class != nil) {
		return g.wrappedEffect(c)
	}
	e, delegates := g.catalog.lookup(c)
	if e == publish || e == job { // a broker's client counts even if a fake of the repository may replace the client
		if i := slices.IndexFunc(c.fullNames, func(name string) bool { return strings.Contains(name, "Producer") }); i > 0 {
			c.fullNames = c.fullNames[i:] // a wrapper may keep a consumer or a producer in one field
		}
		return e
	}
	for _, name := range delegates {
		if c.class == nil {
			break
		}
		for _, method := range g.names.Attribute(resolve.Value{Kind: resolve.Instance, Scope: c.class}, name) {
			if method.Kind == resolve.Function {
				c.targets = append(c.targets, method.Scope)
			}
		}
	}
	isOpen := e == unknown || e == mayPublish || e == mayWrite
	if isOpen && len(c.targets) == 0 && c.receiver != nil && g.mayBeOwnObject(c) {
		c.targets = g.namesakes(c)
	}
	if len(c.targets) > 0 {
		return unknown
	}
	if g.catalog.customs["bus"](g.routine.Class) && g.catalog.customs["handler"](sourceText(c.callee)) {
		c.fullNames = []string{g.scope.Name} // the handlers are registered at run time, so a sink must name the bus
		return mayPublish
	}
	if e == mayWrite && g.catalog.customs["statement-runner"](c.name) {
		if verb, _, _ := g.statement(c); verb == sqltext.Select {
			return none
		}
	}
	return e
}

// declaredEffect returns the effect that lint.sinks gives a call. A sink may omit the first parts of a name, such as a source root.
func (g *graph) declaredEffect(c *call) effect {
	names := slices.Clip(c.fullNames)
	for _, target := range c.targets { // the sink of a method covers the overrides
		if len(g.sinks) > 0 && target.Parent.Node.Is(syntax.Class) {
			for _, base := range g.names.Ancestors(target.Parent) {
				if base.Kind == resolve.Class {
					names = append(names, base.Scope.Name+"."+c.name)
				}
			}
		}
	}
	for _, sink := range g.sinks {
		if slices.ContainsFunc(names, func(name string) bool { return strings.HasSuffix("."+name, "."+sink.Match) }) {
			e := map[string]effect{
				"": publish, "publish": publish, "write": "merge", "read": read, "query": execute, "outbox": outbox, "run": run, "run-tx": run,
			}[sink.Effect]
			if e == unknown && !g.Called[sink.Match] {
				g.BadSinks = append(g.BadSinks, judge.Call{Pos: g.position(c.callee), Match: sink.Match})
			}
			g.Called[sink.Match] = true
			return e
		}
	}
	return unknown
}

// mayBeOwnObject reports whether the receiver of a call may come from the repository, and not from a library's client.
func (g *graph) mayBeOwnObject(c *call) bool {
	return c.paths == nil || c.class != nil || slices.ContainsFunc(c.paths, g.catalog.customs["framework"])
}

// maxNamesakes bounds the methods that a call is taken to run because of their name alone.
const maxNamesakes = 3

// namesakes returns the methods that a call on an object of unknown type probably runs: those of the classes
// that the object is named after, as order_repo is after SqlOrderRepository, or else those of a rare, compound name.
func (g *graph) namesakes(c *call) []*resolve.Scope {
	methods := slices.DeleteFunc(slices.Clone(g.names.MethodsNamed(g.scope, c.name)), isAbstract)
	object := strings.TrimSuffix(strings.Trim(c.receiver.Text, "_"), "s")
	alike := slices.DeleteFunc(slices.Clone(methods), func(method *resolve.Scope) bool {
		return len(object) < 3 || method == g.scope || !strings.Contains("_"+snakeCase(method.Parent.Node.Text), "_"+object)
	})
	isOwnObject := g.scopesOf(c.receiver, resolve.Instance, resolve.Class) != nil
	switch {
	case len(alike) > 0:
		return alike
	case !isOwnObject && len(methods) <= maxNamesakes && strings.Contains(strings.Trim(c.name, "_"), "_"):
		return methods
	}
	return nil
}

// invoke adds a call of one of the targets.
func (g *graph) invoke(at *syntax.Node, targets []*resolve.Scope) {
	if routines := g.routinesOf(targets); routines != nil {
		g.mayChange = true
		g.block(&judge.Call{Kind: judge.Invoke, Pos: g.position(at), Label: routines[0].Display(), Targets: routines, Several: len(routines) > 1})
	}
}

// isAbstract reports whether a function has no code apart from "..." or a raise.
func isAbstract(f *resolve.Scope) bool {
	return !slices.ContainsFunc(f.Node.Body, func(n *syntax.Node) bool { return !n.Is(syntax.Constant) && !n.Is(syntax.Raise) })
}
