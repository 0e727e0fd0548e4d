package server

import (
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

var (
	subjects = flag.Int("subjects", 24, "subjects of each race")
	kills    = flag.Int("kills", 2, "crashes of each kind")
)

// binary is the path of the evctl under test.
var binary string

// bareBody names the variable that makes the test binary a bare net/http server of its value.
const bareBody = "EVCTL_BENCH_BARE_BODY"

func TestMain(m *testing.M) {
	if os.Getenv(bareBody) != "" {
		log.Fatal(serveBare())
	}
	evctltest.Use(func(path string) {
		binary = path
		m.Run()
	})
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

// A cluster is the nodes that share one store.
type cluster []*node

// node returns the nodes in turn as i grows.
func (c cluster) node(i int) *node { return c[i%len(c)] }

func embedded(t testing.TB) *node { return serve(t, "--data", t.TempDir()) }

func onPostgreSQL(t testing.TB, url string, nodes int) cluster {
	c := make(cluster, nodes)
	for i := range c {
		c[i] = launch(t, serveCommand(t, "--store", url)) // at the same time, so that migrations race too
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
		test(t, onPostgreSQL(t, pgtest.Shared(t).Database(t), 3))
	})
}
