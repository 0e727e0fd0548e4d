package released

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/idempotency/idempotencytest"
)

// A userTest has the same name in every release, and collects its errors.
type userTest struct {
	testing.TB
	faults []string
}

func (*userTest) Name() string { return "TestShipment/express" }

func (u *userTest) Errorf(format string, args ...any) {
	u.faults = append(u.faults, fmt.Sprintf(format, args...))
}

// testShipment runs idempotencytest in dir, and returns the faults. The handler has a version,
// a step with an id in its name, and the named call.
func testShipment(t *testing.T, dir, call string) []string {
	s := newService(t, pgtest.Shared(t).Database(t), false)
	must(s.pool.Exec(t.Context(), `CREATE TABLE boxes (n INT)`))
	s.routes.Handle("POST /shipments", s.keys.Handle("ship", func(w http.ResponseWriter, r *http.Request) error {
		if _, err := s.keys.Version(r.Context(), 1, 2); err != nil {
			return err
		}
		_, err := idempotency.Step(r.Context(), s.keys, "pack:"+completedKey, func(ctx context.Context, tx pgx.Tx) (any, error) {
			_, err := tx.Exec(ctx, `INSERT INTO boxes VALUES (1)`)
			return nil, err
		})
		if err != nil {
			return err
		}
		_, err = idempotency.Call(r.Context(), s.keys, call, func(context.Context, string) (bool, error) { return true, nil })
		if err != nil {
			return err
		}
		w.WriteHeader(http.StatusCreated)
		return nil
	}))

	t.Chdir(dir)
	user := &userTest{TB: t}
	idempotencytest.Run(user, idempotencytest.Test{
		Handler: s.routes,
		Prepare: func(ctx context.Context) (*http.Request, error) {
			_, err := s.pool.Exec(ctx, `DELETE FROM boxes`)
			return httptest.NewRequest("POST", "/shipments", nil), err
		},
		Effects: func(context.Context) (string, error) { return s.value(`SELECT count(*) FROM boxes`), nil },
	})
	return user.faults
}

// A test without a step list passes, so only the renamed call shows that the stored list is read.
// The subtests change the working directory, and cannot be parallel.
func TestStepListsDetectAChange(t *testing.T) {
	for _, file := range stored(t, "steplists.txtar") {
		for call, want := range map[string]int{"book": 0, "renamed": 1} {
			t.Run(filepath.Base(filepath.Dir(file))+"/"+call, func(t *testing.T) {
				dir := t.TempDir()
				check(t, unpack(file, dir))
				if faults := testShipment(t, dir, call); len(faults) != want {
					t.Errorf("the faults are %q, want %d", faults, want)
				}
			})
		}
	}
}
