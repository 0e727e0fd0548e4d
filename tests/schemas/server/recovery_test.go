package server

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/devtools/pgtest"
)

func (n *node) wantGauge(name string, value int) {
	n.t.Helper()
	line := fmt.Sprintf("\nevctl_registry_%s %d\n", name, value)
	eventually(n.t, "/metrics has"+line, func() bool { return strings.Contains(n.get("/metrics").body, line) })
}

// session returns a function that runs SQL on one connection.
func session(t *testing.T, url string) func(string) {
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close(t.Context()) })
	return func(statements string) {
		t.Helper()
		if _, err := conn.Exec(t.Context(), statements); err != nil {
			t.Fatal(err)
		}
	}
}

func registry(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command(binary, append([]string{"registry"}, args...)...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", args, err, out)
	}
}

// wantReadsOnly expects a node to answer from memory for version 1 of the subject, and to claim nothing else.
func (h *history) wantReadsOnly(n *node, subject string) {
	n.t.Helper()
	n.must(n.get("/readyz"))
	n.must(n.get("/subjects/%s/versions/latest", subject))
	known := n.must(h.register(n, subject, 1)).version()
	n.must(n.get("/schemas/ids/%d?subject=mirrored", known.ID))
	n.must(n.send(n.t.Context(), "POST", "/subjects/"+subject, registration("AVRO", known.Schema)))
	for _, r := range []response{
		h.register(n, "refused", 1), n.delete("/subjects/" + subject), n.get("/schemas/ids/999"), n.get("/schemas/guids/none"),
		n.send(n.t.Context(), "POST", "/subjects/"+subject, avro("unknown")),
	} {
		if !r.serverError() {
			n.t.Errorf("%v, want a server error", r)
		}
	}
}

func TestStoreGoesBack(t *testing.T) {
	t.Parallel()
	for name, statements := range map[string]string{
		"earlier": `TRUNCATE evctl_registry, evctl_registry_records;
			INSERT INTO evctl_registry TABLE head; INSERT INTO evctl_registry_records TABLE records`,
		"empty": `DROP TABLE evctl_registry, evctl_registry_records`,
	} {
		t.Run(name, func(t *testing.T) {
			h, url := new(history), pgtest.Shared(t).Database(t)
			n, sql := serve(t, "--store", url), session(t, url)
			n.must(h.register(n, "kept", 1))
			sql(`CREATE TEMP TABLE head AS TABLE evctl_registry; CREATE TEMP TABLE records AS TABLE evctl_registry_records`)
			n.must(h.register(n, "lost", 1))
			n.must(h.register(n, "purged", 1))
			n.must(h.purge(n, "purged"))
			n.must(n.register(":.team:purged", avro("team")))
			n.must(n.purge("/subjects/:.team:purged"))
			sql(statements)
			n.wantGauge("store_diverged", 1)
			h.wantReadsOnly(n, "lost")
			eventually(t, "the log names the last id", func() bool { return strings.Contains(n.printed(), "last_id=3") })

			file, recovered := filepath.Join(t.TempDir(), "backup"), pgtest.Shared(t).Database(t)
			if err := os.WriteFile(file, []byte(n.must(n.get("/backup")).body), 0o600); err != nil {
				t.Fatal(err)
			}
			registry(t, "restore", file, "--store", recovered)
			n = serve(t, "--store", recovered)
			n.must(h.register(n, "next", 1))
			if r := n.register(":.team:next", avro("next")); r.version().ID != 2 {
				t.Errorf("%v, want id 2", r)
			}
			h.verify(t, cluster{n})
		})
	}
}

func TestStoreHangs(t *testing.T) {
	t.Parallel()
	h, url := new(history), pgtest.Shared(t).Database(t)
	n, sql := serve(t, "--store", url), session(t, url)
	n.must(h.register(n, "kept", 1))
	sql(`BEGIN; LOCK evctl_registry`)
	start := time.Now()
	for range 10 {
		h.wantReadsOnly(n, "kept")
	}
	if elapsed := time.Since(start); elapsed > patience {
		t.Errorf("each request waited for the store: %v in all", elapsed)
	}
	n.wantGauge("store_away", 1)
	sql(`ROLLBACK`)
	n.wantGauge("store_away", 0)
	n.must(h.register(n, "kept", 2))
}

func TestRestoreAboveAnID(t *testing.T) {
	t.Parallel()
	file, data := filepath.Join(t.TempDir(), "backup"), t.TempDir()
	n := serve(t, "--data", data)
	n.must(n.register("a", avro("a")))
	for round, above := range []string{"100", "50"} { // a later restore does not lower the counters
		registry(t, "backup", file, "--data", data)
		data = t.TempDir()
		registry(t, "restore", file, "--data", data, "--ids-above", above)
		n = serve(t, "--data", data)
		for subject, want := range map[string]int{"a": 1, "b" + above: 101 + round, ":.new" + above + ":b": 101} {
			if r := n.register(subject, avro(subject)); r.version().ID != want {
				t.Errorf("%v, want id %d", r, want)
			}
		}
	}
	if r := n.get("/contexts"); r.body != `[".",".new100",".new50"]` {
		t.Error(r)
	}
}
