package rules

import (
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/evidence"
)

const probeDoc = "[`evctl probe`](https://github.com/evctl/evctl/blob/main/docs/reference/probe.md) runs the tests and writes the file that\n" +
	"`probe.evidence` names. `evctl rfc` shows the clause as not proven, without a finding, if that file is missing, inconclusive,\n" +
	"older than `probe.maxAge` (default 30d) or made before the service last changed. A failure stands until a pass replaces it."

// probed judges a clause for each operation by the evidence of evctl probe. exempt may be nil;
// it says why the clause does not apply to an operation. A failed test overrules it.
func probed(s *target, v *verdict.Sheet, clause string, exempt func(service.Endpoint) string) {
	test := probeOf(s)
	for e := range keyedOperations(s, v) {
		why := ""
		if takesNoKey(e) {
			why = "the operation has the mode " + e.Idempotency.Mode
		} else if exempt != nil {
			why = exempt(e)
		}
		test.judge(s, v, clause)
		if last := len(v.Verdicts) - 1; why != "" && v.Verdicts[last].Outcome != verdict.Fail {
			v.Verdicts = v.Verdicts[:last]
			v.NotApplicable(e.Position, "%s", why)
		}
	}
}

func probeOf(s *target) proof {
	named := s.Spec.Probe
	return proof{evidence.Probe, named.Evidence, named.MaxAge, s.Position("spec", "probe", "evidence"), "probe.evidence", "evctl probe"}
}

func takesNoKey(e service.Endpoint) bool { return e.Idempotency.Mode != "key" }
