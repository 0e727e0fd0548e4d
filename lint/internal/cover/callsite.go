package cover

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// This file evaluates the operands of a call, and recognises the calls that matter for routing and for the key.
// A function is external if the interpreter does not execute it. Wrap installs pavedroad's idempotency middleware.

// A call is a call expression with its evaluated operands.
type call struct {
	site     *link.Site // the facts that linking has about the call; empty, but not nil, if there are none
	callee   *wiring.Node
	direct   bool     // the callee is named, as in f() or x.M(), and is no function value
	fn       *value   // the called function; nil if a named callee is external
	receiver []*value // empty, or the receiver of a named method
	args     []argument
	result   wiring.Shape // the role of the first result in routing
}

// An argument is a value with the shape of its expression.
type argument struct {
	value *value
	shape wiring.Shape
}

func (a argument) servesRequests() bool { return a.shape == wiring.Handler || a.shape == wiring.Router }

// mayLeadToHandler reports whether a callee may reach a handler through an argument.
func (a argument) mayLeadToHandler() bool { return a.servesRequests() || a.value.isFunc() }

// valuesOf returns the values of arguments. The result is never nil, because nil means unknown arguments.
func valuesOf(args []argument) []*value {
	values := []*value{}
	for _, a := range args {
		values = append(values, a.value)
	}
	return values
}

// evalOperands evaluates the callee and the arguments of a call expression.
func (in *interpreter) evalOperands(f *frame, n *wiring.Node) *call {
	callee, args := n.Callee(), n.Args()
	c := &call{callee: callee, result: n.Shape}
	c.direct = c.callee.Op == wiring.Func || c.callee.Op == wiring.Method
	c.site = in.siteAt(n.Pos, c.direct)
	if c.direct {
		c.receiver = in.evalAll(f, callee.Kids) // the only child, if there is one, is the receiver
		c.fn = in.resolve(c.callee, c.receiver)
	} else {
		c.fn = in.eval(f, c.callee)
	}
	for i := range args {
		values := in.evalAll(f, args[i:i+1]) // one argument, which gives several values if it is a spread list
		for _, v := range values {
			c.args = append(c.args, argument{v, args[i].Shape})
		}
	}
	return c
}

// resolve returns the function that a Func or Method node names, or nil if the function is external.
func (in *interpreter) resolve(n *wiring.Node, receiver []*value) *value {
	switch {
	case n.Op == wiring.Method:
		return in.methodOf(receiver[0], n.Name, n.Shape)
	case note.IsWrap(n.Name):
		return &value{readsKey: true, shape: wiring.Wrapper}
	case in.code[n.Name] != nil:
		return &value{code: in.code[n.Name], receiver: receiver, shape: n.Shape}
	}
	return nil
}

// funcValue evaluates a function or a method that is used as a value.
func (in *interpreter) funcValue(n *wiring.Node, receiver []*value) *value {
	if fn := in.resolve(n, receiver); fn != nil {
		return fn
	}
	if isServeHTTP(n) { // h.ServeHTTP forwards each request to h
		return &value{wrapped: receiver}
	}
	in.escape(receiver...)
	return unknown()
}

// isServeHTTP reports whether a Func or Method node names a ServeHTTP method.
func isServeHTTP(n *wiring.Node) bool {
	return n.Name == "ServeHTTP" || strings.HasSuffix(n.Name, ").ServeHTTP")
}

// hasKnownCallee reports whether the interpreter can apply the called function.
func (c *call) hasKnownCallee() bool {
	if c.fn == nil {
		return false
	}
	return c.fn.isFunc() || c.fn.readsKey || len(c.fn.alternatives) > 0
}

// normalizesMissingKey recognises strings.TrimSpace(key) or strings.ToLower(key) for an empty key,
// which stays empty.
func (c *call) normalizesMissingKey() bool {
	name := c.callee.Name
	normalizes := strings.HasPrefix(name, "strings.Trim") || strings.HasPrefix(name, "strings.To")
	return c.direct && normalizes && c.args[0].value.constant() == missingKey
}

// setsKeyHeader recognises r.Header.Set("Idempotency-Key", x), which gives a request a key.
func (c *call) setsKeyHeader() bool {
	setsHeader := c.callee.Name == "(net/http.Header).Set" || c.callee.Name == "(net/http.Header).Add"
	return setsHeader && c.namesKeyHeader()
}

// namesKeyHeader reports whether the first argument is the name of the key's header.
func (c *call) namesKeyHeader() bool {
	return len(c.args) > 0 && c.args[0].value != nil && note.IsKeyHeader(c.args[0].value.text)
}

// registers reports whether a call adds a route, a group or middleware to a router.
func (c *call) registers() bool {
	return c.is(catalog.Route) || c.is(catalog.Group) || c.is(catalog.Middleware)
}

// makesKeyMiddleware reports whether a call constructs a library's middleware that reads the key.
// Unlike r.Header.Get(name), such a call has no argument with a role in the catalogue.
func (c *call) makesKeyMiddleware() bool { return c.is(catalog.ReadKey) && len(c.site.Roles) == 0 }

// is reports whether the catalogue gives the callee an effect.
func (c *call) is(effect catalog.Effect) bool { return c.site.Site.Has(effect) }

// callsServeHTTP recognises h.ServeHTTP(w, r).
func (c *call) callsServeHTTP() bool { return c.direct && isServeHTTP(c.callee) && len(c.receiver) > 0 }

// callsPavedroadWrap reports whether a call through an interface has pavedroad's Wrap as its only target.
func (c *call) callsPavedroadWrap() bool {
	throughInterface := c.site.Iface != nil
	if !throughInterface || len(c.site.Targets) != 1 {
		return false
	}
	return isLibraryWrap(c.site.Targets[0].Func)
}

// isLibraryWrap reports whether a function belongs to a library, and has the role of Wrap in the catalogue.
func isLibraryWrap(f *link.Func) bool {
	if !f.Library {
		return false
	}
	summary := f.Func
	stub := summary.Sites[0] // the summary of a library function has one site, with the catalogue's notes
	return stub.Notes[note.Role] == note.RoleWrap
}

// makesRouter recognises a call such as chi.NewRouter(), whose router has no routes or middleware yet.
func (c *call) makesRouter() bool {
	isLinked := c.site.In != nil // linking knows the call, so the call may return a router that the repository has filled
	mayReuseRouter := isLinked || len(c.receiver) > 0 || slices.ContainsFunc(c.args, argument.servesRequests)
	return c.result == wiring.Router && !mayReuseRouter
}
