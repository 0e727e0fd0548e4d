package rules

import (
	"cmp"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/evidence"
)

// sarifStep is the next step that is open to a service in any language.
const sarifStep = "list in spec.evidence the SARIF of an analyzer that checks "

// hasGoCode reports whether the service has Go code, analysed or not.
func hasGoCode(s *target) bool { return s.read.Code.Analysed || s.read.Code.Unread }

// analyzerPasses passes a clause that an analyzer has looked for. Package contracts adds its results as failures.
func analyzerPasses(s *target, v *verdict.Sheet, clause string) bool {
	names := codeView{clause: clause}.names()
	found, looked := s.Reported(names...)
	if looked && len(found) == 0 {
		pass := v.PassRead(s.Position("spec", "evidence"), "the analyzer in spec.evidence checked %s and found nothing", clause)
		pass.Analyzer = true
		pass.Lasts(bestReport(s, names...).Time, evidence.DefaultAge)
	}
	return looked
}

// byProbe returns the verdicts of the probe on a clause about code, for each operation.
// exempt says why the clause does not apply to one. A failed test overrules it.
func byProbe(s *target, clause string, exempt func(service.Operation) string) []verdict.Verdict {
	if s.Spec.Probe.Evidence == "" || len(s.Endpoints()) == 0 {
		return nil
	}
	operations := map[string]service.Operation{}
	for _, e := range s.Endpoints() {
		operations[e.Name()] = e.Declared
	}
	for name, o := range s.Spec.Operations {
		if len(o.Calls) > 0 {
			operations[name] = o
		}
	}
	var all []verdict.Verdict
	for _, name := range slices.Sorted(maps.Keys(operations)) {
		o, at, v := operations[name], s.Position("spec", "operations", name), verdict.Sheet{}
		probeOf(s).judge(s, v.On(name, o.MoneyMoving), clause)
		switch why := exempt(o); {
		case v.Verdicts[0].Outcome == verdict.Fail:
		case why != "":
			v.NotApplicable(at, "%s", why)
		case cmp.Or(o.Idempotency.Mode, s.Spec.Idempotency.Mode) != "key":
			v.NotConfigured(at, "the probe tests only operations that take a key; %s%s", sarifStep, clause)
		}
		all = append(all, v.Verdicts[len(v.Verdicts)-1])
	}
	return all
}

// proofsOf returns the tests whose evidence files the contract names.
func proofsOf(s *target) []proof {
	all := []proof{probeOf(s)}
	for i := range s.Spec.Consumes {
		all = append(all, replayOf(s, i))
	}
	return slices.DeleteFunc(all, func(p proof) bool { return p.file == "" })
}

// has reports whether the test's file holds a result.
func (p proof) has(s *target, clause, item string) bool {
	file := s.read.Proofs[p.file].File
	return file != nil && file.Worst(clause, item) >= 0
}

// ageObservations lets a pass that rests on a text from the running service, such as its tables, age
// with the evidence file that holds the text. A failure stands.
func ageObservations(s *target, verdicts []verdict.Verdict) {
	for _, p := range proofsOf(s) {
		if len(s.read.Proofs[p.file].Observed) == 0 {
			continue
		}
		file, why := s.Resolve(p.file), p.aged(s)
		for i := range verdicts {
			v := &verdicts[i]
			rests := v.Position.File == file || slices.ContainsFunc(v.Evidence, func(r evctl.Related) bool { return r.Position.File == file })
			switch {
			case !rests || v.Outcome != verdict.Pass && v.Outcome != verdict.Warn:
			case why != "":
				v.Outcome, v.Basis, v.Message, v.Awaits = verdict.NotProven, "", why+"; run "+p.run, string(p.kind)
			case v.Basis == verdict.Read:
				v.RestsOn(verdict.Proven).Lasts(s.read.Proofs[p.file].File.Time, p.limit().Duration)
			}
		}
	}
}
