package library

import (
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

func TestOperations(t *testing.T) {
	d := Database{URL: pgtest.Shared(t).Database(t), Schema: "paved"}
	refused := func(err error, text string) {
		t.Helper()
		if !errors.As(err, new(*usage.Error)) || !strings.Contains(err.Error(), text) {
			t.Errorf("got %v, want a usage error with %q", err, text)
		}
	}
	_, err := d.Operations(t.Context(), false)
	refused(err, "no table")
	pool, err := d.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	tables, _ := pavedroad.MigrationsIn(d.Schema, pavedroad.Idempotency)
	_, err = pool.Exec(t.Context(), tables+`
		INSERT INTO paved.idempotency_keys (tenant_id, endpoint, idem_key, fingerprint, key_has_time, expires_at, locked_until, recovery_point, recovery_state)
			SELECT unnest('{a,b}'::text[]), 'pay', 'k', '', false, now() + interval '1 day', now(), 'charged', '{"order":7}';
		INSERT INTO paved.idempotency_failures (tenant_id, endpoint, idem_key, attempts, last_error, queued) VALUES ('a', 'pay', 'k', 12, E'down \x1b[2J', true)`)
	if err != nil {
		t.Fatal(err)
	}
	listed := func(settled, asJSON bool, texts ...string) {
		t.Helper()
		var out strings.Builder
		list, err := d.Operations(t.Context(), settled)
		err = errors.Join(err, WriteOperations(&out, list, asJSON))
		for _, text := range texts {
			if err != nil || !strings.Contains(out.String(), text) {
				t.Errorf("%v; want %q in:\n%s", err, text, &out)
			}
		}
	}
	listed(false, false, "VERSION", "queued", "retrying", `down \x1b[2J`)
	listed(false, true, `"recovery_state":{"order":7}`, `"version":1`)
	resolve := func(tenant string, s *idempotency.Settlement) error {
		_, err := d.Resolve(t.Context(), idempotency.OperationID{Tenant: tenant, Key: "k"}, s)
		return err
	}
	refused(resolve("", nil), "2 stuck operations")
	refused(resolve("a", &idempotency.Settlement{By: "ann"}), "reason")

	// The trigger stands for an attempt that reaches a recovery point between the list and the lock.
	role := "operator_" + strings.ToLower(rand.Text())
	_, err = pool.Exec(t.Context(), fmt.Sprintf(`CREATE ROLE %s LOGIN; GRANT USAGE ON SCHEMA paved TO %[1]s; GRANT ALL ON paved.idempotency_keys TO %[1]s;
		CREATE FUNCTION ship() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.recovery_point = 'shipped'; RETURN NEW; END $$;
		CREATE TRIGGER ship BEFORE UPDATE OF status ON paved.idempotency_keys FOR EACH ROW EXECUTE FUNCTION ship()`, role))
	if err != nil {
		t.Fatal(err)
	}
	limited := Database{URL: strings.Replace(d.URL, "test@", role+"@", 1), Schema: d.Schema}
	_, unlisted := limited.Operations(t.Context(), false)
	_, unretried := limited.Resolve(t.Context(), idempotency.OperationID{Tenant: "a", Key: "k"}, nil)
	for _, err := range []error{unlisted, unretried} {
		if !strings.Contains(fmt.Sprint(err), "42501") {
			t.Errorf("without rights on idempotency_failures: got %v", err)
		}
	}
	o, err := d.Resolve(t.Context(), idempotency.OperationID{Tenant: "b", Key: "k"}, &idempotency.Settlement{By: "ann", Why: "refunded"})
	if err := errors.Join(err, resolve("a", nil)); err != nil || o.RecoveryPoint != "shipped" {
		t.Errorf("settled at %q: %v", o.RecoveryPoint, err)
	}
	listed(true, true, `"recovery_state":{"order":7}`)
	refused(resolve("b", nil), "no stuck operation")
	listed(false, true, `"queued":false,"attempts":0`)
	listed(true, false, "ann: refunded")
}
