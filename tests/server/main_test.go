package server

import (
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
)

var (
	subjects = flag.Int("subjects", 24, "subjects of each race")
	kills    = flag.Int("kills", 2, "crashes of each kind")
	binary   = flag.String("evctl", "", "the binary under test (default: build it)")
)

// bareBody names the variable that makes the test binary a bare net/http server of its value.
const bareBody = "EVCTL_BENCH_BARE_BODY"

func TestMain(m *testing.M) {
	flag.Parse()
	run := func() error { return buildAndRun(m) }
	if os.Getenv(bareBody) != "" {
		run = serveBare
	}
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func buildAndRun(m *testing.M) error {
	if *binary == "" {
		dir, err := os.MkdirTemp("", "evctl-server-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir)
		*binary = filepath.Join(dir, "evctl")
		if out, err := exec.Command("go", "build", "-C", "../..", "-ldflags=-s -w", "-o", *binary, "./cmd/evctl").CombinedOutput(); err != nil {
			return fmt.Errorf("build evctl: %w\n%s", err, out)
		}
	}
	m.Run()
	if shared.server != nil {
		shared.server.Close()
	}
	return nil
}

func serveBare() error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Printf("http://%s\n", listener.Addr())
	body := []byte(os.Getenv(bareBody))
	return http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", mediaType)
		w.Write(body)
	}))
}

var shared struct {
	once   sync.Once
	server *pgtest.Server
	err    error
}

// sharedPostgreSQL returns the tests' common server. A test that crashes it must not be parallel.
func sharedPostgreSQL(t testing.TB) *pgtest.Server {
	shared.once.Do(func() { shared.server, shared.err = pgtest.Start("fsync=off") })
	if errors.Is(shared.err, exec.ErrNotFound) {
		t.Skip(shared.err)
	} else if shared.err != nil {
		t.Fatal(shared.err)
	}
	return shared.server
}

// A cluster is the nodes that share one store.
type cluster []*node

// node returns the nodes in turn as i grows.
func (c cluster) node(i int) *node { return c[i%len(c)] }

func embedded(t testing.TB) *node { return serve(t, "--data", t.TempDir()) }

func onPostgreSQL(t testing.TB, url string, nodes int) cluster {
	c := make(cluster, nodes)
	for i := range c {
		c[i] = launch(t, serveCommand("--store", url)) // at the same time, so that migrations race too
	}
	for _, n := range c {
		n.awaitAddress()
	}
	return c
}

// onBothStores runs a test on one embedded server and on three nodes with PostgreSQL.
func onBothStores(t *testing.T, test func(*testing.T, cluster)) {
	t.Parallel()
	t.Run("embedded", func(t *testing.T) {
		t.Parallel()
		test(t, cluster{embedded(t)})
	})
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		test(t, onPostgreSQL(t, sharedPostgreSQL(t).Database(t), 3))
	})
}
