package rules

import (
	"cmp"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/openapi"
)

var key011 = evctl.Rule{
	ID:       "rfc/key-011",
	Severity: evctl.Error,
	Aliases:  []string{"KEY-011"},
	Doc: `The fingerprint check is disabled for a client without an active exception.

That client can reuse a key for another request and get the wrong response. Enable the check, or name an approved exception
to this rule for this service. An exception with a path or operations covers only the clients or operations listed there.

- Clause: KEY-011, DEFAULT ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: contract, exceptions
- Confidence: exact for what is declared`,
}

func checkKey011(s *target, v *verdict.Sheet) {
	check := func(gaps []service.FingerprintGap, operation string, at evctl.Position) {
		for _, gap := range gaps {
			v.On(gap.Client, s.MoneyMoving())
			row, ok := s.Org.Exception(gap.Exception)
			_, void := s.Org.AboutException(gap.Exception, "exception/self-approved", "exception/unapproved-approver", "exception/too-long", "exception/stretched", "exception/same-change")
			switch {
			case !ok || row.State != "approved" || void:
				v.Fail(at, "the fingerprint check is disabled for client %s without an approved, unexpired exception", gap.Client)
			case !excusesClient(row, s.Metadata.Name, operation, gap.Client) &&
				!excusesClient(row, s.Metadata.Name, cmp.Or(openapi.SharedID(s.API.Value, operation), operation), gap.Client):
				v.Fail(at, "the fingerprint check is disabled for client %s, but exception %s is about another rule, service or client", gap.Client, row.ID)
			default:
				v.Pass(at, "exception %s covers client %s", row.ID, gap.Client)
			}
		}
	}
	at := s.Position("spec", "idempotency", "fingerprint", "disabledFor")
	check(s.Spec.Idempotency.Fingerprint.DisabledFor, "", at)
	for _, id := range slices.Sorted(maps.Keys(s.Spec.Operations)) {
		check(s.Spec.Operations[id].Idempotency.Fingerprint.DisabledFor, id, s.Position("spec", "operations", id, "idempotency", "fingerprint"))
	}
	if len(v.Verdicts) == 0 {
		v.NotApplicable(at, "the fingerprint check is disabled for no client")
	}
}

// excusesClient reports whether an exception is about KEY-011 and a client of a service.
// The operation is empty where the check is disabled for all of them.
func excusesClient(row exceptions.Row, name, operation, client string) bool {
	m := row.Match
	return slices.Contains(row.Rules, key011.ID) && cmp.Or(m.Service, m.Subject) == name && cmp.Or(m.Path, client) == client &&
		(len(m.Operations) == 0 || slices.Contains(m.Operations, client) || slices.Contains(m.Operations, operation))
}
