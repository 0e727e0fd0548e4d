package effects

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/internal/tag"
)

// A tagger follows the tags of values through one declaration in source order,
// and notes them on the sites that the walker made.
type tagger struct {
	*walker
	sites    map[string][]*Site // by tag.Place
	vars     map[types.Object]tag.Set
	compared map[string]bool // operands of comparisons, as text
	summary  tag.Set
	closures int // depth of function literals
	retry    *retryLoop
}

// tag notes the tags of all arguments in a declaration and its literals.
func (w *walker) tag(decl *ast.FuncDecl) {
	t := &tagger{walker: w, sites: map[string][]*Site{}, vars: map[types.Object]tag.Set{}, compared: map[string]bool{}}
	t.index(w.fn)
	for i := len(w.out.Funcs) - 1; i >= 0 && strings.HasPrefix(w.out.Funcs[i].Key, w.fn.Key+"$"); i-- {
		t.index(w.out.Funcs[i])
	}
	for i := range w.sig.Params().Len() {
		t.vars[w.sig.Params().At(i)] = tag.Set{tag.Param + strconv.Itoa(i)}
	}
	t.visit(decl.Body)
	if len(t.summary) > 0 {
		w.fn.Sites = append(w.fn.Sites, Site{Pos: w.fn.Pos, Notes: map[string]string{tag.Summary: t.summary.String()}})
	}
}

func (t *tagger) index(f *Func) {
	for i := range f.Sites {
		place := tag.Place(f.Sites[i].Pos.Line, f.Sites[i].Pos.Column)
		t.sites[place] = append(t.sites[place], &f.Sites[i])
	}
}

func (t *tagger) placeOf(pos token.Pos) string {
	p := t.position(pos)
	return tag.Place(p.Line, p.Column)
}

func (t *tagger) visit(root ast.Node) {
	ast.Inspect(root, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			t.assignAll(n.Lhs, n.Rhs, n.Tok == token.ASSIGN || n.Tok == token.DEFINE)
		case *ast.ValueSpec:
			var names []ast.Expr
			for _, name := range n.Names {
				names = append(names, name)
			}
			t.assignAll(names, n.Values, true)
		case *ast.RangeStmt:
			item := t.of(n.X).With(tag.Item, tag.Computed)
			t.store(n.Key, item, true)
			t.store(n.Value, item, true)
			t.loopBody(n, n.Body)
		case *ast.ForStmt:
			if n.Init != nil {
				t.visit(n.Init)
			}
			t.loopBody(n, n.Body)
		case *ast.ReturnStmt:
			for _, e := range n.Results {
				if tags := t.of(e); t.closures == 0 {
					t.summary = t.summary.With(tags.Only(tag.Sorted, tag.Hash32, tag.Call)...)
				}
			}
		case ast.Expr:
			t.of(n)
		default:
			return true
		}
		return false
	})
}

func (t *tagger) assignAll(lhs, rhs []ast.Expr, replaces bool) {
	var values []tag.Set
	for _, e := range rhs {
		values = append(values, t.of(e))
	}
	for i := 0; i < len(lhs) && len(values) > 0; i++ {
		t.store(lhs[i], values[min(i, len(values)-1)], replaces)
	}
}

// store assigns tags to a variable. An assignment in an inner block may not run, so it adds to them.
func (t *tagger) store(lhs ast.Expr, tags tag.Set, replaces bool) {
	id, _ := lhs.(*ast.Ident)
	obj := t.object(id)
	switch {
	case obj == nil || obj.Parent() == nil:
	case replaces && (obj.Pos() == id.Pos() || obj.Parent().Innermost(id.Pos()) == obj.Parent()):
		t.vars[obj] = tags
	default:
		t.vars[obj] = t.vars[obj].With(tags...).With(tag.Computed)
	}
}

// mark adds a tag to the variable that an expression names.
func (t *tagger) mark(e ast.Expr, name string) {
	if id, ok := operand(e).(*ast.Ident); ok && t.object(id) != nil {
		t.vars[t.object(id)] = t.vars[t.object(id)].With(name)
	}
}

// operand strips what changes only the representation of a value: &x, x[:], x.String(), T(x).
func operand(e ast.Expr) ast.Expr {
	switch x := ast.Unparen(e).(type) {
	case *ast.UnaryExpr:
		return operand(x.X)
	case *ast.SliceExpr:
		return operand(x.X)
	case *ast.CallExpr:
		if len(x.Args) == 1 {
			return operand(x.Args[0])
		}
		if s, ok := x.Fun.(*ast.SelectorExpr); ok && s.Sel.Name == "String" {
			return operand(s.X)
		}
	}
	return ast.Unparen(e)
}

