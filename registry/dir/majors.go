package dir

import (
	"context"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/registry/rules"
)

// bySeries returns the subjects by their path without versions, each list sorted.
func (r *Registry) bySeries() map[string][]string {
	names := map[string][]string{}
	for _, name := range r.Subjects() {
		series := discover.Unversioned(r.subjects[name].anyFile())
		names[series] = append(names[series], name)
	}
	return names
}

// numberedSibling reports a new subject whose path differs from that of a published one only in
// a version, if one of them is edited in place. The next Protobuf package is another type, and needs no word.
func numberedSibling(name string, base, current *Registry, series func() map[string][]string) []evctl.Finding {
	s := current.subjects[name]
	file := s.anyFile()
	if resolve.IsProto(file) || base.subjects[name] != nil || base.files[file] != "" {
		return nil
	}
	for _, other := range slices.Backward(series()[discover.Unversioned(file)]) {
		sibling := base.subjects[other]
		if (s.inPlace() || sibling.inPlace()) && discover.SubjectName(sibling.anyFile()) != discover.SubjectName(file) {
			f := rules.NewMajorVersion.At(evctl.Position{File: file}, "%s starts subject %s, and is not compared with %s", file, name, other)
			f.Subject, f.Remedy = name, "if both are versions of one event type, number the files alike, and put {version} into their path in evctl.yaml"
			return []evctl.Finding{f}
		}
	}
	return nil
}

// movedAliases reports an alias that becomes the copy of another published major version.
func movedAliases(ctx context.Context, name string, base, current *Registry) (findings []evctl.Finding) {
	if base.subjects[name] == nil {
		return nil
	}
	before := base.copied(ctx, name)
	for file, line := range current.copied(ctx, name) {
		if was := before[file]; was != "" && was != line {
			f := rules.NewMajorVersion.At(evctl.Position{File: file}, "%s moves to subject %s, and is not compared with %s", path.Base(file), line, was)
			f.Subject, f.Key, f.Remedy = name, file, "make sure that whoever reads this file can follow"
			findings = append(findings, f)
		}
	}
	return findings
}

// copied returns, for each alias of a subject that equals a version, the last subject with such a version.
func (r *Registry) copied(ctx context.Context, name string) map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	s, lines := r.subjects[name], map[string]string{}
	for _, a := range s.aliases {
		if line := r.copiedLine(ctx, s, a); line != nil {
			lines[a.entry] = line.name
		}
	}
	return lines
}
