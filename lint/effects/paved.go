package effects

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// pavedMethod adds a site for a method of pavedroad that is used as a value, such as m.Run
// in a list of loops: whoever gets the value calls it. The site has the notes, and no effect.
func (w *walker) pavedMethod(e *ast.SelectorExpr, f *types.Func, recv Value) {
	if entry, ok := w.sinks.catalog.Lookup(f.FullName()); ok && entry.Notes[note.Role] != "" && !w.isDead(entry.Notes, e) {
		w.site(Site{Pos: w.position(e.Sel.Pos()), Func: entry.Func, Notes: entry.Notes, Recv: recv, How: Later})
	}
}

// isDead reports whether a node starts a loop of pavedroad in an unexported function that
// its package never mentions.
func (w *walker) isDead(notes map[string]string, n ast.Node) bool {
	if notes[note.Role] != note.RoleRun {
		return false
	}
	for _, file := range w.pkg.Files {
		for _, d := range file.Decls {
			if decl, ok := d.(*ast.FuncDecl); ok && decl.Pos() <= n.Pos() && n.Pos() < decl.End() {
				name := decl.Name.Name
				return !decl.Name.IsExported() && name != "main" && name != "init" && !w.mentions(name)
			}
		}
	}
	return false
}

// mentions goes by name, so that a call through an interface counts.
func (w *walker) mentions(function string) bool {
	for _, obj := range w.info().Uses {
		if f, ok := obj.(*types.Func); ok && f.Name() == function && f.Pkg() == w.pkg.Types {
			return true
		}
	}
	return false
}

// pavedLiteral adds a site for a value of a type of pavedroad that has no constructor.
func (w *walker) pavedLiteral(e ast.Expr, t types.Type, v Value) {
	n := named(t)
	if n == nil || !strings.HasPrefix(pkgPath(n.Obj()), note.LibraryPackage) {
		return
	}
	if entry, ok := w.sinks.catalog.Lookup(qualified(n.Obj())); ok {
		w.site(Site{Pos: w.position(e.Pos()), Func: entry.Func, Notes: entry.Notes, Roles: map[catalog.Role]Value{catalog.Value: v}})
	}
}

// pavedList adds a site for each element of a list that is an option of pavedroad, and
// reports whether there is one.
func (w *walker) pavedList(field string, value ast.Expr) (found bool) {
	list, ok := value.(*ast.CompositeLit)
	if !ok || !strings.HasPrefix(field, note.LibraryPackage) {
		return false
	}
	for _, element := range list.Elts {
		var v Value
		if constant := w.info().Types[element].Value; constant != nil {
			v = Value{Kind: Const, Text: constText(constant)}
		}
		found = w.libraryField(element.Pos(), field, v)
	}
	return found
}
