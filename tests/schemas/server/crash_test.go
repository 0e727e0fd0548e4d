package server

import (
	"errors"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/pgtest"
)

func TestKillEmbedded(t *testing.T) {
	t.Parallel()
	n := embedded(t)
	crashUnderLoad(t, cluster{n}, func(int) { n.restart() })
}

func TestCrashesOnPostgreSQL(t *testing.T) {
	t.Parallel()
	t.Run("node", func(t *testing.T) {
		t.Parallel()
		c := onPostgreSQL(t, pgtest.Shared(t).Database(t), 3)
		crashUnderLoad(t, c, func(i int) { c.node(i).restart() })
	})
	t.Run("database", func(t *testing.T) {
		t.Parallel()
		// With these settings a crash loses the commits of a client that does not ask for durability.
		postgres := pgtest.New(t, "fsync=on", "synchronous_commit=off", "wal_writer_delay=10s")
		crashUnderLoad(t, onPostgreSQL(t, postgres.Database(t), 3), func(int) {
			if err := postgres.Restart(); err != nil {
				t.Fatal(err)
			}
		})
	})
}

func crashUnderLoad(t *testing.T, c cluster, crash func(i int)) {
	h, random := new(history), rand.New(rand.NewPCG(1, 1))
	stop := h.load(t, c)
	for i := range *kills {
		h.await(t, 10+random.IntN(30))
		time.Sleep(time.Duration(random.IntN(3000)) * time.Microsecond)
		crash(i)
	}
	h.await(t, 10)
	stop()

	// The highest id is deleted, so a counter that is derived from the rows would fall.
	c[0].restart()
	c[0].must(h.register(c[0], "highest", 1))
	c[0].must(h.purge(c[0], "highest"))
	crash(0)
	for _, n := range c {
		n.restart() // no cache may stand in for the store
	}
	c[0].must(h.register(c[0], "next", 1))
	h.verify(t, c)
}

// TestCheckFindsPlantedLoss puts an older copy of the data in place.
func TestCheckFindsPlantedLoss(t *testing.T) {
	t.Parallel()
	h, data, older := new(history), t.TempDir(), t.TempDir()
	n := serve(t, "--data", data)
	n.must(h.register(n, "deleted", 1))
	n.kill()
	if err := os.CopyFS(older, os.DirFS(data)); err != nil {
		t.Fatal(err)
	}
	n.restart()
	n.must(h.register(n, "lost", 1))
	n.must(h.purge(n, "deleted"))
	h.verify(t, cluster{n})

	n = serve(t, "--data", older)
	n.must(h.register(n, "next", 1))
	found := errors.Join(h.check(cluster{n})...)
	for _, want := range []error{errLost, errReused, errRevived} {
		if !errors.Is(found, want) {
			t.Errorf("the check does not say that %v, but: %v", want, found)
		}
	}
}
