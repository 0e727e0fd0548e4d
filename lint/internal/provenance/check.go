package provenance

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// A check is something that code does to a value before it uses the value, such as validating it.
type check struct {
	// subjects returns the nodes that a node checks. Its result counts as checked too.
	subjects func(node trace.Ref) []int
	// covers reports whether the check of a value holds for a part of it.
	covers func(trace.Step) bool
}

// Validated reports whether an argument of a site has passed a validator.
func (x *Index) Validated(s *link.Site) bool {
	c := check{
		subjects: func(node trace.Ref) []int { return x.validates(node, 0) },
		covers: func(s trace.Step) bool {
			return s.At.Def().Op == lineage.Element || slices.Contains([]string{"payload", "data", "body"}, strings.ToLower(s.Name))
		},
	}
	for i := range s.Args {
		if x.checked(c, s, i) {
			return true
		}
	}
	return false
}

// Sorted reports whether an argument has been sorted, or compared with another value.
func (x *Index) Sorted(s *link.Site, arg int) bool {
	return x.checked(check{subjects: orders, covers: func(trace.Step) bool { return true }}, s, arg)
}

func (x *Index) checked(c check, s *link.Site, arg int) bool {
	call, ok := x.CallAt(s)
	q := inquiry{c, x.walk(trace.Bound), map[*trace.Frame]map[string]int{}, map[asked]bool{}}
	return ok && q.holds(trace.Value{Ref: call.Argument(arg)}, call)
}

// An inquiry asks whether values have passed one check.
type inquiry struct {
	check
	trace.Walk
	first   map[*trace.Frame]map[string]int // by the identity of a value: the first node that checks it
	answers map[asked]bool
}

type asked struct {
	value, use trace.Ref
	field      string
}

// holds reports whether a value, or one that it is made of, is checked before a use: in the
// function, in a callee, or in every caller.
func (q inquiry) holds(v trace.Value, use trace.Ref) bool {
	key := asked{v.Ref, use, v.Last().Name}
	if answer, ok := q.answers[key]; ok || len(q.answers) > maxIngredients {
		return answer
	}
	q.answers[key] = false // ends recursion
	q.Stop = func(v trace.Value) bool { return q.isChecked(v, use) }
	q.answers[key] = slices.ContainsFunc(q.Origins(v), func(origin trace.Value) bool {
		switch {
		case q.isChecked(origin, use):
			return true
		case origin.Open:
			return q.holdsInCallers(origin)
		}
		return q.isCovered(origin) && slices.ContainsFunc(ingredients(origin), func(in trace.Value) bool { return q.holds(in, use) })
	})
	return q.answers[key]
}

func (q inquiry) holdsInCallers(param trace.Value) bool {
	if param.Frame.Above >= trace.MaxCalls {
		return false
	}
	return !slices.ContainsFunc(q.Callers(param.Frame, param.Def().Text), func(c *trace.Context) bool {
		return c.Call.Frame == nil || !q.holds(trace.Value{Ref: c.Operand(param.Def()), Path: param.Path}, c.Call)
	})
}

func (q inquiry) isCovered(v trace.Value) bool {
	return !slices.ContainsFunc(v.Path, func(s trace.Step) bool { return !q.covers(s) })
}

func (q inquiry) isChecked(v trace.Value, use trace.Ref) bool {
	if v.Frame == nil || !q.isCovered(v) {
		return false
	}
	if v.Def().Is(lineage.Ordered) || v.Def().Op == lineage.Result && v.Maker().Def().Key != "" {
		if maker := cmp.Or(v.Maker(), v.Ref); isDirect(maker) && len(q.subjects(maker)) > 0 {
			return true
		}
	}
	if q.first[v.Frame] == nil {
		q.first[v.Frame] = map[string]int{}
		for node := range slices.Backward(v.Frame.Graph) {
			for _, subject := range q.subjects(v.To(node)) {
				q.first[v.Frame][v.Frame.Identity(subject)] = node
			}
		}
		delete(q.first[v.Frame], "")
	}
	at, ok := q.first[v.Frame][v.Frame.Identity(v.Node)]
	return ok && (v.Frame != use.Frame || at < use.Node)
}

