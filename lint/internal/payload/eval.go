package payload

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// A frame is one call of a function.
type frame struct {
	key    string
	fun    *term    // with the receiver and the type arguments; nil if they are unknown
	call   *term    // nil if the caller is not known
	site   site     // of the call
	events []string // the only types that an inbox calls the function with
}

// A chain is a list of calls, the innermost first. The arguments of each are evaluated in the rest.
type chain []frame

// A value is a term that cannot be reduced, or a field of one.
type value struct {
	*term
	chain chain  // in which the term's arguments are evaluated
	path  string // fields, each behind a space; "?" for any other operation
	open  bool   // the term is a parameter, and a further caller would tell
	read  *term  // the selection of the last field
}

func (t *term) arg(i int) *term {
	if t == nil || i >= len(t.Args) {
		return &term{}
	}
	return &t.in.Terms[t.Args[i]]
}

func (v value) is(o op) bool { return v.Op == o && v.path == "" }

// derived returns the unknown result of an operation on the value.
func (v value) derived() value {
	if !v.open {
		return value{term: &term{}}
	}
	v.path += "?"
	return v
}

// Limits of the evaluation of one site in one chain. What lies beyond is unknown.
const (
	maxSteps = 2_000
	maxDepth = 2 * maxChain // of calls; each copies the chain
)

func (p *program) eval(t *term, c chain) value {
	if p.steps++; p.steps > maxSteps || len(c) > maxDepth {
		p.steps = maxSteps
		return value{term: &term{}}
	}
	switch t.Op {
	case opParam, opBound:
		i := slices.IndexFunc(c, func(f frame) bool { return f.key == t.Text })
		switch {
		case i < 0:
			return value{term: t, open: true}
		case t.Op == opBound:
			return p.eval(c[i].fun.arg(t.Index), c[i+1:])
		case c[i].call != nil:
			return p.eval(c[i].call.arg(1+t.Index), c[i+1:])
		}
	case opField:
		v := p.field(p.eval(t.arg(0), c), t.Text)
		if v.read == nil || strings.HasSuffix(v.path, " "+t.Text) { // else the field holds what was read elsewhere
			v.read = t
		}
		return v
	case opConcat:
		x, y := p.unboxed(t.arg(0), c), p.unboxed(t.arg(1), c)
		if !x.is(opConst) {
			return x.derived()
		} else if !y.is(opConst) {
			return y.derived()
		}
		return value{term: &term{Op: opConst, Text: x.Text + y.Text}}
	case opMethod:
		recv := p.eval(t.arg(0), c)
		if !recv.is(opBox) {
			return recv.derived()
		}
		name, _, _ := strings.Cut(t.Text, " ")
		return value{term: &term{Op: opFunc, Text: recv.Text + "." + name, Args: t.Args, in: t.in}, chain: c}
	case opGlobal:
		return p.result(t, t.Text, nil)
	case opCall:
		f := p.eval(t.arg(0), c)
		if !f.is(opFunc) {
			return p.opaque(t, f)
		}
		return p.result(t, f.Text, f.calledIn(c, frame{call: t}))
	}
	return value{term: t, chain: c}
}

// calledIn returns the chain for the body of a function value. A closure keeps the calls that made it.
func (v value) calledIn(c chain, f frame) chain {
	f.key, f.fun = v.Text, v.term
	return slices.Concat(chain{f}, slices.DeleteFunc(slices.Clone(v.chain), c.has), c)
}

func (c chain) has(call frame) bool {
	return slices.ContainsFunc(c, func(f frame) bool { return f.call == call.call && f.key == call.key })
}

// excludes reports whether the chain runs through another call of the function that made a closure.
func (c chain) excludes(maker frame) bool {
	return !c.has(maker) && slices.ContainsFunc(c, func(f frame) bool { return f.key == maker.key })
}

// opaque returns the result of a call that is not followed. A further caller may tell the callee.
func (p *program) opaque(call *term, callee value) value {
	if callee.open {
		return callee.derived()
	}
	return value{term: call}
}

// result returns what a function returns or a package variable holds, if that is one value. Zero
// values accompany errors, and do not count.
func (p *program) result(of *term, key string, c chain) value {
	var found []value
	for _, t := range p.returns[key] {
		v := p.eval(t, c)
		same := func(w value) bool {
			return v.term == w.term && v.path == w.path || v.is(opConst) && w.is(opConst) && v.Text == w.Text
		}
		if !v.is(opZero) && !slices.ContainsFunc(found, same) {
			found = append(found, v)
		}
	}
	if len(found) != 1 {
		return value{term: of}
	}
	return found[0]
}

func (p *program) unboxed(t *term, c chain) value {
	v := p.eval(t, c)
	for v.is(opBox) {
		v = p.eval(v.arg(0), v.chain)
	}
	return v
}

func (p *program) field(v value, name string) value {
	for v.is(opWith) || v.is(opBox) {
		if v.is(opWith) && v.Text == name {
			return p.eval(v.arg(1), v.chain)
		}
		v = p.eval(v.arg(0), v.chain)
	}
	if !v.is(opZero) {
		v.path += " " + name
	}
	return v
}

// Limits of the search among the callers of one site.
const (
	maxChain  = 24
	maxChains = 5_000
)

// search asks about a site, and again for each caller of the function whose parameter the answer
// waits for. Beyond the limits the callers are unknown.
func (p *program) search(ask func(chain) (waits value)) {
	for work, n := []chain{nil}, 0; len(work) > 0; work, n = work[1:], n+1 {
		c := work[0]
		p.steps = 0
		waits := ask(c)
		if !waits.open {
			continue
		}
		callers := p.callers[waits.Text]
		if len(callers) == 0 || len(c) > maxChain || n+len(work) > maxChains {
			callers = []chain{{{key: waits.Text}}}
		}
		for _, caller := range callers {
			recurs := caller[0].call != nil && c.has(caller[0])
			if !recurs && !slices.ContainsFunc(caller[1:], c.excludes) {
				work = append(work, slices.Concat(c, caller))
			}
		}
	}
}

// positions returns where the calls stand.
func (c chain) positions() (out []evctl.Position) {
	for _, f := range c {
		if f.site.Position.File != "" {
			out = append(out, f.site.Position)
		}
	}
	return out
}

// firstOpen returns the first value that a further caller would tell.
func firstOpen(values ...value) value {
	if i := slices.IndexFunc(values, func(v value) bool { return v.open }); i >= 0 {
		return values[i]
	}
	return value{}
}
