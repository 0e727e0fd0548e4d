package jsonschema

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/search"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/schema/opaque"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// opaqueTarget returns the URI of the opaque type that a doubt is about, or "".
func (q *question) opaqueTarget(d search.Doubt) string {
	if d.Kind != search.Reference {
		return ""
	}
	uri := strings.TrimPrefix(q.table.Node(d.Atom).Text, "$ref ")
	address, _, _ := strings.Cut(uri, "#")
	if !slices.Contains(q.old.Opaque, address) && !slices.Contains(q.new.Opaque, address) {
		return ""
	}
	return uri
}

// explainOpaque rewords the finding of a doubt about an opaque type.
// The message describes the first place that has the reference on one side only.
func (q *question) explainOpaque(f *evctl.Finding, uri string) {
	change := "the change depends on " + opaque.Label(uri)
	for _, ref := range slices.Concat(jsonschema.BrokenRefs(q.new, q.sem), jsonschema.BrokenRefs(q.old, q.sem)) {
		if ref.URI != uri {
			continue
		}
		before, after := q.siteIn(q.old, ref), q.siteIn(q.new, ref)
		if was, is := typeAt(q.old, before), typeAt(q.new, after); was != is {
			change = fmt.Sprintf("%s changed from %s to %s", holderOf(ref.Pointer), was, is)
			setOrigin(f, q.new, before, after)
			break
		}
	}
	f.Message = change + ", and a type outside the repository cannot be compared"
	f.Remedy = "keep the type, or compare the two types manually and accept the change"
}

// siteIn returns where one version has the sub-schema that holds a reference of either version.
func (q *question) siteIn(version *evctl.Schema, ref jsonschema.BrokenRef) site {
	at := site{ref.Position.File, strings.TrimSuffix(ref.Pointer, "/$ref")}
	if at.file == q.old.File || at.file == q.new.File {
		at.file = version.File
	}
	return at
}

// typeAt names the reference or the type of a sub-schema.
func typeAt(s *evctl.Schema, at site) string {
	const unknown = "another type"
	documents := slices.AppendSeq([]*evctl.Schema{s}, maps.Values(s.Refs))
	i := slices.IndexFunc(documents, func(d *evctl.Schema) bool { return d.File == at.file })
	if i < 0 {
		return unknown
	}
	doc, err := jsondoc.Parse(at.file, documents[i].Text)
	if err != nil {
		return unknown
	}
	holder, found := doc.Root.At(at.pointer)
	if !found {
		return unknown
	}
	return cmp.Or(opaque.Label(holder.TextOf("$ref")), holder.TextOf("type"), unknown)
}

// holderOf names the innermost property on a pointer.
func holderOf(pointer string) string {
	const properties = "/properties/"
	at := strings.LastIndex(pointer, properties)
	if at < 0 {
		return "the schema"
	}
	name, _, _ := strings.Cut(pointer[at+len(properties):], "/")
	return fmt.Sprintf("property %q", jsondoc.UnescapePointer(name))
}
