package guides

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// The program of the library's first guide runs as printed, except for its port.
func TestThePavedRoadLeadsToAConsumedEvent(t *testing.T) {
	const guide = "docs/library/README.md"
	url, dir := pgtest.Shared(t).Database(t), newModule(t)
	address, release, err := loopback.Reserve()
	check(t, err)
	defer release()
	all := guides(t)
	for _, b := range all[slices.IndexFunc(all, func(p page) bool { return p.name == guide })].blocks {
		if b.isGoFile() {
			write(t, filepath.Join(dir, b.file), strings.ReplaceAll(b.text, "127.0.0.1:8080", address))
		}
	}
	output(t, dir, "git", "init", "-q", "-b", "main")
	output(t, dir, evctltest.Path(t), "registry", "new", "order.placed")
	output(t, dir, "go", "build", "-o", "shop", ".")

	db, err := pgx.Connect(t.Context(), url)
	check(t, err)
	defer db.Close(t.Context())
	_, err = db.Exec(t.Context(), regexp.MustCompile(`psql \S+ -c '(.*)'`).FindStringSubmatch(read(t, guide))[1])
	check(t, err)
	broker, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders.events"))
	check(t, err)
	defer broker.Close()
	shop := exec.Command(filepath.Join(dir, "shop"))
	shop.Dir, shop.Stderr = dir, t.Output()
	shop.Env = append(os.Environ(), "DATABASE_URL="+url, "KAFKA_BROKER="+broker.ListenAddrs()[0])
	check(t, shop.Start())
	defer shop.Wait()
	defer shop.Process.Kill()

	post := func() string {
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+address+"/orders", nil)
		r.Header.Set("Idempotency-Key", "my-first-order-0001")
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			return ""
		}
		defer resp.Body.Close()
		body, _ := io.ReadAll(resp.Body)
		return strings.TrimSpace(resp.Status + " " + string(body) + " " + resp.Header.Get("Idempotent-Replayed"))
	}
	rows := func() (text string) {
		check(t, db.QueryRow(t.Context(), `SELECT coalesce((SELECT count(*) FROM orders) || ' order, shipped: ' || string_agg(order_id, ' '), '') FROM shipments`).Scan(&text))
		return text
	}
	for _, step := range []struct {
		ask  func() string
		want string
	}{{post, `201 Created {"id":"1"}`}, {post, `201 Created {"id":"1"} true`}, {rows, "1 order, shipped: 1"}} {
		got := step.ask()
		for deadline := time.Now().Add(time.Minute); got == "" && time.Now().Before(deadline); got = step.ask() {
			time.Sleep(50 * time.Millisecond)
		}
		if got != step.want {
			t.Fatalf("got %q, want %q", got, step.want)
		}
	}
	check(t, shop.Process.Signal(syscall.SIGTERM))
	check(t, shop.Wait())
}
