package jvm

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/jvm/internal/project"
	"github.com/evctl/evctl/lint/link"
)

// dropSources takes the excluded sources from their modules, so that they need no class.
// It reports whether there were any. excludes may be nil.
func dropSources(p *project.Project, excludes func(file string) bool) (dropped bool) {
	if excludes == nil {
		return false
	}
	for _, m := range p.Modules {
		before := len(m.Sources)
		m.Sources = slices.DeleteFunc(m.Sources, func(s *project.Source) bool { return excludes(s.File) })
		dropped = dropped || len(m.Sources) < before
	}
	return dropped
}

// exclude drops the parts of the result that are about excluded files.
func (r *Result) exclude(excludes func(file string) bool) {
	r.Findings = slices.DeleteFunc(r.Findings, func(f evctl.Finding) bool { return excludes(f.Position.File) })
	r.Safe = slices.DeleteFunc(r.Safe, func(a link.Answer) bool { return excludes(a.Position.File) })
	r.Directives = slices.DeleteFunc(r.Directives, func(d *link.Directive) bool { return excludes(d.Pos.File) })
	r.Unanalysed = slices.DeleteFunc(r.Unanalysed, excludes)
	r.Uncompiled = slices.DeleteFunc(r.Uncompiled, excludes)
	r.Unbuilt = slices.DeleteFunc(r.Unbuilt, excludes)
}
