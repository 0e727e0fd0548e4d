package catalog

import (
	"fmt"
	"go/types"
	"slices"
	"strings"
)

// Check returns an error unless the entry fits the function's signature: each argument with a role must
// exist and have a suitable type, and each effect must have the roles that it needs.
// Check cannot tell whether the function really has the effects.
func (e Entry) Check(f *types.Func) error {
	signature := f.Signature()
	for role, index := range e.Args {
		t, err := argument(signature, index)
		if err != nil {
			return fmt.Errorf("%s: %s: %w", e.Func, role, err)
		}
		if !role.accepts(t, e) {
			return fmt.Errorf("%s: %s=%d is of type %s, want %s", e.Func, role, index, t, role.want())
		}
	}
	for _, effect := range e.Effects {
		if missing := effect.lacks(e, signature); missing != "" {
			return fmt.Errorf("%s: %s: want %s", e.Func, effect, missing)
		}
	}
	return nil
}

// argument returns the type of an argument. For a variadic parameter, it returns the type of one element.
func argument(s *types.Signature, index int) (types.Type, error) {
	switch {
	case index == Receiver && s.Recv() != nil:
		return s.Recv().Type(), nil
	case index == Receiver:
		return nil, fmt.Errorf("recv is given, but the function has no receiver")
	case index < 0 || index >= s.Params().Len():
		return nil, fmt.Errorf("argument %d is out of range: the function has %d, counted from 0", index, s.Params().Len())
	}
	t := s.Params().At(index).Type()
	if slice, ok := t.(*types.Slice); ok && s.Variadic() && index == s.Params().Len()-1 {
		t = slice.Elem()
	}
	return t, nil
}

// want describes the type that an argument with the role must have.
func (r Role) want() string {
	switch r {
	case Func:
		return "a function"
	case Auto:
		return "a bool"
	case Tx:
		return "a transaction"
	case Req:
		return "a request"
	case Publisher:
		return "a type with a Publish method"
	case Value, Message:
		return "a type that can hold the value"
	}
	return "a string"
}

// accepts reports whether an argument of the type can have the role.
func (r Role) accepts(t types.Type, e Entry) bool {
	takesAnyType := r == Value || r == Message
	switch under := t.Underlying().(type) {
	case *types.Interface:
		switch {
		case isContext(t):
			return r == Tx && e.Notes["pool"] == "maybe" // a context may or may not hold a transaction
		case r == Publisher:
			publish, _, _ := types.LookupFieldOrMethod(t, false, nil, "Publish")
			return publish != nil
		}
		return under.Empty() || takesAnyType || r == Func || r == Tx || r == Req
	case *types.Basic:
		isString, isBool := under.Info()&types.IsString != 0, under.Info()&types.IsBoolean != 0
		if r == Auto {
			return isBool
		}
		return takesAnyType || (r.isText() && isString)
	case *types.Slice:
		mayBeList := r == Func || r == Method || r == Key || r == Topic || r == Path
		return takesAnyType || (mayBeList && r.accepts(under.Elem(), e))
	case *types.Signature:
		return takesAnyType || r == Func
	case *types.Map:
		return takesAnyType || r == Key
	}
	// The remaining types are mostly structs and pointers.
	if r == Func { // an object with methods may be a handler
		return types.NewMethodSet(t).Len() > 0
	}
	return takesAnyType || r == Tx || r == Req || r == Publisher
}

func (r Role) isText() bool {
	switch r {
	case SQL, Method, Path, Key, Topic, Table, Command:
		return true
	}
	return false
}

func isContext(t types.Type) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Name() == "Context" && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == "context"
}

// lacks names the argument or result that the effect needs and the entry does not give, or returns "".
func (f Effect) lacks(e Entry, s *types.Signature) string {
	has := func(roles ...Role) bool { // reports whether the entry gives any of the roles
		return slices.ContainsFunc(roles, func(r Role) bool { _, ok := e.Args[r]; return ok })
	}
	switch f {
	case Query:
		// A function without a string parameter runs a text that it got earlier, as a prepared statement does.
		locatesText := has(SQL) || e.Notes["sql-field"] != ""
		if !locatesText && takesString(s) {
			return "argument sql"
		}
	case Prepare:
		return unless(has(SQL), "argument sql")
	case Begin:
		returnsValue := s.Results().Len() > 0 && s.Results().At(0).Type().String() != "error"
		return unless(has(Tx) || returnsValue, "a result of a transaction type")
	case Commit, Rollback, BindTx, OutboxPublisher:
		return unless(has(Tx), "argument tx")
	case RunTx, Consume, Retry, Run, Middleware:
		return unless(has(Func), "argument func")
	case Route:
		// The handler may also be a field of argument value, or come from another call in a chain that names the method.
		return unless(has(Func, Value, Method), "argument func")
	case Request:
		return unless(has(Method, Path), "argument method or path")
	case Send:
		return unless(has(Req) || e.Notes["method"] != "", "argument request")
	case WrapRequest:
		return unless(has(Req), "argument request")
	case WrapPublisher:
		return unless(has(Publisher), "argument publisher")
	case OpenTable:
		return unless(has(Table, Tx), "argument table")
	case SetBody:
		return unless(has(Value), "argument value")
	}
	return ""
}

// unless returns "" if a requirement is met, and otherwise the text that names the requirement.
func unless(ok bool, want string) string {
	if ok {
		return ""
	}
	return want
}

// takesString reports whether the type of a parameter ends in "string", as string and []string do.
func takesString(s *types.Signature) bool {
	for v := range s.Params().Variables() {
		if strings.HasSuffix(v.Type().String(), "string") {
			return true
		}
	}
	return false
}
