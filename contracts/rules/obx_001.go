package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

// Obx001 asks for events that cannot be lost or made up.
var Obx001 = evctl.Rule{
	ID:       "rfc/obx-001",
	Severity: evctl.Error,
	Aliases:  []string{"OBX-001", "OBX-003"},
	Doc: `A service writes to its database and publishes to a broker as two separate steps (a dual write).

If the service crashes between the steps, either the change is stored and its event is lost, or the event is published
and the change is rolled back. A retry cannot fix this, because the caller does not know which step succeeded.

Insert the event into an outbox table in the same transaction as the change, and publish it with a relay or change data
capture.

A topic with ` + "`via: direct`" + ` declares such a dual write, and fails the clause in any language.

For Go, this rule reports the results of ` + "`evctl lint`" + `. For other languages, list the SARIF output of another analyzer in
` + "`spec.evidence`" + `; its rules must be named ` + "`OBX-001`" + `, ` + "`lint/dual-write`" + ` or ` + "`lint/publish-in-tx`" + `. The clause passes if the
analyzer declares one of these rules and reports no result for it. Or let test P-25 of the probe show that each event
type enters the outbox in the transaction of its effect. With none of these, the verdict is inconclusive. It is also inconclusive while lint leaves a publish or an outbox insert undecided.

For Go and PostgreSQL, [pavedroad/outbox](https://github.com/evctl/evctl/blob/main/docs/library/outbox.md)
provides the table, the insert and the relay.

In Java and Kotlin, a lint finding fails the clause for the service whose build holds the code. The clause passes if lint
has analysed all the code, the service writes an outbox in its transaction, and nothing is reported or undecided.

In Python, a lint finding fails the clause, whatever another analyzer reports. A run without findings does not pass it.
Without ` + "`lint.python.enabled`" + `, a dual write fails nothing, but the clause does not pass.

For P-25, an outbox row must hold the name of its event type. The row must still exist after its transaction commits.

- Clause: OBX-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#publishing-events))
- Inputs: contract, Go code, SARIF, evidence file
- Confidence: heuristic, like the code analysis`,
}

func checkObx001(s *target, v *verdict.Sheet) {
	for i, p := range s.Spec.Publishes {
		if p.Via == "direct" {
			v.On(p.Topic, s.MoneyMoving()).Fail(s.Position("spec", "publishes", i, "via"),
				"%s is published directly, so a crash can lose an event; insert the event into an outbox in the transaction of its change", p.Topic)
		}
	}
	codeView{clause: "OBX-001", defect: "dual write", applies: len(s.Spec.Publishes) > 0, required: true, undeclared: codefacts.Publishes,
		outside: storedEvents(s), jvmOutbox: s.read.Code.JVMOutbox,
		proofs: []string{codefacts.PublishQuestion, codefacts.OutboxQuestion},
		rules:  []string{"lint/dual-write", "lint/publish-in-tx", "lint/outbox-wrong-handle"}}.judge(s, v, s.Position("spec", "publishes"))
	passes := func(x verdict.Verdict) bool { return x.Outcome == verdict.Pass }
	if found := s.read.Code.Unenforced; len(found) > 0 && slices.ContainsFunc(v.Verdicts, passes) {
		v.Verdicts = slices.DeleteFunc(v.Verdicts, passes)
		v.NotConfigured(found[0], "lint finds a dual write in Python code; set lint.python.enabled in evctl.yaml, and run evctl lint")
	}
}

// storedEvents returns the verdict of the tests on each published event type. An operation or a
// consumer may write it, so each file that has seen it counts.
func storedEvents(s *target) (all []verdict.Verdict) {
	tests := proofsOf(s)
	if s.Spec.Probe.Evidence == "" && len(s.Spec.Probe.Consumers) == 0 || len(tests) == 0 {
		return nil
	}
	for i, p := range s.Spec.Publishes {
		var v verdict.Sheet
		if len(p.Events) == 0 {
			all = append(all, *v.On(p.Topic, s.MoneyMoving()).NotProven(s.Position("spec", "publishes", i), "list the event types of %s, and run evctl probe", p.Topic))
		}
		for _, event := range p.Events {
			v = verdict.Sheet{}
			for _, test := range tests {
				if test.has(s, "OBX-001", event) {
					test.judge(s, v.On(event, s.MoneyMoving()), "OBX-001")
				}
			}
			if len(v.Verdicts) == 0 {
				v.On(event, s.MoneyMoving()).NotProven(tests[0].at, "no test has seen %s in the outbox; run evctl probe with the tables of what writes it, or "+sarifStep+"OBX-001", event).Awaits = string(tests[0].kind)
			}
			all = append(all, v.Verdicts...)
		}
	}
	return all
}
