// Package protoedit tells, without compiling, where an edit of a Protobuf schema can have findings
// that the base branch lacks, and which published states show them.
//
// The engine compares pairs of types, member by member. So a type that the edit leaves alone has
// only old findings, as long as it keeps its partners. A field whose number and name no partner
// ever had adds no finding, and such an enum value adds only its own. Any other difference opens
// its type. An edit that may pair types anew has no bounds, and needs the full comparison.
package protoedit

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// An Edit is the difference between a new schema and the last published state.
type Edit struct {
	reader        *Reader
	states        []*evctl.Schema
	past          past
	before, after map[string]*protobuf.SketchedType
	partners      map[string][]string

	changed map[string]bool // the types that differ
	open    map[string]bool // the types, of both sides, in which any finding may be new
	paths   map[string]bool // of the findings that may be new outside the open types
	atPaths []string        // the past types that those findings are about
}

// Read returns the edit that follows the states, which are oldest first; nil if it has no bounds.
// The last state and the new schema must compile.
func (r *Reader) Read(states []*evctl.Schema, next *evctl.Schema) *Edit {
	base := states[len(states)-1]
	e := &Edit{
		reader: r, states: states, before: typesOf(r.files(base)), after: typesOf(r.files(next)),
		past:    past{types: map[string]*pastType{}, files: map[*protobuf.Sketch]bool{}, roots: map[*protobuf.Sketch]bool{}},
		changed: map[string]bool{}, open: map[string]bool{}, paths: map[string]bool{},
	}
	if !isSketched(next, r.files(next)) || !slices.Equal(base.Opaque, next.Opaque) || !e.readPast(base, next) {
		return nil
	}
	was, is := r.sketch(base), r.sketch(next)
	e.partners = e.past.partners(is, e.after)
	if !e.boundFile(was, is) {
		return nil
	}
	for name, t := range e.after {
		old := e.before[name]
		if old == nil && e.partners[name] == nil {
			continue
		}
		staysInPlace := old != nil && old.Kind == t.Kind && (old.File == was) == (t.File == is)
		if !staysInPlace || !e.boundType(old, t) {
			return nil
		}
	}
	for _, t := range e.after {
		if !e.boundHolder(t) {
			return nil
		}
	}
	return e
}

// isSketched reports whether the sketches hold all that the engine compares of a schema.
func isSketched(s *evctl.Schema, files []*protobuf.Sketch) bool {
	isIrregular := func(file *protobuf.Sketch) bool { return file.Irregular }
	return s.Format == evctl.Protobuf && s.Message == "" && !files[0].Extends && !slices.ContainsFunc(files, isIrregular)
}

// readPast fails also if a state lacks an edited import, since such a state borrows the new schema's.
func (e *Edit) readPast(base, next *evctl.Schema) bool {
	var edited []string
	for name, ref := range next.Refs {
		if was := base.Refs[name]; was == nil || !bytes.Equal(was.Text, ref.Text) {
			edited = append(edited, name)
		}
	}
	for _, state := range e.states {
		files := e.reader.files(state)
		if !isSketched(state, files) {
			return false
		}
		for i, file := range files {
			if slices.ContainsFunc(edited, func(name string) bool { return state.Refs[name] == nil && slices.Contains(file.Imports, name) }) {
				return false
			}
			e.past.add(file, i == 0)
		}
	}
	return true
}

// boundFile compares what only the subject's own file has: its header, and its list of types.
// Like the other bound methods, it reports whether the difference has bounds.
func (e *Edit) boundFile(was, is *protobuf.Sketch) bool {
	keepsFirst := slices.Equal(firstMessage(was), firstMessage(is))
	for old := range e.past.roots {
		first := repackaged(strings.Join(firstMessage(old), ""), old, is)
		at := slices.Index(is.Messages, first)
		if at < 0 && !keepsFirst {
			return false // a new first message succeeds an old one that is gone, such as a renamed event
		}
		if at != slices.Index(was.Messages, first) {
			e.paths["/"+first] = true
			e.atPaths = append(e.atPaths, e.partners[first]...)
		}
		for name := range e.before {
			if e.after[name] != nil {
				continue
			}
			for _, t := range []*pastType{e.past.types[name], e.past.types[repackaged(name, is, old)]} {
				if t != nil && t.wasOwn {
					return false // a removed message also changes what is reported of its nested types
				}
			}
		}
	}
	return was.Package == is.Package && was.Options == is.Options && was.Dialect == is.Dialect
}

func firstMessage(file *protobuf.Sketch) []string { return file.Messages[:min(len(file.Messages), 1)] }

