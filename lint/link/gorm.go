package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// hooks returns the methods of a model that a statement runs in its transaction.
// The catalogue's note hooks names the operations: Create stands for BeforeCreate
// and AfterCreate.
func (p *Program) hooks(s *Site) []Target {
	operations := s.Notes["hooks"]
	if operations == "" {
		return nil
	}
	model, skip := s.Roles[catalog.Value].Type, false
	visitHandle(s.Recv, s.In.Func, 0, func(v effects.Value, made *effects.Site) {
		skip = skip || v.Text == valueflow.SkipHooks
		if made != nil && made.Has(catalog.OpenTable) && made.Roles[catalog.Table].Type != "" {
			model = made.Roles[catalog.Table].Type
		}
	})
	if skip || p.types[model] == nil {
		return nil
	}
	var out []Target
	for _, m := range p.types[model].Methods {
		name := methodName(m.Sig)
		operation := strings.TrimPrefix(strings.TrimPrefix(name, "Before"), "After")
		if operation == name || !slices.Contains(strings.Split(operations, ","), operation) {
			continue
		}
		if f := p.node(m.Func, nil); f != nil {
			out = append(out, Target{Func: f, Concrete: true, Arg: 0, Tx: true})
		}
	}
	return out
}

// visitHandle visits the values of a chain such as db.Session(…).Model(…).Where(…),
// each with the site that returned it, if any.
func visitHandle(v effects.Value, f *effects.Func, depth int, visit func(effects.Value, *effects.Site)) {
	if depth > 8 {
		return
	}
	if v.Kind == effects.Result && v.Of == "" && v.Index < len(f.Sites) {
		visit(v, &f.Sites[v.Index])
		visitHandle(f.Sites[v.Index].Recv, f, depth+1, visit)
		return
	}
	visit(v, nil)
	for _, part := range v.Parts {
		visitHandle(part, f, depth+1, visit)
	}
}
