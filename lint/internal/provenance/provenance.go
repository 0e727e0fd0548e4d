// Package provenance tells the properties of an argument that rules ask for: whether it is constant,
// validated, sorted or a short hash.
//
// Package trace follows a value to its origins, such as a constant, a parameter or the result of a library's call.
// The ingredients of an origin are the values that it is computed from: a and b for a + b or for hash(a, b).
package provenance

import (
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// The inputs of a Call node are its receiver and then its arguments.
const (
	receiverOperand = 0
	firstArgument   = 1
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

// Hash32 reports whether a value may be computed from a 32-bit hash, and whether all of it could be followed.
func (x *Index) Hash32(r trace.Ref) (hashed, followed bool) {
	if r.Frame == nil { // the statement is only prepared, or passed on
		return false, true
	}
	return madeOf(x.walk(trace.AllCallers), r, func(v trace.Value) bool {
		maker := v.Maker().Def()
		isHash := strings.HasPrefix(maker.Key, "hash/crc32.") || strings.HasPrefix(maker.Key, "hash/adler32.") || maker.Name() == "Sum32"
		return isHash && v.Def().Op == lineage.Result
	})
}

// Background reports whether a value is a context that derives from context.Background or context.TODO, and from no other.
func (x *Index) Background(r trace.Ref) bool {
	found := false
	seen := map[trace.Ref]bool{}
	for work := []trace.Ref{r}; len(work) > 0; work = work[1:] {
		for _, origin := range x.walk(trace.Bound).Origins(trace.Value{Ref: work[0]}) {
			isRepeat := seen[origin.Ref]
			seen[origin.Ref] = true
			if isRepeat || origin.Is(lineage.Zero) { // a repeat, or an unset variable, adds no other context
				continue
			}
			call := origin.Maker()
			isContextFromCall := origin.Is(lineage.Result) && origin.Def().Holds == lineage.Context
			switch key := call.Def().Key; {
			case !isContextFromCall: // such as a parameter
				return false
			case key == "context.Background", key == "context.TODO":
				found = true
			default:
				parent := call.In(firstArgument) // as in context.WithTimeout(parent, d)
				work = append(work, parent)
			}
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
