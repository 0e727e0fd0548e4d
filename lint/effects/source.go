package effects

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"path"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/load"
)

// A source answers questions about the syntax and types of one package. It is read-only,
// and its answers do not depend on the order of a walk.
type source struct {
	pkg    *load.Package
	config Config
}

func (s *source) info() *types.Info { return s.pkg.Info }

// typeOf returns the type of an expression, or nil if the type is unknown.
func (s *source) typeOf(e ast.Expr) types.Type { return s.info().TypeOf(e) }

// constantOf returns the value of a constant expression, and otherwise nil.
func (s *source) constantOf(e ast.Expr) constant.Value { return s.info().Types[e].Value }

func (s *source) isNil(e ast.Expr) bool { return s.info().Types[e].IsNil() }

func (s *source) isType(e ast.Expr) bool { return s.info().Types[e].IsType() }

// object returns the object that an identifier defines or uses. The identifier may be nil.
func (s *source) object(id *ast.Ident) types.Object {
	if id == nil {
		return nil
	}
	if obj := s.info().Defs[id]; obj != nil {
		return obj
	}
	return s.info().Uses[id]
}

// callee returns the function, builtin or variable that a call names. It returns nil
// for a call of any other expression.
func (s *source) callee(call *ast.CallExpr) types.Object {
	switch f := uninstantiated(call.Fun).(type) {
	case *ast.Ident:
		return s.info().Uses[f]
	case *ast.SelectorExpr:
		if sel := s.info().Selections[f]; sel != nil {
			return sel.Obj()
		}
		return s.info().Uses[f.Sel]
	}
	return nil
}

// packageOf returns the imported package that an expression names, or nil.
func (s *source) packageOf(e ast.Expr) *types.Package {
	id, ok := ast.Unparen(e).(*ast.Ident)
	if !ok {
		return nil
	}
	if name, ok := s.info().Uses[id].(*types.PkgName); ok {
		return name.Imported()
	}
	return nil
}

// position ignores //line directives, which could move a finding out of a change.
func (s *source) position(pos token.Pos) evctl.Position {
	p := s.pkg.Fset.PositionFor(pos, false)
	return evctl.Position{File: s.config.File(p.Filename), Line: p.Line, Column: p.Column}
}

// place names a variable, a literal or a statement by its position: "main.go:12:3".
func (s *source) place(n ast.Node) string {
	p := s.pkg.Fset.PositionFor(n.Pos(), false)
	return naming.Place(path.Base(p.Filename), p.Line, p.Column)
}

// globalPlace is a place that is unique among all packages.
func (s *source) globalPlace(n ast.Node) string { return s.pkg.Path + "/" + s.place(n) }

// declarationAt returns the function declaration of the package that contains a position, or nil.
func (s *source) declarationAt(pos token.Pos) *ast.FuncDecl {
	for _, file := range s.pkg.Files {
		if pos < file.FileStart || pos > file.FileEnd {
			continue
		}
		for _, decl := range file.Decls {
			if function, ok := decl.(*ast.FuncDecl); ok && function.Pos() <= pos && pos < function.End() {
				return function
			}
		}
	}
	return nil
}

// reading returns how much of a package the loader reads.
// If the loader does not say, only the declarations count as read.
func (s *source) reading(path string) load.Reading {
	if s.pkg.Reading == nil {
		return load.Declarations
	}
	return s.pkg.Reading(path)
}

// isDependency reports whether a package is summarized although it is outside the repository.
func (s *source) isDependency(path string) bool { return s.reading(path) == load.Bodies }

// isOwnPackage reports whether a package is summarized, as part of the repository or as a
// dependency. Every other package is a library.
func (s *source) isOwnPackage(path string) bool { return s.config.Own(path) || s.isDependency(path) }

// isOwn reports whether a summarized package declares an object.
func (s *source) isOwn(obj types.Object) bool { return s.isOwnPackage(pkgPath(obj)) }

// inRepository reports whether a package of the repository declares an object.
func (s *source) inRepository(obj types.Object) bool {
	return s.isOwn(obj) && !s.isDependency(pkgPath(obj))
}

// ownType returns the name of the type T in T, *T, []T or another container of T, if a
// summarized package declares T. Otherwise it returns "".
func (s *source) ownType(t types.Type) string {
	const maxNesting = 3
	for range maxNesting {
		n := named(t)
		if n == nil {
			t = elem(t)
			continue
		}
		if n.Obj().Pkg() == nil || !s.isOwn(n.Obj()) {
			return ""
		}
		return qualified(n.Obj())
	}
	return ""
}

// isTimerOrDone reports whether a channel is a timer or ctx.Done(). A receive from such a
// channel does not show that any work is done.
func (s *source) isTimerOrDone(channel ast.Expr) bool {
	if isTypeNamed(elem(s.typeOf(channel)), "time", "Time") {
		return true
	}
	call, ok := ast.Unparen(channel).(*ast.CallExpr)
	if !ok {
		return false
	}
	f, ok := s.callee(call).(*types.Func)
	return ok && f.Name() == "Done" && pkgPath(f) == "context"
}

// neverReturns reports whether an expression is a call that panics or ends the program.
func (s *source) neverReturns(e ast.Expr) bool {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	if !ok {
		return false
	}
	switch f := s.callee(call).(type) {
	case *types.Builtin:
		return f.Name() == "panic"
	case *types.Func:
		return s.callStops(f, call)
	}
	return false
}

// callStops is neverReturns for a call of the declared function f, which it judges by name.
func (s *source) callStops(f *types.Func, call *ast.CallExpr) bool {
	switch f.Name() {
	case "Exit", "Goexit":
		return pkgPath(f) == "os" || pkgPath(f) == "runtime"
	case "Fatal", "Fatalf", "Fatalln", "Fatalw", "Panic", "Panicf", "Panicln", "Panicw":
		// A library's function or any method of this name is taken for a logger, which always stops.
		// An own function, such as Fatal(err), may test its argument first.
		mayBeCheck := s.isOwn(f) && f.Signature().Recv() == nil
		return !mayBeCheck
	}
	method, ok := call.Fun.(*ast.SelectorExpr) // log.Fatal().Err(err).Msg("…") stops because of its receiver
	return ok && s.neverReturns(method.X)
}

// isGlobal reports whether an object is declared at package level.
func isGlobal(obj types.Object) bool {
	return obj.Pkg() != nil && obj.Parent() == obj.Pkg().Scope()
}
