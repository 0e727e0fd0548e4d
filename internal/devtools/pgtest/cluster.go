package pgtest

import (
	"context"
	"crypto/rand"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

// SharedEnv is the variable that holds the address of the server that tests share.
// The command withpostgres sets it.
const SharedEnv = "EVCTL_TEST_POSTGRES"

// A Cluster is a running server, as its clients see it.
type Cluster struct {
	Addr string // host:port
}

// Shared returns the server that the tests of all packages share, or else the result of [New].
// The test must affect only its own databases.
func Shared(t testing.TB) *Cluster {
	t.Helper()
	if addr := os.Getenv(SharedEnv); addr != "" {
		return &Cluster{Addr: addr}
	}
	return &New(t).Cluster
}

// Database returns the URL of a new, empty database, which lasts until the test ends.
func (c *Cluster) Database(t testing.TB) string {
	t.Helper()
	name := "test_" + strings.ToLower(rand.Text())
	url, err := c.Create(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	// The drop only saves disk space, and fails if the test has crashed its server.
	t.Cleanup(func() { c.exec(context.Background(), "DROP DATABASE "+name+" WITH (FORCE)") })
	return url
}

// Create creates a database and returns its URL.
func (c *Cluster) Create(ctx context.Context, name string) (string, error) {
	return c.URL(name), c.exec(ctx, "CREATE DATABASE "+pgx.Identifier{name}.Sanitize())
}

// URL returns the URL of a database of the server.
func (c *Cluster) URL(database string) string {
	return "postgres://test@" + c.Addr + "/" + database + "?sslmode=disable"
}

func (c *Cluster) exec(ctx context.Context, statement string) error {
	conn, err := pgx.Connect(ctx, c.URL("postgres"))
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, statement)
	return err
}
