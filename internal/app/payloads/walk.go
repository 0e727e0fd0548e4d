package payloads

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text/suggest"
)

// A view is what one schema version says at one place of a payload.
type view struct {
	*jsonschema.Projection
	schema *evctl.Schema
	at     *jsonschema.Location
	path   string // in the schema's spelling
}

func (v view) step(to *jsonschema.Location, token string) view {
	v.at, v.path = to, v.path+"/"+jsondoc.EscapePointer(token)
	return v
}

func (v view) admits(kind jsondoc.Kind, absent ...string) bool {
	return jsonschema.Admits(v.Projection, v.at, kind, absent...)
}

// kinds returns the JSON types that may stand at the place.
func (v view) kinds() []jsondoc.Kind {
	all := []jsondoc.Kind{jsondoc.Object, jsondoc.Array, jsondoc.String, jsondoc.Number, jsondoc.Bool, jsondoc.Null}
	return slices.DeleteFunc(all, func(k jsondoc.Kind) bool { return !v.admits(k) })
}

// A place is a field of the payload's type, or the type itself.
type place struct {
	name, path string
	position   evctl.Position // zero for the type itself
}

// A remark is a fault, or what cannot be known.
type remark struct {
	place
	kind, message string
}

const undecided = "undecided"

// A Read is a field that a consumer decodes.
type Read struct {
	Event, Path string
	position    evctl.Position
}

// A walk compares one payload with versions of its schema. A part is at fault if it fits none.
type walk struct {
	codefacts.Payload
	against   string // names the versions
	remarks   []remark
	reads     []Read
	isPartial bool // the schema has names that the type lacks
	stack     []visit
	visits    int
}

type visit struct {
	shape int
	views []view
}

// maxVisits bounds the fields of one payload, nested ones included.
const maxVisits = 20_000

func (w *walk) remark(at place, kind, format string, args ...any) {
	w.remarks = append(w.remarks, remark{at, kind, at.name + " " + fmt.Sprintf(format, args...)})
}

func (w *walk) failed() bool {
	return slices.ContainsFunc(w.remarks, func(r remark) bool { return r.kind != undecided })
}

func (w *walk) verb() string {
	if w.Consumer {
		return "decodes"
	}
	return "writes"
}

func (w *walk) value(shape int, views []view, at place) {
	if !w.descend(shape, views, at) {
		for _, v := range views {
			w.reads = append(w.reads, Read{v.schema.Subject, v.path, at.position})
		}
	}
}

// descend compares a value, and reports whether it went on to the value's parts.
func (w *walk) descend(shape int, views []view, at place) bool {
	if w.visits++; w.visits > maxVisits {
		if w.visits == maxVisits+1 {
			w.remark(place{name: "the payload"}, undecided, "has more than %d fields", maxVisits)
		}
		return false
	}
	recurs := slices.ContainsFunc(w.stack, func(v visit) bool {
		return v.shape == shape && slices.EqualFunc(v.views, views, func(a, b view) bool { return a.at == b.at })
	})
	if recurs || !slices.ContainsFunc(views, func(v view) bool { return v.at != nil }) {
		return false
	}
	w.stack = append(w.stack, visit{shape, views})
	defer func() { w.stack = w.stack[:len(w.stack)-1] }()

	s, kind := w.Resolve(shape)
	switch kind {
	case codefacts.Several:
		return false
	case codefacts.Opaque:
		if slices.ContainsFunc(views, func(v view) bool { return !v.Facts(v.at).Free || !v.admits(jsondoc.Object) }) {
			w.remark(at, undecided, "has the type %s, whose JSON is not known%s", s.Name, strings.TrimSuffix(": "+s.Unknown, ": "))
		}
		return false
	}
	has := jsonKind(kind)
	fitting := slices.DeleteFunc(slices.Clone(views), func(v view) bool { return !v.admits(has) })
	if len(fitting) == 0 {
		if want := views[len(views)-1].kinds(); !s.Nullable || !slices.Equal(want, []jsondoc.Kind{jsondoc.Null}) {
			w.remark(at, "type", "%s a JSON %s, but %s has %s%s", w.verb(), has, w.against, either(want), where(at.path))
		}
		return false
	}
	switch kind {
	case codefacts.Struct:
		w.fields(s, fitting, at)
		return true
	case codefacts.Array, codefacts.Map:
		return w.elements(s, kind, fitting, at)
	}
	return false
}

