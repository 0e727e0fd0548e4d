// Package provenance tells the properties of an argument that rules ask for: whether it is constant,
// validated, sorted or a short hash.
package provenance

import (
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// An Index answers questions about the arguments of one program.
type Index struct {
	*trace.Tracer
	patterns map[string]*regexp.Regexp
}

// New returns the index of a program.
func New(p *link.Program) *Index {
	return &Index{trace.Of(p), map[string]*regexp.Regexp{}}
}

// Pattern compiles a regular expression on first use, so that none is compiled before main.
func (x *Index) Pattern(expr string) *regexp.Regexp {
	if x.patterns[expr] == nil {
		x.patterns[expr] = regexp.MustCompile(expr)
	}
	return x.patterns[expr]
}

// Argument returns an argument of a site, or the zero Ref.
func (x *Index) Argument(s *link.Site, i int) trace.Ref {
	call, ok := x.CallAt(s)
	if !ok {
		return trace.Ref{}
	}
	return call.Argument(i)
}

func (x *Index) walk(reach trace.Reach) trace.Walk {
	return trace.Walk{Tracer: x.Tracer, Reach: reach, Unbox: true}
}

// ingredients returns what an origin is computed from: the inputs of an operation, or the operands of a call.
func ingredients(v trace.Value) (out []trace.Value) {
	from := v.Ref
	switch v.Def().Op {
	case lineage.Result:
		from = v.Maker()
	case lineage.Mix, lineage.Update, lineage.Part:
	default:
		return nil
	}
	for i := range from.Def().In {
		if in := from.In(i); in.Def().Holds != lineage.Context {
			out = append(out, trace.Value{Ref: in})
		}
	}
	return out
}

// origins returns what a value may be. The field of a struct that no caller shows is what the program stores in it.
func origins(w trace.Walk, v trace.Value) (out []trace.Value) {
	stored := w
	stored.Reach = trace.AllStores
	for _, origin := range w.Origins(v) {
		if origin.Def().Op == lineage.Param && len(origin.Path) > 0 && !origin.Open {
			out = append(out, stored.Origins(origin)...)
		} else {
			out = append(out, origin)
		}
	}
	return out
}

// maxIngredients bounds the values that one question looks at.
const maxIngredients = 2_000

// madeOf reports whether a value is computed from one that passes a test, and whether all of it could be followed.
func madeOf(w trace.Walk, r trace.Ref, test func(trace.Value) bool) (found, followed bool) {
	w.Stop, followed = test, true
	seen := map[trace.Ref]bool{}
	for work := []trace.Value{{Ref: r}}; len(work) > 0; work = work[1:] {
		if seen[work[0].Ref] {
			continue
		}
		if seen[work[0].Ref] = true; len(seen) > maxIngredients {
			return false, false
		}
		for _, origin := range origins(w, work[0]) {
			if test(origin) {
				return true, true
			}
			isRequest := origin.Def().Op == lineage.Param && origin.Def().Holds != lineage.Scalar // of a handler in a table
			work, followed = append(work, ingredients(origin)...), followed && (!origin.Lost || isRequest)
		}
	}
	return false, followed
}

// Hash32 reports whether a value may be computed from a 32-bit hash, and whether all of it could be followed.
func (x *Index) Hash32(r trace.Ref) (hashed, followed bool) {
	if r.Frame == nil { // the statement is only prepared, or passed on
		return false, true
	}
	return madeOf(x.walk(trace.AllCallers), r, func(v trace.Value) bool {
		call := v.Maker().Def()
		isHash := strings.HasPrefix(call.Key, "hash/crc32.") || strings.HasPrefix(call.Key, "hash/adler32.") || call.Name() == "Sum32"
		return isHash && v.Def().Op == lineage.Result
	})
}

// Background reports whether a value is a context that derives from context.Background or context.TODO, and from no other.
func (x *Index) Background(r trace.Ref) bool {
	found, seen := false, map[trace.Ref]bool{}
	for work := []trace.Ref{r}; len(work) > 0; work = work[1:] {
		for _, origin := range x.walk(trace.Bound).Origins(trace.Value{Ref: work[0]}) {
			call := origin.Maker()
			switch key := call.Def().Key; {
			case origin.Is(lineage.Zero), seen[origin.Ref]:
			case !origin.Is(lineage.Result) || origin.Def().Holds != lineage.Context:
				return false
			case key == "context.Background", key == "context.TODO":
				found = true
			default:
				work = append(work, call.In(1)) // the parent
			}
			seen[origin.Ref] = true
		}
	}
	return found
}

// Rebinds reports whether the declaration around a function gives an HTTP request another context.
func (x *Index) Rebinds(f *link.Func) bool {
	return slices.ContainsFunc(x.Root(f).Graph, func(n lineage.Node) bool {
		return n.Key == "net/http.Request.WithContext" || n.Key == "net/http.Request.Clone"
	})
}

// Identity returns a text that is equal for equal arguments of one declaration, or for structs with
// an equal field ID. It is empty for a constant.
func (x *Index) Identity(s *link.Site, arg int) string {
	r := x.Argument(s, arg)
	if r.Frame == nil {
		return ""
	}
	g := r.Frame.Graph
	if n := &g[g.Plain(r.Node)]; n.Is(lineage.Record) {
		if i := slices.IndexFunc(n.In, func(part int) bool { return g[part].Text == "ID" }); i >= 0 {
			return g.Identity(g[n.In[i]].In[0])
		}
	}
	return g.Identity(r.Node)
}

// uses reports whether an argument is made, within its declaration, of a node that passes a test.
func (x *Index) uses(s *link.Site, arg int, test func(*lineage.Node) bool) bool {
	r := x.Argument(s, arg)
	return r.Frame != nil && r.Frame.MadeOf(r.Node, test)
}

func isParameter(n *lineage.Node) bool { return n.Op == lineage.Param && n.Index > 0 }

// IsItem reports whether an argument comes from an item of a range loop, and from a parameter.
func (x *Index) IsItem(s *link.Site, arg int) bool {
	return x.uses(s, arg, func(n *lineage.Node) bool { return n.Is(lineage.Ranged) }) && x.uses(s, arg, isParameter)
}

// FromInput reports whether an argument comes from a parameter and from no call of the repository or
// of a store. A key that was read from the database often names a row that is locked already.
func (x *Index) FromInput(s *link.Site, arg int) bool {
	isRead := func(n *lineage.Node) bool { return n.Op == lineage.Call && lineage.Class(n.Index) == lineage.Opaque }
	v := s.Args[arg]
	isField := v.Kind == effects.Field && v.Base != nil && v.Base.Kind != effects.Result && !strings.HasSuffix(v.Text, ".ID")
	return isField || x.uses(s, arg, isParameter) && !x.uses(s, arg, isRead)
}
