package rules

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/openapi"
)

// Key002 asks for the bounds of a key's length.
var Key002 = evctl.Rule{
	ID:       "rfc/key-002",
	Severity: evctl.Error,
	Aliases:  []string{"KEY-002"},
	Doc: `The schema of the Idempotency-Key header does not limit keys to 16 to 64 characters.

Keys shorter than 16 characters can collide by accident. Keys longer than 64 may not fit the database column or a
downstream service. If the limit is not documented, clients discover it in production.

Give the parameter's schema ` + "`minLength`" + ` and ` + "`maxLength`" + `, ` + "`format: uuid`" + `, or a pattern anchored with ` + "`^`" + ` and ` + "`$`" + ` that bounds the length.
With ` + "`key.format: opaque`" + `, the schema must accept every length from 16 to 64. With ` + "`uuidv7`" + `, it must accept 36
characters, and more if the service receives derived keys (` + "`ROOT:step`" + `). The rule does not check the column that stores
the key.

- Clause: KEY-002, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI, contract
- Confidence: exact`,
}

func checkKey002(s *target, v *verdict.Sheet) {
	for e, key := range verdict.Keyed(v, s.Service) {
		at := openapi.Definition(key)
		shortest, longest := key.Lengths()
		got := fmt.Sprintf("%d to %d characters", shortest, longest)
		switch longest {
		case openapi.Unbounded:
			got = fmt.Sprintf("%d characters or more", shortest)
		case shortest:
			got = fmt.Sprintf("%d characters", shortest)
		}
		switch format := e.Idempotency.Key.Format; {
		case shortest < 16 || longest > 64 || longest < shortest:
			v.Fail(at, "the Idempotency-Key schema accepts %s, want 16 to 64", got)
		case format == "opaque" && (shortest > 16 || longest < 64):
			v.Fail(at, "the Idempotency-Key schema accepts %s, but opaque keys need every length from 16 to 64", got)
		case format == "uuidv7" && (shortest > 36 || longest < 36):
			v.Fail(at, "the Idempotency-Key schema accepts %s, but a UUID has 36", got)
		default:
			v.PassRead(at, "%s", got)
		}
	}
}
