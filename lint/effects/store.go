package effects

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/internal/note"
)

// store records the assignment of a value to a field or package variable that
// is or wraps an interface. The site is no step, because it has no effect.
func (w *walker) store(name string, into types.Type, e ast.Expr, v Value, literal string) {
	w.storeTexts(name, into, e, v)
	if !hasImplementers(into) && !w.wrapsInterface(into) || w.isNil(e) || len(w.fn.Sites) >= maxSites {
		return
	}
	notes := map[string]string{note.Store: name, note.Literal: literal}
	w.convert(into, w.info().TypeOf(e))
	w.fn.Sites = append(w.fn.Sites, Site{Pos: w.position(e.Pos()), Notes: notes, Args: []Value{w.typed(into, e, v)}})
}

// hasImplementers reports whether a type is an interface whose calls are resolved.
func hasImplementers(t types.Type) bool {
	if t == nil {
		return false
	}
	i, ok := t.Underlying().(*types.Interface)
	n := named(t)
	return ok && i.NumMethods() > 0 && (n == nil || n.Obj().Pkg() != nil && pkgPath(n.Obj()) != "context")
}

// typed adds the concrete type to a value that is converted to an interface.
func (w *walker) typed(into types.Type, e ast.Expr, v Value) Value {
	if w.isNil(e) && hasImplementers(into) {
		return Value{Text: note.Nil}
	}
	from := w.info().TypeOf(e)
	if from == nil || !hasImplementers(into) || isInterface(from) {
		return v
	}
	if n := named(from); n != nil && (w.Own(pkgPath(n.Obj())) || w.seen["library "+qualified(n.Obj())]) {
		v.Type = qualified(n.Obj())
	}
	return v
}

const natsSubject = "github.com/nats-io/nats.go.Msg.Subject"

// addressed marks a message whose field makes it an SMS, or gives it a subject from elsewhere. The mark comes first,
// so that the limit on parts keeps it.
func addressed(message Value, field string, v Value) Value {
	switch {
	case field == natsSubject && (v.Kind == Field || v.Kind == Param):
		message.Parts = append([]Value{{Kind: Field, Text: note.Subject, Parts: []Value{v.cut(0)}}}, message.Parts...)
	case strings.HasSuffix(field, "/sns.PublishInput.PhoneNumber"):
		message.Parts = append([]Value{{Kind: Field, Text: note.Phone}}, message.Parts...)
	}
	return message
}

// storeField records an assignment to a field.
func (w *walker) storeField(lhs *ast.SelectorExpr, field Value, rhs ast.Expr, v Value) {
	if field.Kind != Field && field.Kind != Global {
		return
	}
	w.store(field.Text, w.info().TypeOf(lhs), rhs, v, "")
	if id, ok := lhs.X.(*ast.Ident); ok {
		if held, ok := w.env[w.object(id)]; ok {
			w.env[w.object(id)] = addressed(held, field.Text, v)
		}
	}
}

// returned adds the concrete type to the first result of the function.
func (w *walker) returned(e ast.Expr, v Value) Value {
	if w.sig.Results().Len() == 0 {
		return v
	}
	return w.typed(w.sig.Results().At(0).Type(), e, v)
}

// wrapsInterface reports whether a type is a struct of the repository with a
// field of interface type.
func (w *walker) wrapsInterface(t types.Type) bool {
	if w.ownType(t) == "" || named(t) == nil {
		return false
	}
	s, ok := named(t).Underlying().(*types.Struct)
	for i := 0; ok && i < s.NumFields(); i++ {
		if hasImplementers(s.Field(i).Type()) {
			return true
		}
	}
	return false
}

// noteModels gives the arguments of a database library's function the type parameter that they are or hold,
// which linking replaces for each instance.
func (w *walker) noteModels(f *types.Func, call *ast.CallExpr, args []Value) {
	for i := 0; i < len(args) && w.sinks.drivers[pkgPath(f)]; i++ {
		t := w.info().TypeOf(call.Args[i])
		for depth := 0; t != nil && !isTypeParam(t) && depth < 3; depth++ {
			if p, ok := t.(*types.Pointer); ok {
				t = p.Elem()
			} else {
				t = elem(t)
			}
		}
		if args[i].Type == "" && isTypeParam(t) {
			args[i].Type = text(t)
		}
	}
}
