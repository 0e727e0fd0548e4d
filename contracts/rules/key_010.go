package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var key010 = evctl.Rule{
	ID:       "rfc/key-010",
	Severity: evctl.Error,
	Aliases:  []string{"KEY-010"},
	Doc: `A key that was reused for a different request was not refused with 422.

A replay would tell the client that the second request succeeded although it never ran. Store a hash of the method, path,
query and body with the key, and answer 422 ` + "`idempotency_key_reused`" + ` if it differs. The tests are P-03, P-03b, P-06b, P-07b and P-20b.
A proof needs a restart.

` + probeDoc + `

- Clause: KEY-010, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: running service, evidence file
- Confidence: exact for the requests that the probe sends`,
}

func checkKey010(s *target, v *verdict.Sheet) {
	probed(s, v, "KEY-010", nil)
}
