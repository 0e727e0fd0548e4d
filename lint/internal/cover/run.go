package cover

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A frame is one call of a function.
type frame struct {
	vars     map[string]*cell
	returned [][]*object // the results of each return
	unread   bool        // some return left the key unread
}

func (f *frame) variable(name string) *cell {
	if f.vars[name] == nil {
		f.vars[name] = &cell{value: &object{}}
	}
	return f.vars[name]
}

// invoke runs a function. Missing arguments are unknown. A recursive call is not followed, but a
// handler may be nested in another with the same code.
func (m *machine) invoke(fn *object, args []*object) *object {
	if m.running[fn.code] > 0 && (m.method == "" || args != nil || fn.shape != wiring.Handler) {
		m.start(fn.code)
		m.arrive(nil)
		m.escape(slices.Concat(fn.recv, args)...)
		return &object{}
	}
	if m.depth++; m.depth > maxDepth {
		m.steps = maxSteps
	}
	f, outer := &frame{vars: map[string]*cell{}}, m.region
	maps.Copy(f.vars, fn.vars)
	known := args != nil
	args = slices.Concat(fn.recv, args)
	for i, name := range fn.code.Names {
		if name, variadic := strings.CutSuffix(name, "..."); variadic && known && i <= len(args) {
			f.vars[name] = &cell{value: &object{list: true, items: args[i:]}}
		} else if i < len(args) {
			f.vars[name] = &cell{value: args[i]}
		}
	}
	m.running[fn.code]++
	m.evalAll(f, fn.code.Kids)
	m.running[fn.code]--
	m.closeTo(outer)
	m.depth--
	if len(f.returned) > 0 {
		m.read, m.dead = (m.read || m.dead) && !f.unread, false
	}
	return m.leave(f)
}

// leave returns the first result of a function, and keeps what is known of each further result.
func (m *machine) leave(f *frame) *object {
	m.results = nil
	var first []*object
	for _, values := range f.returned {
		first = append(first, values[0])
		for i, v := range values {
			if i == len(m.results) {
				m.results = append(m.results, &object{known: v.constant()})
			} else if m.results[i].known != v.constant() {
				m.results[i].known = ""
			}
		}
	}
	return join(first...)
}

// perhaps runs code that may not run at all.
func (m *machine) perhaps(run func()) {
	outer, read, dead := m.region, m.read, m.dead
	m.open()
	run()
	m.closeTo(outer)
	m.read, m.dead = read, dead
}

// oneOf runs n alternatives. The key is read afterwards if each that goes on reads it.
func (m *machine) oneOf(n int, run func(int)) {
	read, dead := true, true
	for i := range n {
		m.perhaps(func() {
			if run(i); !m.dead {
				read, dead = read && m.read, false
			}
		})
	}
	m.read, m.dead = read, dead
}

// evalAll evaluates expressions or statements in order. A list that is spread gives its elements,
// or one value that may be any of them.
func (m *machine) evalAll(f *frame, nodes []wiring.Node) []*object {
	values := []*object{}
	for i := range nodes {
		switch v := m.eval(f, &nodes[i]); {
		case nodes[i].Op != wiring.Spread:
			values = append(values, v)
		case m.pairs:
			values = append(values, alternatives(v)...)
		case v != nil && v.list:
			values = append(values, v.items...)
		case v != nil:
			m.escape(v)
			values = append(values, &object{})
		}
	}
	return values
}

func (m *machine) eval(f *frame, n *wiring.Node) *object {
	if m.steps++; m.dead || m.steps > maxSteps {
		return nil
	}
	switch n.Op {
	case wiring.Nil:
		return nil
	case wiring.Text:
		return &object{text: n.Name, known: m.know(constant("=" + n.Name))}
	case wiring.Verb:
		return &object{known: m.know(constant("=" + m.method))}
	case wiring.Error:
		m.eval(f, &n.Kids[0])
		return &object{known: m.know(notNil)}
	case wiring.Operator:
		return m.operate(f, n)
	case wiring.Var:
		return m.place(f, n).get()
	case wiring.Global, wiring.Field:
		v := m.place(f, n).get()
		if v.constant() != "" && !v.made && (v != m.key() || m.probe.shared) { // code that is not followed may have set it
			return &object{text: v.text}
		}
		return v
	case wiring.Address:
		c := m.place(f, &n.Kids[0])
		c.lost = true
		m.escape(c.value)
		return &object{}
	case wiring.Copy:
		return m.clone(m.eval(f, &n.Kids[0]))
	case wiring.Struct:
		v := &object{typ: n.Name, made: true, known: m.know(notNil)}
		for _, field := range n.Kids {
			m.field(v, field.Name).value = m.eval(f, &field.Kids[0])
		}
		return v
	case wiring.Convert:
		v := m.eval(f, &n.Kids[0])
		if v != nil && v.code != nil {
			return &object{typ: n.Name, code: v.code, vars: v.vars, recv: v.recv, shape: v.shape}
		} else if v != nil && v.list {
			return v
		}
		return &object{typ: n.Name, either: []*object{v}}
	case wiring.List:
		return &object{list: true, items: m.evalAll(f, n.Kids)}
	case wiring.Spread:
		return m.eval(f, &n.Kids[0])
	case wiring.Func, wiring.Method:
		return m.function(n, m.evalAll(f, n.Kids))
	case wiring.Literal:
		return &object{code: n, vars: maps.Clone(f.vars), shape: n.Shape}
	case wiring.Call:
		return m.call(f, n)
	case wiring.Opaque:
		values := m.evalAll(f, n.Kids)
		m.escape(values...)
		return &object{shape: behaviour(values)}
	case wiring.ReadKey:
		m.read = true
		m.store(m.eval(f, &n.Kids[0]), n.Name, m.key())
		if n.Required && m.key().known == noKey {
			return &object{known: notNil}
		}
	default:
		m.execute(f, n)
	}
	return &object{}
}

