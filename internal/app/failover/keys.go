package failover

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	envelopeRules "github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/library"
)

// compareKeys adds the idempotency keys that only the old database knows, and those that may have run on both sides.
func (t *tail) compareKeys(lost *report.Lost, found func(...evctl.Finding)) (count int, notes []string, err error) {
	from, to, at := t.old.database, t.new.database, evctl.Position{File: t.old.Name + "/idempotency_keys"}
	switch {
	case from == nil || to == nil:
		return 0, []string{"idempotency keys were not compared: that needs a postgres:// URL on both sides"}, nil
	case !from.HasKeys:
		return 0, []string{"idempotency keys were not compared: the old database has no table idempotency_keys"}, nil
	case !to.HasKeys:
		found(envelopeRules.LossUndecided.At(at, "idempotency keys were not compared: %s has no table idempotency_keys", to.Name))
		return 0, nil, nil
	}
	lost.Keys = []report.LostKey{}
	expired := 0
	err = from.KeysMissingIn(t.ctx, to, func(k library.Key) {
		if k.Pruned {
			expired++
			return
		}
		if count++; count <= maxLost {
			lost.Keys = append(lost.Keys, report.LostKey{Tenant: k.Tenant, Endpoint: k.Endpoint, Key: k.Key, Status: k.Status, Repeated: k.Repeated})
		}
		f := envelopeRules.LostWrite.At(at, "the new database lacks the idempotency key %q of tenant %q at %q, or may lack its last step; the old one has it as %s", k.Key, k.Tenant, k.Endpoint, k.Status)
		if k.Repeated {
			f = envelopeRules.LostWrite.At(at, "the idempotency key %q of tenant %q at %q may have run on both sides; do not repeat it, and look for a doubled effect", k.Key, k.Tenant, k.Endpoint)
		}
		f.Key = fmt.Sprintf("%q", []string{k.Tenant, k.Endpoint, k.Key})
		found(f)
	})
	if lost.Omitted += count - len(lost.Keys); expired > 0 {
		notes = append(notes, fmt.Sprintf("expired idempotency keys that were not compared, because a database may have pruned them: %d", expired))
	}
	return count, notes, err
}
