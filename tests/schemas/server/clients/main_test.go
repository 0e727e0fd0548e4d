// Package clients runs real registry clients against evctl registry serve, on both stores.
// The clients other than franz-go need downloads: make test-clients runs them.
package clients

import (
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/schemas/server/servertest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// binary is the path of the evctl under test.
var binary string

func TestMain(m *testing.M) {
	evctltest.Use(func(path string) {
		binary = path
		m.Run()
	})
}

// onBothStores runs a test with the URL of an empty registry, once for each store.
func onBothStores(t *testing.T, test func(t *testing.T, url string)) {
	t.Run("sqlite", func(t *testing.T) {
		t.Parallel()
		test(t, servertest.Start(t, binary, "--data", t.TempDir()))
	})
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		test(t, servertest.Start(t, binary, "--store", pgtest.Shared(t).Database(t)))
	})
}
