package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

var drv005 = evctl.Rule{
	ID:       "rfc/drv-005",
	Severity: evctl.Error,
	Aliases:  []string{"DRV-005", "DRV-004", "DRV-006"},
	Doc: `A callee forgets a key while a retry can still come, or does not accept its length.

The retry then acts twice. Shorten the TTL or the key, or name a lookup that finds the first result.
The clause has no evidence yet until the operations list a call for each idempotency.Call in the Go code.

- Clause: DRV-005, INFERRED ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#calls-to-other-systems))
- Inputs: contract, Go code
- Confidence: exact for what is declared`,
}

func checkDrv005(s *target, v *verdict.Sheet) {
	declared := effectCalls(s, v, func(c service.Call, at evctl.Position, horizon service.Duration) {
		length := len(strings.ReplaceAll(c.DerivedKey, "{root}", strings.Repeat("0", 36))) // a UUID
		switch {
		case c.MaxKeyLength > 0 && length > c.MaxKeyLength:
			v.Fail(at, "key %s has %d characters with a UUID as root, but %s accepts %d", c.DerivedKey, length, c.To, c.MaxKeyLength)
		case c.Lookup != "":
			v.Pass(at, "the call to %s has a lookup", c.To)
		case c.Idempotency == "none":
			v.Fail(at, "%s takes no key, and the call names no lookup", c.To)
		case !c.KeyRetention.Set || !horizon.Set:
			v.NotConfigured(at, "the keyRetention of %s or the retry horizon is not declared", c.To)
		case c.KeyRetention.Duration < horizon.Duration:
			v.Fail(at, "%s keeps keys for %s, but a retry can come for %s; name a lookup", c.To, c.KeyRetention, horizon)
		default:
			v.Pass(at, "%s keeps keys for %s, and retries end after %s", c.To, c.KeyRetention, horizon)
		}
	})
	listed := 0 // also the calls without a side effect, because a Call may only read
	for _, o := range s.Spec.Operations {
		listed += len(o.Calls)
	}
	at := s.Position("spec", "operations")
	switch uses := len(libraryUses(s, codefacts.Calls, "")); {
	case uses > listed, uses > 0 && declared == 0:
		// In a summary of the clause, a pass would hide the missing call.
		v.Verdicts = slices.DeleteFunc(v.Verdicts, func(x verdict.Verdict) bool { return x.Outcome == verdict.Pass })
		v.On("", false).NotConfigured(at, "list each idempotency.Call in its operation's calls, with derivedKey and keyRetention; the Go code has %d", uses)
	case declared == 0:
		v.On("", false).NotApplicable(at, "the contract declares no call with a side effect")
	}
}
