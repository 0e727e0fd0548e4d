package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/input"
)

// A codeView judges a clause by the findings of lint rules in a service's code.
type codeView struct {
	clause, defect string
	rules          []string
	own            []string                  // further rules, whose findings count only from lint
	proofs         []string                  // questions of lint that must all be decided for a pass
	applies        bool                      // the contract declares what the clause is about
	required       bool                      // without an analysis the verdict is inconclusive, and so a finding
	undeclared     codefacts.InteractionKind // code that does this makes the clause apply although the contract is silent
	missing        string                    // why a clean analysis is no pass
	jvmOutbox      bool                      // Java or Kotlin code has an outbox, which passes the clause if there is no finding
	asWarning      bool                      // the clause is no more severe than lint's warning, which stands for it
	outside        []verdict.Verdict         // of tests of the running service; they settle the clause where no code is analysed
	only           func(evctl.Finding) bool  // nil keeps every finding of the rules
}

// names are those under which an analyzer may report the clause.
func (w codeView) names() []string {
	return append([]string{w.clause, "rfc/" + strings.ToLower(w.clause)}, w.rules...)
}

// bestReport returns the newest current run of an analyzer that looked for one of the rules, or else an outdated one.
func bestReport(s *target, rules ...string) (best service.Report) {
	for _, r := range s.Reports {
		better := best.File == "" || r.Outdated == "" && (best.Outdated != "" || r.Time.After(best.Time))
		if better && slices.ContainsFunc(rules, func(rule string) bool { return slices.Contains(r.Looked, rule) }) {
			best = r
		}
	}
	return best
}

// fail adds a failure for each finding, and returns what other analyzers reported.
func (w codeView) fail(s *target, v *verdict.Sheet) (found []service.Result, looked bool) {
	v.On("", s.MoneyMoving())
	code := s.read.Code
	found, looked = s.Reported(w.names()...)
	for _, f := range found {
		if slices.Contains(w.rules, f.Rule) { // package contracts adds the results named after the clause
			v.Fail(f.Position, "%s", f.Message)
		}
	}
	for _, f := range code.Findings {
		if !slices.Contains(w.rules, f.Rule) && !slices.Contains(w.own, f.Rule) || w.only != nil && !w.only(f) {
			continue
		}
		one := restate(v.On(f.Subject, s.MoneyMoving()), f)
		isPython := strings.HasSuffix(f.Position.File, ".py") // the warning about a job must not return as an error
		if f.Exception != nil && f.Exception.Waives {
			one.View(f.Rule).Outcome, one.Waiver = verdict.Waived, f.Exception
		} else if f.Severity == evctl.Error || w.asWarning || isPython { // lint's finding stands for the failure
			one.View(f.Rule)
		}
	}
	v.On("", s.MoneyMoving())
	return found, looked
}

// judge adds a failure for each finding or, if the sheet has no failure, says what was analysed.
func (w codeView) judge(s *target, v *verdict.Sheet, at evctl.Position) {
	found, looked := w.fail(s, v)
	for _, x := range w.outside {
		if x.Outcome == verdict.Fail {
			v.Verdicts = append(v.Verdicts, x)
		}
	}
	code := s.read.Code
	gap := slices.IndexFunc(code.Findings, isGap)
	open := slices.DeleteFunc(slices.Clone(code.Findings), func(f evctl.Finding) bool {
		return f.Rule != "lint/undecided" || !slices.Contains(w.proofs, f.Path)
	})
	report := bestReport(s, w.names()...)
	seen := slices.IndexFunc(code.Interactions, func(i codefacts.Interaction) bool { return i.Kind == w.undeclared })
	switch {
	case len(found) > 0 || slices.ContainsFunc(v.Verdicts, func(x verdict.Verdict) bool { return x.Outcome == verdict.Fail || x.Outcome == verdict.Waived }):
	case !w.applies && seen >= 0:
		v.NotConfigured(code.Interactions[seen].Position, "the code %s events; list their topics in spec.%[1]s", w.undeclared)
	case !w.applies:
		v.NotApplicable(at, "the contract declares nothing that the clause applies to")
	case gap >= 0:
		restateGap(v, code.Findings[gap])
	case len(open) > 0:
		for _, f := range open {
			restateUndecided(v, f)
		}
	case !code.Analysed && !looked && len(w.outside) > 0:
		w.restateOutside(s, v)
	case w.missing != "" && (code.Analysed || looked):
		v.NotConfigured(at, "%s", w.missing)
	case code.Analysed:
		v.PassRead(at, "the analysis of Go code found no %s", w.defect)
	case w.jvmOutbox && !hasGoCode(s):
		v.PassRead(at, "the analysis of Java and Kotlin code found an outbox, and no %s", w.defect)
	case looked:
		pass := v.PassRead(at, "the analyzer in spec.evidence found no %s", w.defect)
		pass.Analyzer = true
		pass.Lasts(report.Time, evidence.DefaultAge)
	case report.Outdated != "":
		unsettled := v.NotProven
		if w.required {
			unsettled = v.Inconclusive
		}
		step := "run the analyzer again, and let it record its commit and time"
		if report.Incomplete {
			step = "remove the cause, and run the analyzer again"
		}
		unsettled(at, "%s %s; %s", report.File, report.Outdated, step).Lacking()
	case !hasGoCode(s) && !w.required:
		v.NotConfigured(at, "%s", w.nextStep(s)).Awaits = string(w.test(s))
	case !hasGoCode(s):
		v.Inconclusive(at, "%s", w.nextStep(s)).Lacking().Awaits = string(w.test(s))
	case !w.required || s.run.Caller.DefersGo:
		v.NotConfigured(at, "no Go code of the service was analysed, and spec.evidence does not cover the clause")
	case s.Org.Lint == nil:
		v.Inconclusive(at, "no Go code was analysed in this run")
	default:
		v.Inconclusive(at, "no Go code under %s was analysed", code.Folder)
	}
}

