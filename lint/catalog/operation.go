package catalog

import (
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"
)

// An operation describes many functions of an SDK at once, by the type of their last parameter. The line
//
//	operation github.com/stripe/stripe-go/v82.Params *.Get*,*.List*  none
//
// says that a function named Get… or List… has no effect if that type embeds stripe.Params.
type operation struct {
	params   family   // the struct that the parameter's type embeds
	patterns []string // path.Match patterns for the parameter's type and the function, as in CustomerParams.Get
	entry    Entry
}

// Operation returns the entry of an unlisted SDK function that is recognised by the type of
// its last parameter. That parameter has the role [Value].
func (c *Catalog) Operation(f *types.Func) (Entry, bool) {
	params := paramsType(f)
	if params == nil {
		return Entry{}, false
	}
	for _, o := range c.operations {
		if embeds(params, o.params) && o.matches(params.Obj().Name()+"."+f.Name()) {
			e := o.entry
			e.Func = f.Origin().FullName()
			e.Args = maps.Clone(e.Args) // all functions of the operation share the original map
			e.Args[Value] = f.Signature().Params().Len() - 1
			hasEffect := len(e.Effects) > 0 // a line with the effect none exempts the function from the later lines
			return e, hasEffect
		}
	}
	return Entry{}, false
}

// paramsType returns T if the function's last parameter is a *T, and T is declared in the
// function's package or in a package above it. Otherwise it returns nil.
func paramsType(f *types.Func) *types.Named {
	last := f.Signature().Params().Len() - 1
	if last < 0 || f.Pkg() == nil {
		return nil
	}
	pointer, ok := f.Signature().Params().At(last).Type().(*types.Pointer)
	if !ok {
		return nil
	}
	params, ok := types.Unalias(pointer.Elem()).(*types.Named)
	if !ok || params.Obj().Pkg() == nil {
		return nil
	}
	if !strings.HasPrefix(f.Pkg().Path()+"/", params.Obj().Pkg().Path()+"/") {
		return nil
	}
	return params
}

// matches reports whether a pattern of the operation matches a name of the form TYPE.FUNCTION.
func (o operation) matches(name string) bool {
	return slices.ContainsFunc(o.patterns, func(pattern string) bool {
		matched, _ := path.Match(pattern, name) // a malformed pattern matches nothing
		return matched
	})
}

func embeds(t *types.Named, embedded family) bool {
	s, ok := t.Underlying().(*types.Struct)
	return ok && slices.ContainsFunc(slices.Collect(s.Fields()), func(field *types.Var) bool {
		if !field.Embedded() {
			return false
		}
		name, _ := cutMajor(typeName(field.Type(), false))
		return name == embedded
	})
}
