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

In a changed file the finding is a warning, even if the base branch or the baseline has it. A run over the whole
repository reports those in other files as notes. Lint shows no tick while a call is undecided.

Follow the remedy, which is often to declare a [sink](https://github.com/evctl/evctl/blob/main/docs/guides/sinks.md).
If a review shows that the code is correct, file an exception.`,
}

// checkUndecided must come after the checks that add answers.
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

// callKey tells a call from the others of its function: by its callee, and by how
// many calls of that callee precede it.
func callKey(s *link.Site) string {
	if s == nil {
		return ""
	}
	callee := func(s *link.Site) string {
		method, _, _ := strings.Cut(s.Method, "(")
		return cmp.Or(s.Func, method, s.Called.Text, s.Notes[note.MayPay])
	}
	earlier := 0
	for _, other := range s.In.Sites[:s.Index] {
		if callee(other) == callee(s) {
			earlier++
		}
	}
	return fmt.Sprint(callee(s), " ", earlier)
}