// behaviour returns Callback if one of the values is a function.
func behaviour(values []*object) wiring.Shape {
	if slices.ContainsFunc(values, func(v *object) bool { return v != nil && (v.code != nil || v.shape == wiring.Callback) }) {
		return wiring.Callback
	}
	return wiring.Other
}

// place returns the cell that an expression names.
func (m *machine) place(f *frame, n *wiring.Node) *cell {
	switch n.Op {
	case wiring.Var:
		return f.variable(n.Name)
	case wiring.Global:
		return m.global(n.Name)
	case wiring.Field:
		return m.field(m.eval(f, &n.Kids[0]), n.Name)
	}
	return &cell{value: m.eval(f, n), lost: true}
}

func (m *machine) execute(f *frame, n *wiring.Node) {
	switch returns := len(f.returned); n.Op {
	case wiring.Block:
		m.evalAll(f, n.Kids)
	case wiring.Branch:
		m.branch(f, n)
		m.mayHaveLeft(f, returns)
	case wiring.Jumps:
		m.perhaps(func() { m.evalAll(f, n.Kids) })
	case wiring.Loop, wiring.Each:
		m.loop(f, n)
		m.mayHaveLeft(f, returns)
	case wiring.Define:
		f.vars[n.Name] = &cell{value: m.eval(f, &n.Kids[0])}
	case wiring.Assign:
		m.assign(f, n.Kids)
	case wiring.Return:
		m.exit(f, n.Kids)
	case wiring.Stop:
		m.evalAll(f, n.Kids)
		if m.dead = m.dead || !m.pairs || n.Name != wiring.Abort; m.probe != nil {
			m.probe.ends = true
		}
	case wiring.Next:
		m.serve(nil)
	}
}

// mayHaveLeft makes the rest of a function a region if the function has more returns than before.
func (m *machine) mayHaveLeft(f *frame, before int) {
	if len(f.returned) > before {
		m.open()
	}
}

// exit runs a return statement.
func (m *machine) exit(f *frame, results []wiring.Node) {
	values := append(m.evalResults(f, results), nil)
	if m.escape(values[1:]...); m.dead {
		return
	}
	f.returned, f.unread, m.dead = append(f.returned, values), f.unread || !m.read, true
}

// evalResults evaluates the values of an assignment or of a return statement.
func (m *machine) evalResults(f *frame, nodes []wiring.Node) (values []*object) {
	for i := range nodes {
		if nodes[i].Op == wiring.Result && nodes[0].Op == wiring.Call && i < len(m.results) {
			values = append(values, m.results[i])
		} else {
			values = append(values, m.eval(f, &nodes[i]))
		}
	}
	return values
}

// loop runs a loop twice, so that a turn sees what another assigns.
func (m *machine) loop(f *frame, n *wiring.Node) {
	repeat := func(body []wiring.Node) {
		for range 2 {
			m.perhaps(func() { m.evalAll(f, body) })
		}
	}
	switch n.Op {
	case wiring.Loop:
		repeat(n.Kids)
	case wiring.Each:
		list := m.eval(f, &n.Kids[0])
		if list == nil || !list.list {
			m.escape(list)
			f.vars[n.Name] = &cell{value: &object{}}
			repeat(n.Kids[1:])
			return
		}
		for _, item := range list.items {
			f.vars[n.Name] = &cell{value: item}
			m.eval(f, &n.Kids[1])
		}
	}
}

// assign evaluates all values before it assigns any.
func (m *machine) assign(f *frame, kids []wiring.Node) {
	targets, sources := kids[:len(kids)/2], kids[len(kids)/2:]
	for i, v := range m.evalResults(f, sources) {
		switch target := &targets[i]; target.Op {
		case wiring.Var:
			m.set(f.variable(target.Name), v)
		case wiring.Global:
			m.store(m.globals, target.Name, v)
		case wiring.Field:
			m.store(m.eval(f, &target.Kids[0]), target.Name, v)
		default: // an element, or what a pointer points to
			for _, holder := range m.evalAll(f, target.Kids) {
				if m.escape(holder); holder != nil {
					for _, c := range holder.fields {
						c.lost = true
					}
				}
			}
			m.escape(v)
		}
	}
}
