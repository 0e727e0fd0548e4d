package rules

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// Undecided is a call that is neither proved safe nor found unsafe.
var Undecided = evctl.Rule{
	ID:       "lint/undecided",
	Severity: evctl.Warning,
	Doc: `Lint cannot decide whether a publish, an outbox insert, a handler's write or a payment is safe.

Each of these calls gets one of three answers: safe, with a reason that ` + "`-v`" + ` lists; unsafe, which is a finding of
another rule; or undecided. The message says what could not be followed. An error that is below
` + "`lint.min-confidence`" + ` is undecided too.

Follow the remedy, which is often to [declare the function's effect](https://github.com/evctl/evctl/blob/main/docs/reference/sinks.md).
Put ` + "`//evctl:publish`, `//evctl:outbox` or `//evctl:store`" + ` into the doc comment of your own function, or list a library's function under ` + "`lint.sinks`" + `.
Add a directive without other edits to its file: the change then inherits what the directive shows in old code.
As with any inherited finding, ` + "`evctl check --all`" + ` counts it until it is fixed.
If a review shows that the code is correct, file an exception.

The finding is a warning for the change that brings it, and later changes inherit it. The hook warns only the commit that brings it. A run over the whole
repository reports the old ones as notes. Lint shows no tick while a call is undecided.

The pages of ` + "`lint/dual-write`" + `, ` + "`lint/outbox-wrong-handle`" + ` and ` + "`lint/missing-idempotency-key`" + ` list their undecided cases.
A proof of transactions is also undecided if the [budget of steps](https://github.com/evctl/evctl/blob/main/docs/reference/lint.md#the-budget-of-proofs) runs out.

An internal error of evctl makes one proof, package or rule undecided, and the other verdicts stand. Every run names the
failed part, and removes no baseline entry of lint. ` + "`GOTRACEBACK=system EVCTL_CACHE=off evctl lint`" + ` prints the stack trace for a bug report.

## Payloads

The rule also reports a payload that lint cannot [compare with its schema](https://github.com/evctl/evctl/blob/main/docs/reference/go-types.md).
An old finding is a warning again if the change alters the JSON of a type in the file of the payload's type. A call whose type is unknown warns again if the
change alters the JSON of any type: a field of a struct with JSON tags, a named type's definition, or a method such as ` + "`MarshalJSON`" + `.

A directive such as ` + "`//evctl:event order.paid`" + ` on the payload's type decides these cases:

- The event type is not a constant, or the handler is chosen from a table.
- Nothing names the message's event. Lint reports the type once, and lists its other calls below the finding.
- The struct does not fit the schema and may be something else. Either it shares no name with the schema, or an unlisted
  member may hold the event, or only its own ` + "`event_type`" + ` names the event, as in a dead-letter record.

These cases are undecided too:

- The value is an interface, a ` + "`json.RawMessage`" + ` or a type with its own ` + "`MarshalJSON`" + ` or ` + "`UnmarshalJSON`" + `, unless the schema allows any object there.
- The schema lists properties, and the value is a map that has a computed key or that a library fills.
- Lint does not find the body of an outbox insert.
- A body goes to a table of handlers, a channel, a database or other code that lint does not follow, even if the body is also decoded.
- A message goes to an interface such as ` + "`Publish(topic, body)`" + `, and lint finds no implementation.
- The event's schema is Avro or Protobuf, or is not in the repository.
- The encoder is not ` + "`encoding/json`" + `, or the bytes were encoded elsewhere, as in a relay. Name the event on the type, and file an exception for the call.`,
}

// checkUndecided turns each answer that is not safe into a finding. It must run after the checks that add answers.
func checkUndecided(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, a := range p.Settled() {
		if a.Safe {
			continue
		}
		f := Undecided.At(a.Position, "undecided: %s", a.Reason)
		f.Subject, f.Path, f.Key, f.Remedy = a.Subject, string(a.Question), callKey(a.Site), a.Remedy
		f.Related = a.Chains()
		report(f, link.High)
	}
}

// callKey returns a text that distinguishes a call from the other calls of its function.
// The text holds the callee's name and the number of earlier calls of that callee. It is "" without a site.
func callKey(s *link.Site) string {
	if s == nil {
		return ""
	}
	callee := func(site *link.Site) string {
		interfaceMethod, _, _ := strings.Cut(site.Method, "(") // without its signature
		funcValue, uncataloguedFunc := site.Called.Text, site.Notes[note.MayPay]
		return cmp.Or(site.Func, interfaceMethod, funcValue, uncataloguedFunc)
	}
	earlier := 0
	for _, other := range sitesBefore(s) {
		if callee(other) == callee(s) {
			earlier++
		}
	}
	return fmt.Sprint(callee(s), " ", earlier)
}
