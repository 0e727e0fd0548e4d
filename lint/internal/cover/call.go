package cover

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// function returns the value of a function, or of a method with its receiver.
func (m *machine) function(n *wiring.Node, recv []*object) *object {
	if fn := m.resolve(n, recv); fn != nil {
		return fn
	}
	if isServe(n) {
		return &object{wraps: recv}
	}
	m.escape(recv...)
	return &object{}
}

// resolve returns a function that is followed, or nil.
func (m *machine) resolve(n *wiring.Node, recv []*object) *object {
	switch code := m.code[n.Name]; {
	case n.Op == wiring.Method:
		return m.methodOf(recv[0], n.Name, n.Shape)
	case note.IsWrap(n.Name):
		return &object{guard: true, shape: wiring.Wrapper}
	case code != nil:
		return &object{code: code, recv: recv, shape: n.Shape}
	}
	return nil
}

func (m *machine) methodOf(v *object, name string, shape wiring.Shape) *object {
	for _, pointer := range []string{"(*", "("} {
		if v != nil && v.typ != "" {
			if code := m.code[pointer+v.typ+")."+name]; code != nil {
				return &object{code: code, recv: []*object{v}, shape: shape}
			}
		}
	}
	return nil
}

func isServe(n *wiring.Node) bool {
	return n.Name == "ServeHTTP" || strings.HasSuffix(n.Name, ").ServeHTTP")
}

func (m *machine) call(f *frame, n *wiring.Node) *object {
	callee := &n.Kids[0]
	static := callee.Op == wiring.Func || callee.Op == wiring.Method
	var fn *object
	var recv []*object
	if static {
		recv = m.evalAll(f, callee.Kids)
		fn = m.resolve(callee, recv)
	} else {
		fn = m.eval(f, callee)
	}
	args, site := m.arguments(f, n.Kids[1:]), m.site(n, static)
	v := &object{}
	switch m.results = nil; {
	case m.dead:
		return nil
	case static && keepsEmpty(callee, args):
		return args[0].value
	case m.probe != nil && setsKey(callee, args):
		m.probe.key = &object{}
	case site.Site.Has(catalog.Route) || site.Site.Has(catalog.Group) || site.Site.Has(catalog.Middleware):
		return m.register(site, recv, args)
	case site.Site.Has(catalog.ReadKey) && len(site.Roles) == 0: // a library's middleware; a function among its options may make it skip requests
		return &object{guard: behaviour(valuesOf(args)) == wiring.Other, shape: wiring.Handler}
	case site.Site.Has(catalog.ReadKey):
		if len(args) > 0 && args[0].value != nil && note.IsKeyHeader(args[0].value.text) {
			m.read = true
			return m.key()
		}
	case static && isServe(callee) && len(recv) > 0:
		m.pass(recv[0])
		return &object{}
	case callee.Shape == wiring.Handler && (!static || m.method != "" && fn == nil && callee.Op == wiring.Method):
		m.pass(fn)
		return &object{}
	case m.method != "" && static && callee.Shape != wiring.Handler && callee.Shape != wiring.Reader && n.Shape == wiring.Other &&
		!slices.ContainsFunc(args, argument.leadsOn) && (fn == nil || m.probe == nil && !slices.ContainsFunc(args, m.isMethod)):
		// Within a request, a call without the request, a handler or a closure leads to no handler.
		m.act(site)
	case fn != nil && (fn.code != nil || fn.guard || len(fn.either) > 0):
		return m.apply(fn, args, n.Shape)
	default:
		v = m.unknown(site, recv, args, n.Shape)
		m.act(site)
	}
	if m.results = nil; m.probe != nil && slices.ContainsFunc(slices.Concat(recv, valuesOf(args)), (*object).hasFields) {
		m.probe.shared = true
	}
	return v
}

// keepsEmpty reports whether a call trims an empty text or changes its case.
func keepsEmpty(callee *wiring.Node, args []argument) bool {
	return (strings.HasPrefix(callee.Name, "strings.Trim") || strings.HasPrefix(callee.Name, "strings.To")) && args[0].value.constant() == noKey
}

