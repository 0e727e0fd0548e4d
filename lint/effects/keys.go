package effects

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
)

// nameKey completes the roles of a call that sets a key whose name is not in a
// fixed argument.
func nameKey(site *Site, e catalog.Entry) {
	if site.Roles == nil {
		return
	}
	if name := e.Notes[note.KeyName]; name != "" {
		site.Roles[catalog.Key] = Value{Kind: Const, Text: name}
	}
	if e.Notes[note.Pairs] == "" {
		return
	}
	for i := e.Args[catalog.Key]; i+1 < len(site.Args); i += 2 {
		name := site.Args[i].Text
		if catalog.IsKeyName(name) || catalog.IsEventID(name) && !catalog.IsKeyName(site.Roles[catalog.Key].Text) {
			site.Roles[catalog.Key], site.Roles[catalog.Value] = site.Args[i], site.Args[i+1]
		}
	}
}

// holdOptions records which value holds the options of pavedroad that were set since site first.
func (w *walker) holdOptions(first int, holder Value) {
	for i := first; i < len(w.fn.Sites); i++ {
		if s := &w.fn.Sites[i]; s.Notes[note.Role] == note.RoleField && s.Recv.Kind == Unknown {
			s.Recv = Value{Kind: holder.Kind, Index: holder.Index, Text: holder.Text, Of: holder.Of}
		}
	}
}

// foreignKey adds the site of a library's function that is not in the catalogue
// but declares that it sets a key, or that it takes an AWS client token.
func (w *walker) foreignKey(f *types.Func, recv Value, args []Value, call *ast.CallExpr) {
	site := Site{Pos: w.position(call.Pos()), Func: f.Origin().FullName(), Recv: recv, Args: args}
	params := f.Signature().Params()
	name := strings.TrimPrefix(strings.TrimPrefix(f.Name(), "With"), "Set")
	if catalog.IsKeyField(name) && len(args) > 0 {
		site.Effects = []catalog.Effect{catalog.SetKey}
		site.Roles = map[catalog.Role]Value{catalog.Key: {Kind: Const, Text: name}, catalog.Value: args[len(args)-1]}
		w.site(site)
		return
	}
	if !strings.HasPrefix(pkgPath(f), "github.com/aws/aws-sdk-go") || f.Signature().Recv() == nil {
		return
	}
	for i := range min(params.Len(), len(args)) {
		if takesToken(params.At(i).Type(), strings.TrimSuffix(f.Name(), "WithContext")) {
			site.Effects, site.Notes = []catalog.Effect{catalog.Mutate}, map[string]string{note.Keyed: "true"}
			if !slices.ContainsFunc([]string{"Run", "Start", "Purchase", "Request"}, func(verb string) bool { return strings.HasPrefix(f.Name(), verb) }) {
				site.Notes[note.Minor] = "true" // most operations create or update a resource by its name
			}
			site.Roles = map[catalog.Role]Value{catalog.Value: args[i]}
			if selector, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr); ok {
				site.Pos = w.position(selector.Sel.Pos())
			}
			w.site(site)
		}
	}
}

// takesToken reports whether a type is the input of an AWS operation and has a
// field for a client token.
func takesToken(t types.Type, operation string) bool {
	n := named(t)
	if n == nil || n.Obj().Name() != operation+"Input" || strings.HasPrefix(operation, "Get") ||
		strings.HasPrefix(operation, "List") || strings.HasPrefix(operation, "Describe") {
		return false
	}
	if s, ok := n.Underlying().(*types.Struct); ok {
		for field := range s.Fields() {
			if catalog.IsKeyField(field.Name()) {
				return true
			}
		}
	}
	return false
}

// lineage returns the encoded graph of a declaration's values.
func (w *walker) lineage(decl *ast.FuncDecl) []byte {
	if slices.Contains(w.out.Skipped, w.fn.Key) {
		return nil
	}
	return w.lineageSource().Build(w.fn.Key, w.sig, decl.Body).Encode()
}

func (w *walker) lineageSource() *lineage.Source {
	if w.source == nil {
		w.source = &lineage.Source{Fset: w.pkg.Fset, Info: w.info(), Own: w.Own, Literals: w.summarizer.literals,
			Lookup: func(call *ast.CallExpr) (e catalog.Entry) {
				if f, ok := w.callee(call).(*types.Func); ok {
					e, _ = w.Catalog.Lookup(f.Origin().FullName())
				} else if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
					e, _ = w.guess(selector, len(call.Args))
				}
				return e
			},
			Counts: func(loop ast.Stmt) bool {
				body, _ := w.countingLoop(loop)
				return body != nil
			}}
		if w.pkg.Events {
			w.source.Types = w.described
		}
	}
	return w.source
}
