package catalog

import (
	"bytes"
	"database/sql"
	"fmt"
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/registry/server/internal/store"
)

func TestCounterThatAnEarlierReleaseImported(t *testing.T) {
	n := start(t, t.TempDir(), Options{})
	must(write(n.ctx, n.Catalog, func(t *transaction) (any, error) {
		t.set(contextKey(DefaultContext), &contextRecord{LastID: maxNumber - 1})
		return nil, nil
	}))
	n.want(fmt.Sprint(spareIDs))(n.LastGiven(), nil)
	n.want(fmt.Sprint("a@1#", spareIDs+1))(n.Register(n.ctx, "a", enum()))
}

// Earlier releases read only a context's own counter.
func TestRestoreRaisesEachCounter(t *testing.T) {
	n := start(t, t.TempDir(), Options{})
	must(n.Register(n.ctx, ":.c:a", enum()))
	for _, above := range []int{5000, spareIDs + 5000} {
		location := t.TempDir()
		n.want("<nil>")(nil, Restore(n.ctx, location, bytes.NewReader(must(n.Backup(n.ctx))), above))
		restored := start(t, location, Options{})
		for _, name := range []string{DefaultContext, ".c", globalContext} {
			n.want(fmt.Sprint(above))(peek(restored.Catalog, func(s *state) (int, error) { return s.counter(name), nil }))
		}
		n.want("[. .c]")(restored.Contexts(n.ctx))
	}
}

// Earlier releases keep no copies of the history, so only the content shows whether the store went back.
func TestStoreWithoutHistory(t *testing.T) {
	for loss, statement := range map[string]string{
		"":        `SELECT 1`,
		"version": `DELETE FROM evctl_registry_records WHERE kind = 'version'`,
		"schema":  `UPDATE evctl_registry_records SET value = '{"digest":"other"}' WHERE kind = 'schema'`,
		"counter": `UPDATE evctl_registry_records SET value = '{"lastId":0}' WHERE kind = 'context'`,
	} {
		t.Run(loss, func(t *testing.T) {
			location := pgtest.Shared(t).Database(t)
			n, db := start(t, location, Options{}), must(sql.Open("pgx", location))
			defer db.Close()
			must(n.Register(n.ctx, "a", enum()))
			must(db.Exec(statement + `; UPDATE evctl_registry SET revision = 200, history = repeat('x', 512);
				INSERT INTO evctl_registry_records VALUES ('mode', 'b', 0, 100, '"READONLY"')`))
			if loss != "" {
				n.want("50001")(n.Register(n.ctx, "c", avro("int")))
				n.want("true")(n.Health().Diverged, nil)
				return
			}
			n.want("c@1#2")(n.Register(n.ctx, "c", avro("int")))
			n.want("42205")(n.Register(n.ctx, "b", avro("long")))
			n.want("a@1#1")(n.ByID(n.ctx, 1, "", nil))
		})
	}
}

func TestStaleMemoryKnowsDeletes(t *testing.T) {
	n := start(t, t.TempDir(), Options{})
	must(n.Register(n.ctx, "a", enum()))
	must(n.Register(n.ctx, "purged", avro("int")))
	must(n.DeleteSubject(n.ctx, "a", false))
	must(n.DeleteSubject(n.ctx, "purged", false))
	must(n.DeleteSubject(n.ctx, "purged", true))
	v := &Visit{stale: failure(store.ErrDiverged)}
	explained := func(_ any, err error) (any, error) { return nil, v.Explain(err) }
	n.want("40401")(explained(n.Versions(n.ctx, "a", Live)))
	n.want("40401")(explained(n.Version(n.ctx, "a", 1, Live)))
	n.want("40401")(explained(n.Version(n.ctx, "a", Latest, Live)))
	n.want("40401")(explained(n.Lookup(n.ctx, "a", enum(), Live)))
	n.want("40403")(explained(n.ByID(n.ctx, 2, "", nil)))
	n.want("50001")(explained(n.ByID(n.ctx, 3, "", nil)))
	n.want("50001")(explained(n.Version(n.ctx, "a", 2, Live)))
	n.want("50001")(explained(n.Versions(n.ctx, "b", Live)))
}
