package gocode

import (
	"context"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/match"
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
	guess    jvmGuess
	found    map[string]payloadFinding // by fingerprint
}

// A payloadFinding is a finding with the event types of its payload.
type payloadFinding struct {
	evctl.Finding
	events []string
	onBase bool // as guessed
}

// checkJVMPayloads sets a.payloads to the findings that the check reports, and adds to the base findings.
func (l linter) checkJVMPayloads(ctx context.Context, a *analysis, result jvm.Result, guess jvmGuess) (err error) {
	facts := codefacts.Open(result.Facts)
	a.projectOf = l.projects(ctx)
	c := jvmComparison{linter: l, analysis: a, guess: guess, found: map[string]payloadFinding{}}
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
	for _, r := range a.checkLosses(ctx, payloads.Losses(facts.Former, facts.Payloads), results) {
		for _, f := range r.Findings {
			c.collect(payloadFinding{Finding: f, events: r.Payload.Events})
		}
	}
	a.dropUsedIgnores()
	if l.isNarrowed() && !l.Change.Touches(isJVMInput) { // the code was read only for its payloads
		a.findings = nil
	}
	return c.report(ctx)
}

// compare collects the findings of one payload, and returns its result.
func (c jvmComparison) compare(ctx context.Context, now, before codefacts.Payload) (r payloads.Result, err error) {
	if r, err = c.checkPayload(ctx, now); err != nil {
		return r, err
	}
	former, err := c.checkPayload(ctx, before)
	if err != nil {
		return r, err
	}
	losesName := len(payloads.Losses([]codefacts.Payload{before}, []codefacts.Payload{now})) > 0
	hasNewSchema := slices.ContainsFunc(c.subjects, r.IsAbout)
	formerFindings := match.NewIndex(former.Findings)
	for _, f := range r.Findings {
		wasThere := formerFindings.Mentions(f)
		onBase := wasThere && !hasNewSchema && c.guess.hasPayloadFinding(f, now, before)
		if f.Rule == lintrules.Undecided.ID && (losesName || now.Doubt != "") {
			onBase = true // the change gets the more exact finding about lost names instead
		}
		if standsForLoss := losesName && !wasThere; !standsForLoss {
			f = capExtended(c.config, f)
		}
		c.collect(payloadFinding{Finding: f, events: r.Payload.Events, onBase: onBase})
	}
	if now.Doubt != "" {
		now.Unknown = ""
		f := payloads.Unchecked(now, now.Doubt, "check that consumers still get each name that they read").Findings[0]
		f.Key = "lost"
		c.collect(payloadFinding{Finding: f, events: r.Payload.Events})
	} else if r.Proof != "" {
		c.safe = append(c.safe, link.Answer{Question: link.PayloadQuestion, Position: now.Position, Subject: now.Function, Safe: true, Reason: r.Proof})
	}
	return r, nil
}

// collect keeps one finding for all calls that send a class. An old call must not hide a new call.
func (c jvmComparison) collect(f payloadFinding) {
	(&link.Program{Directives: c.directives}).ApplyIgnores(&f.Finding)
	if first, seen := c.found[f.ID()]; !seen || first.onBase && !f.onBase {
		c.found[f.ID()] = f
	}
}

// report hands the collected findings to both sides of the change.
func (c jvmComparison) report(ctx context.Context) error {
	code := &c.out.Code.JVM
	for _, id := range slices.Sorted(maps.Keys(c.found)) {
		f := c.found[id]
		c.payloads = append(c.payloads, f.Finding)
		if f.onBase {
			code.Base = append(code.Base, f.Finding)
		}
	}
	if c.isNarrowed() {
		c.payloads = notOnBase(c.payloads, code.Base)
	}
	for i, f := range c.payloads {
		if err := c.addConsumers(ctx, &c.payloads[i], c.found[f.ID()].events); err != nil {
			return err
		}
	}
	return nil
}
