package requirement

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
)

// A Step is one thing that keeps operations of a service from complying.
type Step struct {
	Status            // of its first verdict, or of the first that asks for its test
	Test       string // see verdict.Verdict.Awaits
	Operations int    // that wait for it
	Alone      int    // of those, the ones that wait for nothing else
}

// Action names a step, such as "Fix KEY-001". Steps with the same action are one step.
func Action(state standard.State, clause, test string) string {
	switch proof := cmp.Or(Test(test), Proof(clause)); {
	case state == standard.Fails:
		return "Fix " + clause
	case proof != "":
		return "Run " + proof
	}
	return "Settle " + clause
}

// Steps returns what the operations of an assessment wait for. One test of the running
// service, or one missing input, is one step however many clauses need it.
// A probe is no step for an operation that takes no key yet. While no operation takes one, no step asks for evidence about keys.
func Steps(verdicts []verdict.Verdict, a Assessment) (steps []Step) {
	type need struct{ step, requirement int }
	isOperation := map[string]bool{}
	for _, o := range a.Operations {
		isOperation[o.Name] = true
	}
	needs, index, all := map[string][]need{}, map[string]int{}, All() // needs of the whole service are under ""
	isKeyless := slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool { return v.Keyless })
	for i := range verdicts {
		v, s := &verdicts[i], statusOf(&verdicts[i])
		n := slices.IndexFunc(all, func(r Requirement) bool { return r.Has(v.Clause) })
		if v.Handler {
			continue
		}
		if n < 0 || s.State != standard.Fails && (s.State != standard.NotKnown || !slices.Contains(all[n].Rules, v.Clause)) {
			continue
		}
		if isKeyless && all[n].needsKey() && s.State == standard.NotKnown {
			continue
		}
		names := []string{"fix " + v.Clause}
		if s.State == standard.NotKnown {
			viewed, _ := strings.CutPrefix(v.Views, "rfc/")
			names = []string{cmp.Or(Test(v.Awaits), strings.ToUpper(viewed), Proof(v.Clause), v.Clause), "about " + v.Message}
		}
		step := len(steps)
		for _, name := range names {
			if known, ok := index[name]; ok {
				step = min(step, known)
			}
		}
		if step == len(steps) {
			steps = append(steps, Step{Status: s})
		}
		if s.State == standard.NotKnown {
			steps[step].Test = cmp.Or(steps[step].Test, v.Awaits)
		}
		for _, name := range names {
			index[name] = step
		}
		item := ""
		if isOperation[v.Item] {
			item = v.Item
		}
		if one := (need{step, n}); !slices.Contains(needs[item], one) {
			needs[item] = append(needs[item], one)
		}
	}
	for i := range steps {
		steps[i].preferTest(verdicts)
	}
	first := firstOfAction(steps)
	for _, o := range a.Operations {
		if o.unchecked {
			continue
		}
		waits := map[int]bool{}
		for _, n := range slices.Concat(needs[""], needs[o.Name]) {
			if o.Requirements[n.requirement].State != standard.NotApplicable {
				waits[first[n.step]] = true
			}
		}
		lacksKey := lacksKey(verdicts, o.Name)
		for step := range waits {
			if lacksKey && steps[step].isProbe() {
				continue
			}
			if steps[step].Operations++; len(waits) == 1 {
				steps[step].Alone++
			}
		}
	}
	return slices.DeleteFunc(steps, func(s Step) bool { return s.Operations == 0 })
}

func (s Step) isProbe() bool {
	return s.State == standard.NotKnown && cmp.Or(Test(s.Test), Proof(s.Clause)) == Test("probe")
}

// lacksKey reports whether an operation fails KEY-001 in a way that leaves a probe nothing to decide.
func lacksKey(verdicts []verdict.Verdict, operation string) bool {
	fails := func(v verdict.Verdict) bool {
		return v.Item == operation && v.Clause == "KEY-001" && statusOf(&v).State == standard.Fails
	}
	isProbed := func(v verdict.Verdict) bool {
		isAbout := v.Item == operation || v.Item == ""
		return isAbout && v.Clause == "REC-004" && v.Outcome != verdict.NotApplicable
	}
	return slices.ContainsFunc(verdicts, fails) && !slices.ContainsFunc(verdicts, isProbed)
}

// preferTest gives a step that is a test the status of a verdict that asks for this test.
// The step's first verdict may ask for an input instead.
func (s *Step) preferTest(verdicts []verdict.Verdict) {
	action := Action(s.State, s.Clause, s.Test)
	asksForTest := func(v verdict.Verdict) bool {
		waits := v.Awaits != "" || v.Outcome == verdict.NotProven
		return waits && statusOf(&v).State == standard.NotKnown && Action(standard.NotKnown, v.Clause, v.Awaits) == action
	}
	if i := slices.IndexFunc(verdicts, asksForTest); i >= 0 && !asksForTest(*s.Verdict) {
		s.Status, s.Test = statusOf(&verdicts[i]), verdicts[i].Awaits
	}
}

// firstOfAction returns, for each step, the index of the first step with the same action.
func firstOfAction(steps []Step) (first []int) {
	var actions []string
	for i, s := range steps {
		actions = append(actions, Action(s.State, s.Clause, s.Test))
		first = append(first, slices.Index(actions, actions[i]))
	}
	return first
}