func (w *walk) elements(s codefacts.Shape, kind codefacts.JSONKind, views []view, at place) bool {
	var next []view
	for _, v := range views {
		to := v.Item(v.at, v.Prefix())
		alike := to == v.Item(v.at, 0)
		if kind == codefacts.Map {
			known := v.Facts(v.at)
			to, alike = v.Unlisted(v.at), len(known.Names)+len(known.Patterns) == 0
		}
		if !alike {
			w.remark(at, undecided, "has the type %s, which does not show the members that %s lists", s.Name, w.against)
			return false
		}
		if v = v.step(to, "*"); len(v.kinds()) > 0 {
			next = append(next, v)
		}
	}
	at.path += "/*"
	w.value(s.Elem, next, at)
	return true
}

func (w *walk) fields(s codefacts.Shape, views []view, at place) {
	var unwritten []string
	for _, v := range views {
		unwritten = append(unwritten, slices.DeleteFunc(v.Facts(v.at).Names, func(name string) bool {
			return slices.ContainsFunc(s.Fields, func(f codefacts.Field) bool { return f.Name == name })
		})...)
	}
	w.isPartial = w.isPartial || len(unwritten) > 0
	for _, f := range s.Fields {
		field := place{s.Name + "." + f.Go, at.path + "/" + jsondoc.EscapePointer(f.Name), cmp.Or(f.Position, at.position)}
		var next []view
		for _, v := range views {
			next = append(next, w.members(v, f.Name)...)
		}
		if len(next) == 0 {
			w.remark(field, "name", "%s %q, which %s does not have%s%s", w.verb(), f.Name, w.against, where(at.path), suggest.Hint(f.Name, unwritten))
			continue
		}
		w.value(f.Shape, next, field)
	}
	if v := views[0]; !w.Consumer && !v.admits(jsondoc.Object, unwritten...) {
		required := slices.DeleteFunc(slices.Clone(unwritten), func(name string) bool { return v.admits(jsondoc.Object, name) })
		for _, name := range required {
			w.remark(place{s.Name, at.path + "/" + jsondoc.EscapePointer(name), at.position}, "required", "never writes %q, which %s requires%s", name, w.against, where(at.path))
		}
		if len(required) == 0 {
			w.remark(place{s.Name, at.path, at.position}, "required", "lacks a required name of each alternative that %s has%s", w.against, where(at.path))
		}
	}
}

// members returns the members of an object that a field stands for. Decoding ignores case.
func (w *walk) members(v view, field string) (out []view) {
	known := v.Facts(v.at)
	names := slices.DeleteFunc(known.Names, func(name string) bool { return name != field && (!w.Consumer || !strings.EqualFold(name, field)) })
	if len(names) == 0 && (known.Free || known.All || slices.ContainsFunc(known.Patterns, func(pattern string) bool {
		matches, err := jsonschema.NewMatcher(pattern)(field)
		return matches || err != nil
	})) {
		names = []string{field}
	}
	for _, name := range names {
		if member := v.step(v.Member(v.at, name), name); len(member.kinds()) > 0 {
			out = append(out, member)
		}
	}
	return out
}

func jsonKind(kind codefacts.JSONKind) jsondoc.Kind {
	switch kind {
	case codefacts.Boolean:
		return jsondoc.Bool
	case codefacts.Number:
		return jsondoc.Number
	case codefacts.String:
		return jsondoc.String
	case codefacts.Array:
		return jsondoc.Array
	}
	return jsondoc.Object
}

func either(kinds []jsondoc.Kind) string {
	var names []string
	for _, k := range kinds {
		names = append(names, k.String())
	}
	return "the type " + strings.Join(names, " or ")
}

func where(path string) string {
	if path == "" {
		return ""
	}
	return " at " + path
}
