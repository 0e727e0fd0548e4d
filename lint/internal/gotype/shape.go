package gotype

import (
	"cmp"
	"fmt"
	"go/types"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/lineage"
)

// The keys of the struct tags that name encoded fields.
const (
	jsonTag = "json"
	avroTag = "avro"
)

// A shaper turns Go types into shapes by the rules of encoding/json.
type shaper struct {
	tag    string
	shapes []codefacts.Shape
	known  typeutil.Map
	locate func(*types.Var, *codefacts.Field)
}

// shape returns the index of a type's shape.
func (s *shaper) shape(t types.Type) int {
	t = types.Unalias(t)
	if i, ok := s.known.At(t).(int); ok {
		return i
	}
	i := len(s.shapes)
	s.known.Set(t, i)
	s.shapes = append(s.shapes, codefacts.Shape{})
	out := s.plain(t)
	out.Type, out.Name = typeKey(t), "struct"
	if _, anonymous := t.(*types.Struct); !anonymous {
		out.Name = types.TypeString(t, (*types.Package).Name)
	}
	switch pointer := types.NewPointer(t); {
	case types.IsInterface(t), s.tag != jsonTag:
	case typeKey(lineage.Deref(t)) == "time.Time":
		out.Writes, out.Reads = codefacts.String, codefacts.String
		out.Format = "date-time"
	default:
		switch {
		case has(t, "MarshalJSON") || has(pointer, "MarshalJSON"):
			out.Writes = codefacts.Opaque
		case has(t, "MarshalText"):
			out.Writes = codefacts.String
		case has(pointer, "MarshalText") && out.Writes != codefacts.String: // called only if the value is addressable
			out.Writes = codefacts.Opaque
		}
		switch {
		case has(pointer, "UnmarshalJSON"):
			out.Reads = codefacts.Opaque
		case has(pointer, "UnmarshalText"):
			out.Reads = codefacts.String
		}
	}
	out.Broken = isBroken(t)
	s.shapes[i] = out
	return i
}

// plain returns the shape of a type without its methods.
func (s *shaper) plain(t types.Type) (out codefacts.Shape) {
	switch u := t.Underlying().(type) {
	case *types.Basic:
		switch {
		case typeKey(t) == "encoding/json.Number":
			return codefacts.Shape{Writes: codefacts.Number, Reads: codefacts.Several}
		case u.Info()&types.IsBoolean != 0:
			out.Writes = codefacts.Boolean
		case u.Info()&(types.IsInteger|types.IsFloat) != 0:
			out.Writes = codefacts.Number
			out.Integer = u.Info()&types.IsInteger != 0
		case u.Info()&types.IsString != 0:
			out.Writes = codefacts.String
		}
	case *types.Pointer:
		out = codefacts.Shape{Writes: codefacts.Pointer, Nullable: true, Elem: s.shape(u.Elem())}
	case *types.Slice:
		if elem := types.NewPointer(u.Elem()); isByte(u.Elem()) && !has(elem, "MarshalJSON") && !has(elem, "MarshalText") {
			return codefacts.Shape{Writes: codefacts.String, Reads: codefacts.Several, Nullable: true}
		}
		out = codefacts.Shape{Writes: codefacts.Array, Nullable: true, Elem: s.shape(u.Elem())}
	case *types.Array:
		out = codefacts.Shape{Writes: codefacts.Array, Elem: s.shape(u.Elem())}
	case *types.Map:
		out = codefacts.Shape{Writes: codefacts.Map, Nullable: true, Elem: s.shape(u.Elem())}
	case *types.Struct:
		members, complete := members(u, s.tag)
		for _, m := range members {
			f := codefacts.Field{Name: m.name, Go: m.Name(), Shape: s.member(m), Optional: m.optional}
			s.locate(m.Origin(), &f)
			out.Fields = append(out.Fields, f)
		}
		if complete {
			out.Writes = codefacts.Struct
		}
	}
	out.Reads = out.Writes
	return out
}

// member returns the shape of a field. The option "string" quotes a scalar, also behind one pointer.
func (s *shaper) member(m member) int {
	t := lineage.Deref(m.Type())
	if _, scalar := t.Underlying().(*types.Basic); !m.quoted || !scalar {
		return s.shape(m.Type())
	}
	i := s.shape(t)
	quoted := s.shapes[i]
	for _, kind := range []*codefacts.JSONKind{&quoted.Writes, &quoted.Reads} {
		if *kind != codefacts.Opaque {
			*kind = codefacts.String
		}
	}
	quoted.Nullable = t != types.Unalias(m.Type())
	s.shapes = append(s.shapes, quoted)
	return len(s.shapes) - 1
}

type member struct {
	*types.Var
	name           string
	tagged, quoted bool
	optional       bool
}