// setsKey reports whether a call may give the request a key.
func setsKey(callee *wiring.Node, args []argument) bool {
	return (callee.Name == "(net/http.Header).Set" || callee.Name == "(net/http.Header).Add") && args[0].value != nil && note.IsKeyHeader(args[0].value.text)
}

// isMethod reports whether an argument is the method of the request.
func (m *machine) isMethod(a argument) bool { return a.value.constant() == constant("="+m.method) }

// act notes a call that is not followed.
func (m *machine) act(site *link.Site) { m.acted = m.acted || !m.read && m.Changes(site) }

// An argument is a value with the shape of its expression.
type argument struct {
	value *object
	shape wiring.Shape
}

func (a argument) serves() bool { return a.shape == wiring.Handler || a.shape == wiring.Router }

// leadsOn reports whether a callee may reach a handler through an argument.
func (a argument) leadsOn() bool { return a.serves() || a.value != nil && a.value.code != nil }

func (m *machine) arguments(f *frame, nodes []wiring.Node) (args []argument) {
	for i, n := range nodes {
		for _, v := range m.evalAll(f, nodes[i:i+1]) {
			args = append(args, argument{v, n.Shape})
		}
	}
	return args
}

func valuesOf(args []argument) []*object {
	values := []*object{}
	for _, a := range args {
		values = append(values, a.value)
	}
	return values
}

// site returns the site of a call, or an empty one.
func (m *machine) site(n *wiring.Node, static bool) *link.Site {
	for _, s := range m.sites[n.Pos] {
		if static == (s.Called.Kind == effects.Unknown) {
			return s
		}
	}
	return &link.Site{Site: &effects.Site{}}
}

// apply calls a value.
func (m *machine) apply(fn *object, args []argument, result wiring.Shape) *object {
	switch {
	case fn == nil || m.steps > maxSteps:
		return nil
	case fn.guard:
		return &object{guard: true, wraps: valuesOf(args), shape: wiring.Handler}
	case len(fn.either) > 0:
		var results []*object
		m.steps++
		m.oneOf(len(fn.either), func(i int) { results = append(results, m.apply(fn.either[i], args, result)) })
		m.results = nil
		return join(results...)
	case fn.code != nil:
		return m.invoke(fn, valuesOf(args))
	}
	return m.foreign(args, result)
}

// unknown calls what the program may have at a site whose callee the run does not know.
func (m *machine) unknown(site *link.Site, recv []*object, args []argument, result wiring.Shape) *object {
	if m.isWrap(site) {
		return m.apply(&object{guard: true}, args, result)
	}
	targets := slices.DeleteFunc(slices.Clone(site.Targets), func(t link.Target) bool { return t.Arg >= 0 })
	if len(targets) > 0 && result != wiring.Handler {
		m.oneOf(len(targets), func(i int) {
			if t := targets[i]; m.code[t.Key] != nil {
				fn := &object{code: m.code[t.Key]}
				if t.Recv != "" {
					fn.recv = []*object{{}}
				}
				m.escape(m.invoke(fn, valuesOf(args)))
			}
		})
		m.dead = false // the callee may be none of the targets
	}
	m.escape(recv...)
	v := m.foreign(args, result)
	v.made = result == wiring.Router && len(recv) == 0 && site.In == nil && !slices.ContainsFunc(args, argument.serves)
	return v
}

// isWrap reports whether a call through an interface leads to pavedroad's Wrap alone.
func (m *machine) isWrap(site *link.Site) bool {
	return site.Iface != nil && len(site.Targets) == 1 && site.Targets[0].Library && site.Targets[0].Func.Func.Sites[0].Notes[note.Role] == note.RoleWrap
}

// foreign calls code that is not followed. A handler that it returns passes requests to the
// handlers that it was given, and reads no key.
func (m *machine) foreign(args []argument, result wiring.Shape) *object {
	v := &object{born: m.region, shape: behaviour(valuesOf(args))}
	for _, a := range args {
		if result == wiring.Handler && a.serves() {
			v.wraps = append(v.wraps, a.value)
		} else {
			if a.serves() {
				m.reach()
			}
			m.escape(a.value)
		}
	}
	return v
}
