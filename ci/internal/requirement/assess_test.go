package requirement_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
)

func one(clause, item string, outcome verdict.Outcome, basis verdict.Basis) verdict.Verdict {
	return verdict.Verdict{Clause: clause, Item: item, Outcome: outcome, Basis: basis}
}

// proven has the operations pay and note, and proves every clause but the one replaced.
func proven(replaced ...verdict.Verdict) []verdict.Verdict {
	all := []verdict.Verdict{one("KEY-001", "note", verdict.Pass, verdict.Proven)}
	for _, r := range requirement.All() {
		for _, id := range r.Rules {
			if !slices.ContainsFunc(replaced, func(v verdict.Verdict) bool { return v.Clause == id }) {
				all = append(all, one(id, "pay", verdict.Pass, verdict.Proven), one(id, "note", verdict.Pass, verdict.Proven))
			}
		}
	}
	return append(all, replaced...)
}

func TestOperations(t *testing.T) {
	for name, test := range map[string]struct {
		verdict   verdict.Verdict
		note, pay string
	}{
		"weakest evidence":              {one("OBX-001", "", verdict.Pass, verdict.Read), "holds read", "holds read"},
		"declared arithmetic":           {one("CON-003", "topic", verdict.Pass, verdict.Declared), "holds declared", "holds declared"},
		"a declaration is not enough":   {one("REC-005", "pay", verdict.Pass, verdict.Declared), "holds proven", "not known REC-005"},
		"reading is not proving":        {one("REC-004", "", verdict.Pass, verdict.Read), "not known REC-004", "not known REC-004"},
		"a failure of one operation":    {one("KEY-001", "pay", verdict.Fail, ""), "holds proven", "fails KEY-001"},
		"a failure of the service":      {one("RTY-001", "", verdict.Fail, ""), "fails RTY-001", "fails RTY-001"},
		"a related failure":             {one("KEY-013", "app", verdict.Fail, ""), "fails KEY-013", "fails KEY-013"},
		"a waiver is no compliance":     {one("OBS-001", "", verdict.Waived, ""), "fails OBS-001", "fails OBS-001"},
		"a missing input":               {one("OBS-001", "", verdict.NotConfigured, ""), "not known OBS-001", "not known OBS-001"},
		"a requirement that is not due": {one("CON-002", "", verdict.NotApplicable, ""), "holds proven", "holds proven"},
	} {
		var got []string
		for _, o := range requirement.Assess(proven(test.verdict)).Operations {
			got = append(got, string(o.State)+" "+string(o.Evidence)+o.Clause)
		}
		if want := []string{test.note, test.pay}; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestAWeakerBasisKeepsTheMarkOfAnAnalyzer(t *testing.T) {
	byAnalyzer := one("CON-002", "", verdict.Pass, verdict.Read)
	byAnalyzer.Analyzer = true
	for outcome, want := range map[verdict.Outcome]bool{verdict.Pass: true, verdict.Fail: false} {
		a := requirement.Assess(proven(byAnalyzer, one("CON-003", "", outcome, verdict.Declared)))
		if a.Analyzer != want || a.Requirements[5].Analyzer != want || a.Operations[0].Analyzer != want || a.Requirements[0].Analyzer {
			t.Errorf("CON-003 %s: got %+v, want Analyzer %t, and only from requirement 6", outcome, a, want)
		}
	}
}

func TestAContractAloneCompliesWithNothing(t *testing.T) {
	const head = "apiVersion: evctl/v1\nkind: Service\nmetadata: {name: shop, owner: me}\n"
	for _, spec := range []string{"", `spec:
  stores: {db: {engine: postgres}}
  idempotency: {ttl: 72h, record: {store: db, table: keys, retention: 4d}}
  operations:
    pay: {moneyMoving: true, effects: [db], calls: [{to: bank, sideEffect: true, derivedKey: "{root}:charge", keyRetention: 30d}]}
  clients: [{name: app, role: key_holder, retryHorizon: 1h, maxAttempts: 3, retryBudget: 0.1, honorsRetryAfter: true}]
  publishes: [{topic: orders, via: outbox, store: db, table: outbox}]
  consumes: [{topic: jobs, redelivery: 1d, sideEffecting: true, effects: [db], dedupe: {mode: inbox, store: db, table: inbox, retention: 30d}}]
`} {
		result, err := contracts.Check(t.Context(), fstest.MapFS{"contract.yaml": {Data: []byte(head + spec)}}, contracts.Options{Globs: []string{"contract.yaml"}})
		if err != nil || len(result.Services) != 1 {
			t.Fatal(err, result.Invalid)
		}
		a := requirement.Assess(result.Services[0].Verdicts)
		if a.State != standard.Fails || a.Clause != "OBS-001" {
			t.Errorf("the service is %+v, want a failure for its missing metrics", a.Status)
		}
		for i, r := range a.Requirements {
			if r.State == standard.Holds {
				t.Errorf("requirement %d holds for %q", i+1, spec)
			}
		}
	}
}

func TestRequirementsNameClauses(t *testing.T) {
	for _, r := range requirement.All() {
		for _, id := range slices.Concat(r.Rules, r.Related) {
			if !slices.ContainsFunc(standard.Clauses(), func(c standard.Clause) bool { return c.ID == id }) {
				t.Errorf("requirement %d names %s, which is no clause", r.Number, id)
			}
		}
	}
}

func TestTheMessageOfAProbeStepAsksForTheProbe(t *testing.T) {
	verdicts := []verdict.Verdict{
		one("KEY-001", "pay", verdict.Pass, verdict.Proven),
		{Clause: "DRV-003", Outcome: verdict.NotConfigured, Message: "complete the list consumes"},
		{Clause: "KEY-008", Item: "pay", Outcome: verdict.NotProven, Message: "run evctl probe"},
	}
	steps := requirement.Steps(verdicts, requirement.Assess(verdicts))
	if len(steps) != 1 || steps[0].Next != "run evctl probe" {
		t.Errorf("got %+v, want one step that asks for the probe", steps)
	}
}
