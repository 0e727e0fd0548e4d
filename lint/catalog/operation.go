package catalog

import (
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"
)

// An operation describes the functions of an SDK that the data do not name, by their last parameter.
type operation struct {
	params   family   // the struct that the parameter's type embeds
	patterns []string // of TYPE.FUNCTION, for path.Match
	entry    Entry
}

// Operation returns what a function of an SDK does if the data do not name it, but describe
// its last parameter. That parameter has the role [Value].
func (c *Catalog) Operation(f *types.Func) (Entry, bool) {
	last := f.Signature().Params().Len() - 1
	if last < 0 || f.Pkg() == nil {
		return Entry{}, false
	}
	pointer, ok := f.Signature().Params().At(last).Type().(*types.Pointer)
	if !ok {
		return Entry{}, false
	}
	params, ok := types.Unalias(pointer.Elem()).(*types.Named)
	if !ok || params.Obj().Pkg() == nil || !strings.HasPrefix(f.Pkg().Path()+"/", params.Obj().Pkg().Path()+"/") {
		return Entry{}, false
	}
	for _, o := range c.operations {
		if embeds(params, o.params) && slices.ContainsFunc(o.patterns, func(pattern string) bool {
			matched, _ := path.Match(pattern, params.Obj().Name()+"."+f.Name())
			return matched
		}) {
			e := o.entry
			e.Func, e.Args = f.Origin().FullName(), maps.Clone(e.Args)
			e.Args[Value] = last
			return e, len(e.Effects) > 0
		}
	}
	return Entry{}, false
}

func embeds(t *types.Named, embedded family) bool {
	s, ok := t.Underlying().(*types.Struct)
	return ok && slices.ContainsFunc(slices.Collect(s.Fields()), func(field *types.Var) bool {
		if !field.Embedded() {
			return false
		}
		name, _ := split(typeName(field.Type(), false))
		return name == embedded
	})
}
