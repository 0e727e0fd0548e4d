package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// model returns the type of the rows of a statement in an instance of its function, or "".
func model(s *Site, typeArgs []string) string {
	if s.Notes["model"] != "" && len(s.TypeArgs) > 0 {
		return rowType(s.TypeArgs[0], typeArgs)
	}
	return rowType(s.Roles[catalog.Value].Type, typeArgs)
}

// rowType returns the declared type that the text of a type is, points to or lists, or "".
func rowType(text string, typeArgs []string) string {
	if name, _, _ := strings.Cut(strings.TrimLeft(substitute(text, typeArgs), "*[]"), "["); strings.Contains(name, ".") {
		return name
	}
	return ""
}

// takeModel names the table of a write whose row is a parameter of the callee after the caller's argument.
func (p *Program) takeModel(e *Effect, s *Site, t Target) {
	switch v := e.row; {
	case v.Kind != effects.Param:
	case v.Of == s.In.Key:
		e.row.Of = ""
	case v.Of != "" && v.Of != t.Key: // of a function further out
	case t.Arg >= 0 || v.Index >= len(s.Args):
		e.row = effects.Value{}
	default:
		if e.row = s.Args[v.Index]; e.row.Type != "" {
			e.Table, e.inferred, e.row = tableName(e.row.Type), true, effects.Value{}
		}
		if e.IsWrite() && (isOutbox(e.Table) || e.Table != "" && p.outboxes[e.Table]) {
			e.Kind, e.named = catalog.Outbox, true
		}
	}
}

func tableName(model string) string {
	return strings.ToLower(model[strings.LastIndexByte(model, '.')+1:])
}

// chained returns the handle that a step of a chain passes on, such as tx.Model(…) or gorm.G[T](tx).Where(…).
func chained(s *Site) (effects.Value, bool) {
	if v, ok := s.Roles[catalog.Tx]; ok && s.Site.Has(catalog.OpenTable) {
		return v, true
	}
	return s.Recv, s.Site.Has(catalog.OpenTable) && strings.Contains(s.Func, "gorm.DB)") || s.Iface != nil && strings.HasPrefix(s.Iface.Name, "gorm.io/gorm.")
}

// hooks returns the methods of a model that a statement runs in its transaction.
// The catalogue's note hooks names the operations: Create stands for BeforeCreate
// and AfterCreate.
func (p *Program) hooks(s *Site) []Target {
	operations := s.Notes["hooks"]
	if operations == "" {
		return nil
	}
	hooked, skip := model(s, s.In.Args), false
	visitHandle(s.Recv, s.In.Func, 0, func(v effects.Value, made *effects.Site) {
		skip = skip || v.Text == valueflow.SkipHooks
		if made != nil && made.Has(catalog.OpenTable) && made.Roles[catalog.Table].Type != "" {
			hooked = rowType(made.Roles[catalog.Table].Type, s.In.Args)
		}
	})
	if skip || p.types[hooked] == nil {
		return nil
	}
	var out []Target
	for _, m := range p.types[hooked].Methods {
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
