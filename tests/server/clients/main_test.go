// Package clients runs real registry clients against evctl registry serve, on both stores.
// The clients other than franz-go need downloads: make test-clients runs them.
package clients

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/server/servertest"
)

var binary = flag.String("evctl", "", "the binary under test (default: build it)")

func TestMain(m *testing.M) {
	flag.Parse()
	if err := buildAndRun(m); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func buildAndRun(m *testing.M) error {
	if *binary == "" {
		dir, err := os.MkdirTemp("", "evctl-server-clients-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir)
		*binary = filepath.Join(dir, "evctl")
		if out, err := exec.Command("go", "build", "-C", "../../..", "-ldflags=-s -w", "-o", *binary, "./cmd/evctl").CombinedOutput(); err != nil {
			return fmt.Errorf("build evctl: %w\n%s", err, out)
		}
	}
	m.Run()
	return nil
}

// onBothStores runs a test with the URL of an empty registry, once for each store.
func onBothStores(t *testing.T, test func(t *testing.T, url string)) {
	t.Run("sqlite", func(t *testing.T) {
		t.Parallel()
		test(t, servertest.Start(t, *binary, "--data", t.TempDir()))
	})
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		test(t, servertest.Start(t, *binary, "--store", pgtest.New(t).Database(t)))
	})
}
