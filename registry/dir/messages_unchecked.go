package dir

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/eventdoc"
	"github.com/evctl/evctl/registry/rules"
)

// Unchecked returns a finding of registry/not-checked for each part of a document of messages
// that yields no schema. It is an error if base, which may be nil, lacks the part or has it in
// another form. Otherwise it is a warning, and returned only if shown holds for a file of the document.
// With base, the error for a local reference that leads nowhere is registry/ref-unresolved.
// Without base, shown is not called.
// A message that the application does not send is a warning, and returned only if it changed.
func (r *Registry) Unchecked(base *Registry, shown func(file string) bool) []evctl.Finding {
	type form struct {
		name, cause string
		content     [32]byte
	}
	formOf := func(g eventdoc.Gap) form {
		if g.Received {
			return form{content: g.Content} // its name may change with the version of AsyncAPI
		}
		return form{g.Name, g.Cause, g.Content}
	}
	known := map[form]bool{}
	if base != nil {
		for _, d := range base.catalog.documents {
			for _, g := range d.Gaps {
				known[formOf(g)] = true
			}
		}
	}
	checked := map[evctl.Position]bool{}
	for _, s := range r.messageSubjects() {
		checked[s.message.Definition] = true
	}
	var findings []evctl.Finding
	add := func(file string, g eventdoc.Gap, severity evctl.Severity) {
		f := rules.NotChecked.At(g.Position, "not checked: %s", g.Cause)
		f.Severity, f.Key, f.Remedy = severity, strings.TrimSuffix(file+"#"+g.Name, "#"), g.Remedy
		name, headers := strings.CutSuffix(g.Name, eventdoc.HeadersSuffix)
		if s := r.catalog.subjects[messageKey{file, name, headers}]; s != nil && !g.Received {
			f.Subject = s.name
		}
		if g.Dangling && base != nil && severity == evctl.Error {
			f.Rule = rules.RefUnresolved.ID
		}
		findings = append(findings, f)
	}
	for _, file := range slices.Sorted(maps.Keys(r.catalog.documents)) {
		d := r.catalog.documents[file]
		for _, g := range d.Gaps {
			switch changed := !known[formOf(g)]; {
			case changed && !g.Received:
				add(file, g, evctl.Error)
			case changed && !checked[g.Position], !g.Received && slices.ContainsFunc(d.Files, shown):
				add(file, g, evctl.Warning)
			}
		}
	}
	others := maps.Clone(r.catalog.others)
	for _, d := range r.catalog.documents {
		delete(others, d.pattern) // a glob may also match what its documents refer to
	}
	for _, file := range slices.Sorted(maps.Values(others)) {
		add(file, eventdoc.Gap{
			Position: evctl.Position{File: file}, Cause: "the file is no AsyncAPI or EventBridge document, and its entry under schemas names no subject",
			Remedy: "if the file is a schema, put {subject} in the entry's path, or add the key subject",
		}, evctl.Error)
	}
	return findings
}
