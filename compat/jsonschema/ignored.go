package jsonschema

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// ignored finds changes of format, nullable and the keywords beside $ref that the semantics ignore.
func (cache *compileCache) ignored(ctx context.Context, p *pairing, sem evctl.Semantics) []evctl.Finding {
	if !mayAnnotate(p.old) && !mayAnnotate(p.new) {
		return nil
	}
	before, oldErr := cache.compile(ctx, cache.entry(p.old), sem, false)
	after, err := cache.compile(ctx, cache.entry(p.new), sem, false)
	if cmp.Or(oldErr, err) != nil {
		return nil
	}
	r := newRenamer(ctx, p.old, p.new, before, after)
	r.annotations(before.Root, after.Root, "the event")
	return r.findings
}

func mayAnnotate(s *evctl.Schema) bool {
	return slices.ContainsFunc(append(slices.Collect(maps.Values(s.Refs)), s), func(s *evctl.Schema) bool {
		return bytes.Contains(s.Text, []byte(`"format"`)) || bytes.Contains(s.Text, []byte(`"nullable"`)) || bytes.Contains(s.Text, []byte(`"$ref"`))
	})
}

// annotations is compare for what no literal holds, so it goes by the text.
func (r *renamer) annotations(before, after *compile.Site, name string) {
	pair := [2]*compile.Site{before, after}
	if r.seen[pair] || r.work > maxRenameWork || r.ctx.Err() != nil || source(before) == source(after) && !after.MayRefer() {
		return
	}
	defer r.enter(pair)()
	was, is := reasons.Start(before), reasons.Start(after)
	if had, has := typesAt(was), typesAt(is); had == 0 || has == 0 || had&has&^logic.Null != 0 { // else the type says more
		if !was.Has("format") && !is.Has("format") {
			r.annotation("format", was, is, name)
		}
		if had&logic.Null == has&logic.Null {
			r.annotation("nullable", was, is, name)
		}
	}
	r.besideRef(was, is, name)
	now := childrenOf(is.Children())
	r.work += len(now.list) + 1
	for _, p := range was.Children() {
		if same, ok := now.like(p); ok && p.Keyword == "properties" {
			r.annotations(p.Sub, same.Sub, "property "+strconv.Quote(p.Name))
		} else if ok {
			r.annotations(p.Sub, same.Sub, "the values in "+name)
		}
	}
	if had, has := subschema(was, "propertyNames"), subschema(is, "propertyNames"); had != nil && has != nil {
		r.annotations(had, has, "the names in "+name)
	}
	branches, work := reasons.Branches(was, is, maxRenameWork-r.work)
	r.work += work
	for _, b := range append(branches, reasons.EqualBranches(was, is)...) {
		r.annotations(b[0], b[1], name)
	}
}

func source(s *compile.Site) string { return s.Doc.Source(s.Node()) }

// subschema returns the schema under a keyword of a location, or nil.
func subschema(l reasons.Location, keyword string) *compile.Site {
	for _, s := range l.Sites() {
		if n := s.Node().Get(keyword); n != nil {
			if b := s.Branch(keyword, n); b != nil {
				return b.Sub
			}
		}
	}
	return nil
}

// typesAt returns the types that a location names, or else those of the values that it lists; 0 if neither.
func typesAt(l reasons.Location) (types logic.Types) {
	if part, _ := l.Find("type", ""); part != nil {
		return typesOf(part)
	}
	names := map[jsondoc.Kind]string{jsondoc.String: "string", jsondoc.Number: "number", jsondoc.Bool: "boolean",
		jsondoc.Null: "null", jsondoc.Array: "array", jsondoc.Object: "object"}
	for _, s := range l.Sites() {
		for _, value := range append(slices.Clip(s.Node().ItemsOf("enum")), s.Node().Get("const")) {
			if value != nil {
				named, _ := logic.TypeNamed(names[value.Kind])
				types |= named
			}
		}
	}
	return types
}

func (r *renamer) annotation(keyword string, was, is reasons.Location, name string) {
	from, oldValue := annotated(was, keyword)
	to, newValue := annotated(is, keyword)
	if oldValue == newValue {
		return
	}
	f := rules.IgnoredChange.At(evctl.Position{}, "%s of %s changed from %s to %s, which is not compared", keyword, name, oldValue, newValue)
	newvalue.Set(&f, newValue)
	f.Key, f.Remedy = keyword, "keep "+keyword+" as published, unless no reader acts on it"
	r.add(f, from, to)
}

// annotated returns a keyword of a location with its value, or else the location's own place.
func annotated(l reasons.Location, keyword string) (spot, string) {
	for _, s := range l.Sites() {
		if n := s.Node().Get(keyword); n != nil && (n.Kind == jsondoc.String || n.Bool) {
			return spot{s.Doc, s.Doc.PointerTo(n)}, string(n.Canonical())
		}
	}
	return spot{l.Sites()[0].Doc, l.Sites()[0].Pointer()}, "none"
}

// besideRef reports a change of the constraints that a $ref hides before draft 2019-09.
func (r *renamer) besideRef(was, is reasons.Location, name string) {
	from, oldValue := hidden(was)
	to, newValue := hidden(is)
	if slices.Equal(oldValue, newValue) {
		return
	}
	f := rules.IgnoredChange.At(evctl.Position{}, "the keywords beside $ref in %s changed, which is not compared: the schema's draft ignores them", name)
	newvalue.Set(&f, strings.Join(newValue, ","))
	f.Key, f.Remedy = "$ref", "put the $ref into allOf, so that the keywords beside it count"
	r.add(f, from, to)
}

// hidden returns the constraints of a location that a $ref hides, and the place of the last such $ref.
func hidden(l reasons.Location) (at spot, keywords []string) {
	at = spot{l.Sites()[0].Doc, l.Sites()[0].Pointer()}
	for _, s := range l.Sites() {
		if s.Node().Get("$ref") == nil || slices.ContainsFunc(s.Parts(), func(p compile.Part) bool { return p.Keyword != "$ref" }) {
			continue
		}
		for _, m := range s.Node().Members {
			if jsonschema.ConstrainsBesideRef(m) {
				at, keywords = spot{s.Doc, s.Pointer() + "/$ref"}, append(keywords, m.Name+":"+string(m.Value.Canonical()))
			}
		}
	}
	slices.Sort(keywords)
	return at, keywords
}

// likelyRenames pairs the optional properties that vanish with those of their type that appear.
func (r *renamer) likelyRenames(was reasons.Location, gone, appeared []*compile.Part) {
	byType := map[logic.Types][]*compile.Part{}
	for _, p := range appeared {
		types := typesAt(reasons.Start(p.Sub)) &^ logic.Null
		byType[types] = append(byType[types], p)
	}
	for _, p := range gone {
		types := typesAt(reasons.Start(p.Sub)) &^ logic.Null
		list := byType[types]
		if types == 0 || len(list) == 0 {
			continue
		}
		if required, _ := was.Find("required", p.Name); required != nil {
			continue
		}
		i := nearest(p.Name, list)
		r.report(rules.IgnoredChange, "optional property %q was removed and %q of the same type was added: if that is a rename, readers lose the value", p, list[i])
		byType[types] = slices.Delete(list, i, i+1)
	}
}