// isDirect reports whether a node is no call of a function that only passes its argument to a validator.
func isDirect(node trace.Ref) bool { return isValidator(node.Def()) || len(orders(node)) > 0 }

// isValidator reports whether a function or its receiver is named like a validator.
func isValidator(call *lineage.Node) bool {
	_, name, _ := strings.Cut(path.Base(call.Key), ".")
	name = strings.ToLower(cmp.Or(name, call.Text))
	name = strings.NewReplacer("invalidat", "", "validated", "").Replace(name) // a ValidatedOrder is a value
	return call.Op == lineage.Call && strings.Contains(name, "validat") && !strings.HasPrefix(strings.ToLower(call.Name()), "new")
}

// maxHelpers bounds the calls that lead to a validator.
const maxHelpers = 2

// validates returns the operands that a call passes to a validator and that can be an event.
func (x *Index) validates(call trace.Ref, depth int) (subjects []int) {
	n, g, s := call.Def(), call.Frame.Graph, call.Frame.Sites[call.Node]
	if n.Op != lineage.Call {
		return nil
	}
	direct := strings.Contains(strings.ToLower(n.Key+n.Text), "validat") && isValidator(n)
	for i, in := range slices.Backward(n.In) {
		operand := &g[g.Plain(in)]
		isTx := s != nil && 0 < i && i <= len(s.Args) && s.Args[i-1].Tx
		isData := operand.Op != lineage.Zero && operand.Op != lineage.Const && operand.Holds != lineage.Scalar && operand.Holds != lineage.Context && !isTx
		if !isData || i == 0 && subjects != nil || !direct && !x.passesOn(call, i, depth) {
			continue
		}
		if subjects = append(subjects, in); operand.Op == lineage.Field && strings.EqualFold(operand.Text, "payload") {
			subjects = append(subjects, operand.In[0])
		}
	}
	return subjects
}

// passesOn reports whether a call returns nothing but an error, and its callee validates an operand.
func (x *Index) passesOn(call trace.Ref, operand, depth int) bool {
	if depth == maxHelpers || call.Def().Key == "" {
		return false
	}
	return slices.ContainsFunc(x.walk(trace.AllCallers).Callees(call), func(f *trace.Frame) bool {
		param := &f.Graph[f.Find(lineage.Param, f.Key, operand)]
		if f.Find(lineage.Return, f.Key, 0) == 0 || f.Find(lineage.Return, f.Key, 1) != 0 {
			return false
		}
		for node := range f.Graph {
			if slices.ContainsFunc(x.validates(trace.Ref{Frame: f, Node: node}, depth+1), func(subject int) bool {
				return f.MadeOf(subject, func(n *lineage.Node) bool { return n == param })
			}) {
				return true
			}
		}
		return false
	})
}

// orders returns the values that a node sorts, or compares with each other.
func orders(node trace.Ref) (subjects []int) {
	n, g := node.Def(), node.Frame.Graph
	switch name := n.Name(); {
	case n.Is(lineage.Ordered):
		subjects = n.In
	case n.Op != lineage.Call || len(n.In) < 2:
	case strings.HasPrefix(n.Key, "sort."), strings.HasPrefix(name, "Sort"):
		subjects = n.In[1:2]
	case name == "Compare", name == "Less", name == "Cmp":
		subjects = n.In[len(n.In)-2:]
	}
	if slices.ContainsFunc(subjects, func(in int) bool { return g[in].Op == lineage.Const }) {
		return nil
	}
	for _, in := range subjects {
		if text := node.To(g.Plain(in)).Maker().Def(); text.Name() == "String" {
			subjects = append(slices.Clip(subjects), text.In[0])
		}
	}
	return subjects
}
