package gocode

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/published"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/lint/jvm"
)

// recordJVM hands the result of an analysis to the caller that publishes it.
func (l linter) recordJVM(a *analysis, result jvm.Result) {
	if l.Evidence.RecordJVM == nil {
		return
	}
	record := published.JVM{Outboxes: provedOutboxes(result), Analysed: len(result.Analysed), Unanalysed: result.Unanalysed}
	for _, f := range slices.Concat(a.findings, a.payloads) {
		record.Findings = append(record.Findings, published.Pack(f, result.Extended[f.ID()]))
	}
	l.Evidence.RecordJVM(record)
}

// takeJVM reports a published result in place of an analysis.
func (l linter) takeJVM(ctx context.Context, given *published.JVM) []evctl.Finding {
	sources := slices.DeleteFunc(ownFiles(l.Change.Unignored), func(file string) bool { return !jvm.IsSource(file) })
	l.out.Code.JVM = codeOf(given)
	l.out.Code.JVM.Files = sources
	if given.Outdated == "" {
		l.countJVM(jvm.Result{Analysed: sources[:min(given.Analysed, len(sources))], Unanalysed: given.Unanalysed})
	} else if len(sources) > 0 {
		family := l.out.Families["lint"]
		family.Counts["unanalysed-files"] += len(sources)
		if family.State == report.NotConfigured {
			family.State = report.NotLookedAt
		}
		l.out.NoteBackground("Java and Kotlin have no evidence yet: " + given.Outdated)
	}
	return l.coverCode(&analysis{findings: l.out.Code.JVM.Findings, projectOf: l.projects(ctx)})
}

func codeOf(given *published.JVM) check.Sources {
	code := check.Sources{Extended: map[string]bool{}, Partial: given.Outdated != "" || len(given.Unanalysed) > 0}
	if !code.Partial {
		code.Outboxes = given.Outboxes
	}
	for _, packed := range given.Findings {
		f := packed.Unpack()
		code.Findings = append(code.Findings, f)
		code.Extended[f.ID()] = packed.Extended
	}
	code.Base = code.Findings
	return code
}