// members returns the fields that a struct is encoded with. Of several with one name the least
// deeply embedded wins, then the tagged one; a tie hides all. The list is not complete
// if an embedded type is missing.
func members(root *types.Struct, key string) (out []member, complete bool) {
	complete = true
	visited, taken := map[types.Type]bool{}, map[string]bool{}
	mayBeNil := map[types.Type]bool{} // structs that are embedded through a pointer
	for level := []types.Type{root}; len(level) > 0; {
		var found []member
		var next []types.Type
		for _, t := range level {
			if visited[t] {
				continue
			}
			visited[t] = true
			twice := slices.Contains(level[slices.Index(level, t)+1:], t)
			fields := t.Underlying().(*types.Struct)
			for i := range fields.NumFields() {
				f, tag := fields.Field(i), reflect.StructTag(fields.Tag(i)).Get(key)
				inner := lineage.Deref(f.Type())
				_, isStruct := inner.Underlying().(*types.Struct)
				options := strings.Split(tag, ",")
				name := validName(options[0])
				switch {
				case tag == "-":
				case f.Embedded() && inner.Underlying() == types.Typ[types.Invalid]:
					complete = false
				case f.Embedded() && isStruct && name == "":
					next = append(next, inner)
					isPointer := inner != types.Unalias(f.Type())
					mayBeNil[inner] = mayBeNil[inner] || mayBeNil[t] || isPointer
				case f.Exported() || f.Embedded() && isStruct:
					optional := mayBeNil[t] || mayOmit(f.Type(), options[1:])
					m := member{f, cmp.Or(name, f.Name()), name != "", slices.Contains(options[1:], "string"), optional}
					if found = append(found, m); twice {
						found = append(found, m)
					}
				}
			}
		}
		rivals, tagged := map[string]int{}, map[string]int{}
		for _, m := range found {
			if rivals[m.name]++; m.tagged {
				tagged[m.name]++
			}
		}
		for _, m := range found {
			if !taken[m.name] && (rivals[m.name] == 1 || m.tagged && tagged[m.name] == 1) {
				out = append(out, m)
			}
		}
		for name := range rivals {
			taken[name] = true
		}
		level = next
	}
	return out, complete
}

// mayOmit reports whether the options of a tag drop some values of a type. A struct is never empty.
func mayOmit(t types.Type, options []string) bool {
	_, isStruct := t.Underlying().(*types.Struct)
	return slices.Contains(options, "omitzero") || slices.Contains(options, "omitempty") && !isStruct
}

func isBroken(t types.Type) bool {
	if container, ok := t.(interface{ Elem() types.Type }); ok {
		return isBroken(container.Elem())
	}
	return t.Underlying() == types.Typ[types.Invalid]
}

// validName returns the name of a tag, or "" if encoding/json ignores it.
func validName(name string) string {
	if strings.ContainsFunc(name, func(c rune) bool {
		return !strings.ContainsRune("!#$%&()*+-./:;<=>?@[]^_{|}~ ", c) && !unicode.IsLetter(c) && !unicode.IsDigit(c)
	}) {
		return ""
	}
	return name
}

// has reports whether a type has one of the methods that encoding/json calls.
func has(t types.Type, method string) bool {
	found, _, _ := types.LookupFieldOrMethod(t, false, nil, method)
	f, ok := found.(*types.Func)
	return ok && f.Signature().Params().Len()+f.Signature().Results().Len() == 2
}

func isByte(t types.Type) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Kind() == types.Uint8
}

// typeKey returns the import path and name of a named type, or "".
func typeKey(t types.Type) string {
	if n, ok := t.(*types.Named); ok && n.Obj().Pkg() != nil {
		return n.Obj().Pkg().Path() + "." + n.Obj().Name()
	}
	return ""
}

// fieldKeys names the fields that the types of a package declare. Positions do not survive an
// import, so the declaring package lists them under these names.
func fieldKeys(p *types.Package) map[*types.Var]string {
	keys := map[*types.Var]string{}
	var visit func(t types.Type, key string)
	visit = func(t types.Type, key string) {
		switch t := t.(type) {
		case interface{ Elem() types.Type }:
			visit(t.Elem(), key)
		case *types.Struct:
			for f := range t.Fields() {
				if f.Pkg() == p && keys[f] == "" && (f.Exported() || f.Embedded()) {
					keys[f] = fmt.Sprint(key, ".", f.Name())
					visit(f.Type(), keys[f])
				}
			}
		}
	}
	for _, name := range p.Scope().Names() {
		if t, ok := p.Scope().Lookup(name).(*types.TypeName); ok {
			visit(t.Type().Underlying(), name)
		}
	}
	return keys
}
