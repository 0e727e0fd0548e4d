package jvm

import (
	"fmt"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/jvm/internal/project"
	"github.com/evctl/evctl/lint/rules"
)

const compileFirst = "compile first, with mvn compile or gradle classes"

// addCoverage lists the analysed sources, and adds a finding for all code that was not analysed.
// If o.Required is set, code that could not be read is an error.
func (r *Result) addCoverage(p *project.Project, program *flow.Program, o Options) {
	rule := rules.NotAnalysed
	if o.Required {
		rule = rules.Incomplete
	}
	for _, m := range p.Modules {
		r.Modules = append(r.Modules, m.Dir)
		unread := r.addSources(m, p.Faults, o.Changed)
		r.Findings = append(r.Findings, uncompiledFindings(rule, m, unread)...)
	}
	for _, file := range r.Unbuilt {
		remedy := compileFirst + "; if the build leaves the file out, list the file under lint.exclude"
		r.Findings = append(r.Findings, judge.FileFinding(rules.NotAnalysed, file, "this file has no class and was not analysed", remedy))
	}
	for _, fault := range slices.Concat(p.Faults, program.Faults) {
		f := judge.FileFinding(rules.Incomplete, fault.File, fault.File+" was not analysed: "+fault.Cause, faultRemedy(fault))
		if !o.Required {
			f.Severity = evctl.Warning
		}
		r.Findings = append(r.Findings, f)
		r.Unanalysed = append(r.Unanalysed, fault.File)
	}
	for _, routine := range program.Routines {
		if routine.TooLong && hasSource(routine) {
			r.Findings = append(r.Findings, tooLongFinding(routine))
		}
	}
}

func faultRemedy(fault project.Fault) string {
	switch {
	case !fault.PastLimit:
		return "clean the build and compile again, or fetch the jar again"
	case path.Ext(fault.File) == ".jar":
		return "take the jar out of lint.jvm.jars, and declare in lint.sinks which of its methods write or publish"
	}
	return "split the class into smaller ones"
}

// uncompiledFindings reports the sources of a module whose class is missing or older than the source.
// A module without any class gets one finding for all its sources.
func uncompiledFindings(rule evctl.Rule, m *project.Module, unread []*project.Source) (found []evctl.Finding) {
	if m.Classes == 0 && len(unread) > 1 {
		message := fmt.Sprintf("this file and %s of its module have no classes and were not analysed: compile first", text.Count(len(unread)-1, "other", "others"))
		f := judge.FileFinding(rule, unread[0].File, message, compileFirst)
		for _, s := range unread[1:] {
			f.Related = append(f.Related, evctl.Related{Position: evctl.Position{File: s.File}, Message: "not compiled"})
		}
		return []evctl.Finding{f}
	}
	for _, s := range unread {
		message := "this file has no class and was not analysed: compile first"
		remedy := compileFirst + "; name another folder of classes in lint.jvm.classes, or a file outside the build in lint.exclude"
		if s.State == project.Stale {
			message = "this file is newer than its class and was not analysed: compile first"
			remedy = compileFirst + "; if that leaves the class alone, clean the build"
		}
		found = append(found, judge.FileFinding(rule, s.File, message, remedy))
	}
	return found
}

func tooLongFinding(r *flow.Routine) evctl.Finding {
	message := display(r) + " exceeds a limit of the analysis and was only partly analysed"
	f := judge.FileFinding(rules.Incomplete, r.Class.Source.File, message, "split the method, or review it manually")
	f.Position.Line, f.Subject, f.Severity = r.Line, subject(r), evctl.Warning
	return f
}

// addSources lists the sources of a module, and returns those that need a class and have no fresh one.
// A source whose class exceeds a limit is not returned, because the fault has a finding and compiling does not help.
func (r *Result) addSources(m *project.Module, faults []project.Fault, changed []string) (unread []*project.Source) {
	isBuilt := slices.ContainsFunc(m.Sources, func(s *project.Source) bool { return s.State == project.Fresh })
	for _, s := range m.Sources {
		switch {
		case s.State == project.Fresh:
			r.Analysed = append(r.Analysed, s.File)
		case s.State == project.Stale, s.State == project.Uncompiled && s.IsProduction():
			r.Unanalysed = append(r.Unanalysed, s.File)
			isPastLimit := slices.ContainsFunc(faults, func(f project.Fault) bool { return f.PastLimit && f.Concerns(s) })
			switch {
			case isPastLimit:
			case isBuilt && s.State == project.Uncompiled && !slices.Contains(changed, s.File):
				// The build has run and left the source out, so only a change to the source answers for the gap.
				r.Unbuilt = append(r.Unbuilt, s.File)
			default:
				r.Uncompiled = append(r.Uncompiled, s.File)
				unread = append(unread, s)
			}
		}
	}
	return unread
}