// compare records that the code puts values in order.
func (t *tagger) compare(operands ...ast.Expr) {
	for _, e := range operands {
		if t.info().Types[e].Value != nil {
			return
		}
	}
	for _, e := range operands {
		t.compared[types.ExprString(operand(e))] = true
		t.mark(e, tag.Sorted)
	}
}

// maxConstant is the length of the longest constant that is kept as a tag.
const maxConstant = 20

// of returns the tags of an expression and notes those of the calls in it.
func (t *tagger) of(e ast.Expr) tag.Set {
	defer func() { t.depth-- }()
	if t.depth++; t.depth > maxDepth {
		return nil
	}
	if tv := t.info().Types[e]; tv.Value != nil {
		switch text := constText(tv.Value); {
		case isTypeNamed(tv.Type, "time", "Duration"):
			return tag.Set{tag.Duration + strings.TrimPrefix(text, "-")}
		case len(text) <= maxConstant && tv.Value.Kind() != constant.Bool:
			return tag.Set{tag.Constant + text}
		}
		return nil
	}
	switch e := e.(type) {
	case *ast.Ident:
		return t.vars[t.object(e)]
	case *ast.ParenExpr:
		return t.of(e.X)
	case *ast.StarExpr:
		return t.of(e.X)
	case *ast.UnaryExpr:
		return t.of(e.X)
	case *ast.SliceExpr:
		return t.of(e.X)
	case *ast.TypeAssertExpr:
		return t.of(e.X)
	case *ast.IndexExpr:
		return t.of(e.X).With(tag.Computed)
	case *ast.KeyValueExpr:
		return t.of(e.Value)
	case *ast.BinaryExpr:
		tags := t.of(e.X).With(t.of(e.Y)...).With(tag.Computed)
		if e.Op == token.LSS || e.Op == token.GTR || e.Op == token.LEQ || e.Op == token.GEQ {
			t.compare(e.X, e.Y)
		}
		return tags
	case *ast.SelectorExpr:
		return t.ofField(e)
	case *ast.CompositeLit:
		return t.ofLiteral(e)
	case *ast.FuncLit:
		t.closures++
		t.visit(e.Body)
		t.closures--
	case *ast.CallExpr:
		return t.ofCall(e)
	}
	return nil
}

// ofField passes all tags to the payload of an event, and only those of order to other fields.
func (t *tagger) ofField(e *ast.SelectorExpr) tag.Set {
	base := t.of(e.X)
	switch strings.ToLower(e.Sel.Name) {
	case "payload", "data", "body":
		return base
	}
	tags := base.Only(tag.Sorted, tag.Item, tag.Part)
	for _, i := range base.Values(tag.Param) {
		tags = tags.With(tag.Part + i)
	}
	if len(t.compared) > 0 && t.compared[types.ExprString(e)] {
		tags = tags.With(tag.Sorted)
	}
	return tags
}

func (t *tagger) ofLiteral(e *ast.CompositeLit) tag.Set {
	var tags tag.Set
	for _, element := range e.Elts {
		tags = tags.With(t.of(element).Only(tag.Validated, tag.Sorted, tag.Item, tag.Hash32, tag.Computed, tag.Param, tag.Part, tag.Call, tag.Duration)...)
		if kv, ok := element.(*ast.KeyValueExpr); ok {
			if name, ok := kv.Key.(*ast.Ident); ok && name.Name == "ID" {
				tags = tags.With(tag.ID + types.ExprString(kv.Value))
			}
		}
	}
	return tags
}

// note stores the tags of a call on its sites, and reports whether it has any.
func (t *tagger) note(place string, recv tag.Set, args []tag.Set) bool {
	for _, s := range t.sites[place] {
		notes := map[string]string{} // the catalogue shares its map between sites
		maps.Copy(notes, s.Notes)
		for i, tags := range args {
			if len(tags) > 0 {
				notes[tag.Argument(i)] = tags.String()
			}
		}
		if attempts := recv.Only(tag.Attempts); len(attempts) > 0 {
			notes[tag.Receiver] = attempts.String()
		}
		if t.retry != nil {
			notes[tag.Loop], notes[tag.LoopLimit] = t.retry.place, t.retry.limit.String()
		}
		if len(notes) > 0 {
			s.Notes = notes
		}
	}
	return len(t.sites[place]) > 0
}
