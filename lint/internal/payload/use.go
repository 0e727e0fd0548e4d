package payload

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// A fate is what a use does with bytes. One value may meet several.
type fate byte

const (
	decoded  fate = 1 << iota
	spent         // measured, logged, validated or published again
	answered      // written as an HTTP response
	lost          // taken where the analysis does not follow
)

// A use is a place where bytes, or a struct that holds some, meet a fate.
type use struct {
	Term int
	Fate fate
	Call int // the use does not count if this call is followed
}

// use returns the term of an expression, and notes the fate of the bytes that it may hold.
func (w *walker) use(e ast.Expr, f fate) int {
	term := w.expr(e)
	w.meets(e, use{Term: term, Fate: f})
	return term
}

func (w *walker) useAll(args []ast.Expr, f fate) (terms []int) {
	for _, arg := range args {
		terms = append(terms, w.use(arg, f))
	}
	return terms
}

// meets notes a use. Strings are too many to follow: one counts if it is a body or was decoded.
func (w *walker) meets(e ast.Expr, u use) {
	t := w.out.Terms[u.Term]
	for t.Op == opBox {
		u.Term = t.Args[0]
		t = w.out.Terms[u.Term]
	}
	if conversion, ok := e.(*ast.CallExpr); ok && len(conversion.Args) == 1 && w.Info.Types[conversion.Fun].IsType() && w.carries(w.Info.TypeOf(conversion.Args[0])) {
		e = conversion.Args[0]
	}
	if t.Op == opUnknown || t.Op == opZero || t.Op == opConst {
		return
	}
	if t.Text == bodyField || w.carries(w.Info.TypeOf(e)) || slices.ContainsFunc(w.out.Decodes, func(at site) bool { return at.Term == u.Term }) {
		w.out.Uses = append(w.out.Uses, u)
	}
}

// carries reports whether a type is bytes, a reader, or a struct with bytes. Messages and
// envelopes are left out: whoever gets one must read its body, and that is noted.
func (w *walker) carries(t types.Type) bool {
	if t == nil {
		return false
	}
	switch u := deref(t).Underlying().(type) {
	case *types.Interface:
		return slices.ContainsFunc(slices.Collect(u.Methods()), func(m *types.Func) bool { return m.Name() == "Read" })
	case *types.Struct:
		return typeKey(deref(t)) != envelopeType && !w.hasBody(t, 0) &&
			slices.ContainsFunc(slices.Collect(u.Fields()), func(f *types.Var) bool { return isBytes(f.Type()) && f.Name() != "unknownFields" })
	}
	return isBytes(t)
}

func isBytes(t types.Type) bool {
	if t == nil {
		return false
	}
	slice, ok := deref(t).Underlying().(*types.Slice)
	return ok && isByte(slice.Elem())
}

// fateIn returns what a function that is not followed does with its arguments, by its name and its result.
func (w *walker) fateIn(e *ast.CallExpr, f *types.Func) fate {
	if f == nil || f.Pkg() == nil {
		return lost
	}
	owner := f.Pkg().Path()
	if _, selector := w.nameOf(e.Fun); w.Info.Selections[selector] != nil {
		owner = typeKey(deref(w.Info.TypeOf(selector.X)))
	}
	starts := func(name string, words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(strings.ToLower(name), word) })
	}
	result, _ := w.Info.TypeOf(e).(*types.Basic)
	switch {
	case owner == "net/http.ResponseWriter" || mentions(owner, "gin-gonic/gin", "labstack/echo", "gofiber/fiber"):
		return answered
	case starts(f.Name(), "debug", "info", "warn", "error", "fatal", "panic", "print", "trace", "log"),
		starts(owner, "fmt", "errors", "hash", "crypto/sha", "crypto/md5", "log", "go.uber.org/zap", "go.opentelemetry.io"), mentions(owner, "zerolog", "logrus"),
		!strings.Contains(f.Pkg().Path(), ".") && !w.Own(f.Pkg().Path()) && result != nil && result.Kind() != types.String:
		return spent
	}
	return lost
}

// An inflow is a parameter, or a field of one, that meets a fate.
type inflow struct {
	parameter *term
	path      string
	fate      fate
}

// maxInflowFields ends the path of a recursive function's parameter.
const maxInflowFields = 4

// meet gives a fate to what a value is or holds: the selection of a body, an encoding, or the
// target of a decoder. It returns the parts that the callers must tell.
func (p *program) meet(v value, f fate) []inflow {
	switch {
	case v.is(opBox):
		return p.meet(p.eval(v.arg(0), v.chain), f)
	case v.is(opWith):
		var open []inflow
		if v.Text != bodyField && v.Text != payloadField {
			open = p.meet(p.eval(v.arg(1), v.chain), f)
		}
		return append(open, p.meet(p.eval(v.arg(0), v.chain), f)...)
	case forwards(v):
		p.fates[v.read] |= f
	case v.is(opJSON):
		p.fates[v.term] |= f
	case v.Op == opDecoded:
		target := p.eval(v.arg(1), v.chain)
		if outer := typed(target, true); isStruct(outer) {
			if member, ok := carrier(outer); ok && (v.path == "" || v.path == " "+member.Go) {
				p.fates[target.term] |= f
			}
		}
	case v.open && !strings.Contains(v.path, "?") && strings.Count(v.path, " ") <= maxInflowFields:
		return []inflow{{v.term, v.path, f}}
	}
	return nil
}

// followUses gives each value the fates of its uses. Fates add up, so each inflow is followed once.
func (p *program) followUses() {
	var work []inflow
	for _, s := range p.summaries {
		for _, u := range s.Uses {
			if t := &s.Terms[u.Term]; !p.followed[&s.Terms[u.Call]] {
				if p.steps = 0; t.Op == opField {
					p.fates[t] |= u.Fate
				}
				work = append(work, p.meet(p.eval(t, nil), u.Fate)...)
			}
		}
	}
	for seen := map[inflow]bool{}; len(work) > 0; work = work[1:] {
		in := work[0]
		if seen[in] {
			continue
		}
		seen[in] = true
		for _, caller := range p.callers[in.parameter.Text] {
			p.steps = 0
			v := p.eval(in.parameter, caller)
			for name := range strings.FieldsSeq(in.path) {
				v = p.field(v, name)
			}
			work = append(work, p.meet(v, in.fate)...)
		}
	}
}
