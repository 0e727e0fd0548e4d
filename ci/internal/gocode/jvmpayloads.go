package gocode

import (
	"bytes"
	"context"
	"maps"
	"reflect"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/lint/jvm"
	"github.com/evctl/evctl/lint/link"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// changedSubjects returns the subjects whose JSON Schemas the change touches.
func (l linter) changedSubjects(ctx context.Context) ([]string, error) {
	files := slices.Sorted(maps.Keys(l.Change.Paths))
	return l.subjectsOf(ctx, slices.DeleteFunc(files, func(file string) bool { return !l.mayBeJSONSchema(file) }))
}

// changesPayloads reports whether a change may alter the schema or the mapper of a payload. checkJVMPayloads reports an error.
func (l linter) changesPayloads(ctx context.Context) bool {
	subjects, err := l.changedSubjects(ctx)
	return err != nil || len(subjects) > 0 || l.Change.Touches(codefacts.IsJVMConfiguration)
}

// A jvmComparison compares the payloads of Java and Kotlin code with their schemas and their former selves.
type jvmComparison struct {
	linter
	*analysis
	subjects []string // whose schemas have changed
	losses   []payloads.Loss
	seen     map[string]bool // the IDs of the findings so far
}

// checkJVMPayloads sets a.payloads to the findings that the check reports, and marks those that the base branch has too.
func (l linter) checkJVMPayloads(ctx context.Context, a *analysis, result jvm.Result) (err error) {
	facts := codefacts.Open(result.Facts)
	a.projectOf = l.projects(ctx)
	c := jvmComparison{linter: l, analysis: a, losses: payloads.Losses(facts.Former, facts.Payloads), seen: map[string]bool{}}
	if c.subjects, err = l.changedSubjects(ctx); err != nil {
		return err
	}
	if len(result.Uncompiled) > 0 && l.changesPayloads(ctx) {
		l.out.Notef("the changed schemas or settings were not compared with the Java and Kotlin code that has no fresh class; compile first")
	}
	var results []payloads.Result
	for i, p := range facts.Payloads {
		r, err := c.compare(ctx, p, facts.Former[i])
		if err != nil {
			return err
		}
		results = append(results, r)
	}
	for _, r := range a.checkLosses(ctx, c.losses, results) {
		for _, f := range r.Findings {
			if err := c.report(ctx, f, r.Payload.Events, true); err != nil {
				return err
			}
		}
	}
	a.dropUsedIgnores()
	if l.isNarrowed() && !l.Change.Touches(isJVMInput) { // the code was read only for its payloads
		a.findings = nil
	}
	return nil
}

// compare reports the findings of one payload, and returns its result.
func (c jvmComparison) compare(ctx context.Context, now, before codefacts.Payload) (r payloads.Result, err error) {
	if r, err = c.checkPayload(ctx, now); err != nil {
		return r, err
	}
	former, err := c.checkPayload(ctx, before)
	if err != nil {
		return r, err
	}
	isRetyped := !reflect.DeepEqual(now, before)
	losesName := isRetyped && len(payloads.Losses([]codefacts.Payload{before}, []codefacts.Payload{now})) > 0
	hasNewSchema := slices.ContainsFunc(c.subjects, r.IsAbout)
	isRebound := hasNewSchema || c.isNewLine(now.Position)
	isInDoubt := now.Doubt != ""
	isCallEdited := slices.ContainsFunc(now.Via, func(at evctl.Position) bool { return at.Line > 0 && c.Change.Paths[at.File] })
	isAnyFileEdited := slices.ContainsFunc(now.Via, func(at evctl.Position) bool { return c.Change.Paths[at.File] })
	for _, f := range r.Findings {
		wasThere := slices.ContainsFunc(former.Findings, func(old evctl.Finding) bool { return old.ID() == f.ID() })
		var isNew bool
		switch {
		case f.Rule == lintrules.Undecided.ID: // a loss and a doubt have findings of their own
			isNew = (isRebound || isRetyped) && !losesName && !isInDoubt
		case payloads.IsAboutName(f): // the former payload tells the names, but not the types
			isNew = isRebound || !wasThere || isCallEdited || isInDoubt
		default:
			isNew = isRebound || isRetyped || isAnyFileEdited || isInDoubt
		}
		if standsForLoss := losesName && !wasThere; !standsForLoss {
			f = capExtended(c.config, f)
		}
		if err := c.report(ctx, f, r.Payload.Events, isNew); err != nil {
			return r, err
		}
	}
	if isInDoubt {
		now.Unknown = ""
		f := payloads.Unchecked(now, now.Doubt, "check that consumers still get each name that they read").Findings[0]
		f.Key = "lost"
		return r, c.report(ctx, f, r.Payload.Events, true)
	}
	if r.Proof != "" {
		c.safe = append(c.safe, link.Answer{Question: link.PayloadQuestion, Position: now.Position, Subject: now.Function, Safe: true, Reason: r.Proof})
	}
	return r, nil
}

// isNewLine reports whether the change has written a line of a source.
func (l linter) isNewLine(at evctl.Position) bool {
	if !l.Change.Paths[at.File] {
		return false
	}
	lines := bytes.Split(discover.Read(l.Change.Head.Files, at.File), []byte("\n"))
	if at.Line < 1 || at.Line > len(lines) {
		return true
	}
	return !bytes.Contains(discover.Read(l.Change.Ancestor.Files, at.File), bytes.TrimSpace(lines[at.Line-1]))
}

// report adds a finding once. The base branch is taken to have a finding that is not new.
func (c jvmComparison) report(ctx context.Context, f evctl.Finding, events []string, isNew bool) error {
	(&link.Program{Directives: c.directives}).ApplyIgnores(&f)
	if c.seen[f.ID()] || !isNew && c.isNarrowed() {
		return nil
	}
	c.seen[f.ID()] = true
	if f.Ignore != nil {
		if err := c.addConsumers(ctx, &f, events); err != nil {
			return err
		}
	}
	if !isNew {
		c.out.Code.JVM.Inherited = append(c.out.Code.JVM.Inherited, f)
	}
	c.payloads = append(c.payloads, f)
	return nil
}