func (e *Edit) boundType(old, t *protobuf.SketchedType) bool {
	var kept []protobuf.Member
	for _, m := range t.Members {
		if m.Label == "required" && !slices.Contains(old.Members, m) {
			return false // a required field makes errors of the values that its enum gained earlier
		}
		if e.isUnprecedented(t, m) {
			e.changed[t.Name] = true
			if t.Kind == "enum" {
				e.paths["/"+t.Name+"/"+m.Name] = true
				e.atPaths = append(e.atPaths, e.partners[t.Name]...)
			}
			continue
		}
		kept = append(kept, m)
		var was protobuf.Member
		if at := slices.IndexFunc(old.Members, func(o protobuf.Member) bool { return o.Number == m.Number }); at >= 0 {
			was = old.Members[at]
		}
		isScalar := m.Type == strings.ToLower(m.Type) && !strings.Contains(m.Type, ".")
		held := meanings(e.after, t.Name, m.Type)
		keepsType := was.Type == m.Type && collection(was) == collection(m) || isScalar && held == nil
		if !keepsType || !slices.Equal(held, meanings(e.before, t.Name, was.Type)) {
			return false // a field that goes from Address to Place pairs these types, and all below them
		}
	}
	isSame := len(kept) == len(old.Members) && !slices.ContainsFunc(kept, func(m protobuf.Member) bool { return !slices.Contains(old.Members, m) })
	if t.Kind == "enum" { // the order decides the default, and the name among aliases
		isSame = slices.Equal(kept, old.Members) && len(kept) > 0 && kept[0] == t.Members[0]
	}
	if !isSame || old.Rest != t.Rest || old.File.Dialect != t.File.Dialect {
		e.changed[t.Name] = true
		e.openType(t.Name)
	}
	return true
}

// isUnprecedented reports whether no partner of a type ever had the number or the name of a member.
func (e *Edit) isUnprecedented(t *protobuf.SketchedType, m protobuf.Member) bool {
	return !slices.ContainsFunc(e.partners[t.Name], func(former string) bool {
		return e.past.types[former].members[m.Number] != nil || e.past.types[former].names[m.Name]
	})
}

// collection returns the label of a list or a map, or "".
func collection(m protobuf.Member) string {
	if m.Label == "optional" || m.Label == "required" {
		return ""
	}
	return m.Label
}

// boundHolder looks at the fields that hold a changed type. An enum gives such a field its
// default, and an earlier change of the field's shape is judged by samples of the type.
func (e *Edit) boundHolder(t *protobuf.SketchedType) bool {
	for _, m := range t.Members {
		for _, held := range meanings(e.after, t.Name, m.Type) {
			if !e.changed[held] {
				continue
			}
			for _, former := range e.partners[t.Name] {
				for _, was := range e.past.types[former].members[m.Number] {
					if meanings(e.past.types, former, was.Type) == nil && strings.Contains(was.Type, ".") {
						return false // the field held a type without a sketch, such as google.protobuf.Timestamp
					}
					if was.Type != m.Type || collection(was) != collection(m) || e.open[held] && e.after[held].Kind == "enum" {
						e.openType(t.Name)
					}
				}
			}
		}
	}
	return true
}

func (e *Edit) openType(name string) {
	for _, former := range e.partners[name] {
		e.open[former] = true
	}
}

// Touches reports whether the edit may have caused a finding.
func (e *Edit) Touches(f evctl.Finding) bool {
	name, _, _ := strings.Cut(strings.TrimPrefix(f.Path, "/"), "/")
	isMapEntry := strings.HasSuffix(name, "Entry")
	return e.paths[f.Path] || e.open[name] || isMapEntry && e.open[parent(name)]
}

// States returns the states that show all findings which the edit touches, with every version that
// they break. Of a version's states that agree in the touched types and in the fields which lead
// there, the newest stands for all. The last state is always among the result.
func (e *Edit) States() []*evctl.Schema {
	touched := slices.AppendSeq(slices.Clone(e.atPaths), maps.Keys(e.open))
	last := len(e.states) - 1
	if len(touched) == 0 {
		return e.states[last:]
	}
	holders, whole := e.past.holders(touched), maps.Clone(e.open)
	for name := range e.open {
		for _, held := range e.past.held(name) { // these give defaults and samples
			whole[held] = true
		}
	}
	views, matters := map[*protobuf.Sketch]string{}, map[*protobuf.Sketch]bool{}
	for file := range e.past.files {
		views[file] = view(file, holders, whole)
		matters[file] = slices.ContainsFunc(file.Types, func(t *protobuf.SketchedType) bool { return slices.Contains(touched, t.Name) })
	}
	var states []*evctl.Schema
	seen := map[string]bool{}
	for i, state := range slices.Backward(e.states) {
		var parts []string
		isNeeded := i == last
		for _, file := range e.reader.files(state) {
			parts = append(parts, views[file])
			isNeeded = isNeeded || matters[file]
		}
		slices.Sort(parts)
		if key := fmt.Sprint(state.Version, " ", strings.Join(parts, "")); isNeeded && !seen[key] {
			seen[key] = true
			states = append(states, state)
		}
	}
	slices.Reverse(states)
	return states
}

// view spells the fields of a file that lead to one of the holders, and all members of the whole types.
func view(file *protobuf.Sketch, holders, whole map[string]bool) string {
	var view strings.Builder
	for _, t := range file.Types {
		if !holders[t.Name] && !whole[t.Name] {
			continue
		}
		fmt.Fprintln(&view, file.Dialect, t.Kind, t.Name, t.Rest)
		for _, m := range t.Members {
			if whole[t.Name] || meanings(holders, t.Name, m.Type) != nil {
				fmt.Fprintln(&view, m)
			}
		}
	}
	return view.String()
}
