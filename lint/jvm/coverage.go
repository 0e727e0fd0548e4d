package jvm

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/jvm/internal/project"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

const compile = "compile first, with mvn compile or gradle classes"

// addCoverage lists what was analysed, and adds a finding for all that was not.
func (r *Result) addCoverage(p *project.Project, program *flow.Program, required bool) {
	rule := rules.NotAnalysed
	if required {
		rule = rules.Incomplete
	}
	report := func(rule evctl.Rule, file, message, remedy string) *evctl.Finding {
		f := rule.At(evctl.Position{File: file}, "%s", message)
		f.Subject, f.Remedy, f.Confidence = file, remedy, link.High.String()
		r.Findings = append(r.Findings, f)
		return &r.Findings[len(r.Findings)-1]
	}
	for _, m := range p.Modules {
		r.Modules = append(r.Modules, m.Dir)
		unread := r.addSources(m)
		if m.Classes == 0 && len(unread) > 1 {
			message := fmt.Sprintf("this file and %s of its module have no classes and were not analysed: compile first", text.Count(len(unread)-1, "other", "others"))
			f := report(rule, unread[0].File, message, compile)
			for _, s := range unread[1:] {
				f.Related = append(f.Related, evctl.Related{Position: evctl.Position{File: s.File}, Message: "not compiled"})
			}
			continue
		}
		for _, s := range unread {
			if s.State == project.Stale {
				report(rule, s.File, "this file is newer than its class and was not analysed: compile first", compile+"; if that leaves the class alone, clean the build")
			} else {
				report(rule, s.File, "this file has no class and was not analysed: compile first", compile+"; name another folder of classes in lint.jvm.classes")
			}
		}
	}
	for _, fault := range slices.Concat(p.Faults, program.Faults) {
		f := report(rules.Incomplete, fault.File, fault.File+" was not analysed: "+fault.Cause, "clean the build and compile again, or fetch the jar again")
		if !required {
			f.Severity = evctl.Warning
		}
		r.Unanalysed = append(r.Unanalysed, fault.File)
	}
	for _, routine := range program.Routines {
		if routine.TooLong && routine.Class.Source != nil {
			f := report(rules.Incomplete, routine.Class.Source.File, display(routine)+" exceeds a limit of the analysis and was only partly analysed", "split the method, or review it manually")
			f.Position.Line, f.Subject, f.Severity = routine.Line, subject(routine), evctl.Warning
		}
	}
}

// addSources lists the sources of a module, and returns those that need a class and have no fresh one.
func (r *Result) addSources(m *project.Module) (unread []*project.Source) {
	for _, s := range m.Sources {
		switch {
		case s.State == project.Fresh:
			r.Analysed = append(r.Analysed, s.File)
		case s.State == project.Stale, s.State == project.Uncompiled && s.IsProduction():
			r.Unanalysed = append(r.Unanalysed, s.File)
			unread = append(unread, s)
		}
	}
	return unread
}