// restateOutside takes the verdicts of the tests. Go code that was not analysed is not excused by a declaration.
func (w codeView) restateOutside(s *target, v *verdict.Sheet) {
	for _, x := range w.outside {
		if x.Outcome == verdict.NotApplicable && hasGoCode(s) {
			x.Outcome, x.Message = verdict.NotConfigured, "no Go code of the service was analysed, and spec.evidence does not cover the clause"
		} else if x.Outcome == verdict.NotProven && w.required {
			x.Lacking().Outcome = verdict.Inconclusive
		}
		v.Verdicts = append(v.Verdicts, x)
	}
}

// test returns the kind of test that can settle the clause, or "".
func (w codeView) test(s *target) evidence.Kind {
	switch w.clause {
	case "REC-005", "DRV-001", "RTY-008", "OBX-001":
		if all := s.Endpoints(); len(all) > 0 && !slices.ContainsFunc(all, func(e service.Endpoint) bool { return !takesNoKey(e) }) &&
			(w.clause != "OBX-001" || len(s.Spec.Consumes) == 0) {
			return "" // the probe tests only operations that take a key
		}
		return evidence.Probe
	case "CON-002":
		return evidence.FullReplay
	}
	return ""
}

// nextStep says how a service without Go code settles the clause.
func (w codeView) nextStep(s *target) string {
	switch w.test(s) {
	case evidence.Probe:
		return "no code was analysed; run evctl probe and name its file in probe.evidence, or " + sarifStep + w.clause
	case evidence.FullReplay:
		return "no code was analysed; run evctl probe kafka://BROKER and name its file in fullReplayTest.evidence, or " + sarifStep + w.clause
	}
	return "no code was analysed; " + sarifStep + w.clause
}

// restate fails the clause with a finding of lint.
func restate(v *verdict.Sheet, f evctl.Finding) *verdict.Verdict {
	one := v.Fail(f.Position, "%s", f.Message)
	one.Repeats = f.ID()
	return one
}

func isGap(f evctl.Finding) bool { return f.Rule == "lint/incomplete" || input.IsInternalError(f) }

// restateGap leaves the clause open, because lint did not see all of the code.
func restateGap(v *verdict.Sheet, f evctl.Finding) {
	one := v.Inconclusive(f.Position, "%s", strings.TrimPrefix(f.Message, "undecided: ")).View(f.Rule)
	one.Repeats, one.Waiver = f.ID(), f.Exception
}

// restateUndecided leaves the clause open, because lint could not prove a call safe.
func restateUndecided(v *verdict.Sheet, f evctl.Finding) {
	one := v.Inconclusive(f.Position, "%s; %s", strings.TrimPrefix(f.Message, "undecided: "), cmp.Or(f.Remedy, "review the call and file an exception")).View(f.Rule)
	one.Repeats, one.Waiver = f.ID(), f.Exception
}

// cacheInConsumer reports whether a finding is about a consumer that deduplicates in a cache.
func cacheInConsumer(f evctl.Finding) bool {
	return strings.HasPrefix(f.Key, codefacts.ConsumerKey)
}

// aboutRequest reports whether a finding of a rule about deduplication is about a request handler.
func aboutRequest(f evctl.Finding) bool { return strings.HasPrefix(f.Key, codefacts.RequestKey) }

// unrecognised returns why a clean analysis proves nothing: the code publishes, but no interaction is the
// part that the clause is about. Otherwise it returns "".
func unrecognised(s *target, part string, is func(codefacts.Interaction) bool) string {
	seen := s.read.Code.Interactions
	if slices.ContainsFunc(seen, is) || !slices.ContainsFunc(seen, func(i codefacts.Interaction) bool { return i.Kind == codefacts.Publishes }) {
		return ""
	}
	return "no " + part + " was recognised in the service's Go code"
}

func isRelay(i codefacts.Interaction) bool { return i.Kind == codefacts.Relays }

func isOutboxInsert(i codefacts.Interaction) bool { return i.Outbox }
