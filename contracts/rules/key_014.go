package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var key014 = evctl.Rule{
	ID:       "rfc/key-014",
	Severity: evctl.Error,
	Aliases:  []string{"KEY-014", "KEY-015"},
	Doc: `A request with an expired key ran, or was not refused as expired.

Once its record is pruned, a late retry looks like a new request. Require UUIDv7 keys, and refuse a key whose time is older
than the TTL with ` + "`idempotency_key_expired`" + `. The test is P-13. It cannot make an old key of the format ` + "`opaque`" + `.

` + probeDoc + `

- Clause: KEY-014, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: running service, evidence file
- Confidence: exact for the requests that the probe sends`,
}

func checkKey014(s *target, v *verdict.Sheet) {
	probed(s, v, "KEY-014", nil)
}
