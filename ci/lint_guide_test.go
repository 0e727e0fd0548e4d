package ci_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
)

// The sinks of the guides are valid as written, and each has its documented effect.
func TestSinksOfTheGuides(t *testing.T) {
	t.Setenv("GOWORK", "off")
	t.Setenv("EVCTL_CACHE", t.TempDir())
	example := func(guide, pattern string) string {
		text, err := os.ReadFile("../docs/reference/" + guide)
		if err != nil {
			t.Fatal(err)
		}
		return regexp.MustCompile(pattern).FindStringSubmatch(string(text))[1]
	}
	settings := "version: 1\n" + example("sinks.md", "(?s)```yaml\n(.*?)```") + "    " + example("lint.md", `(- \{match: .*\n)`)
	root := t.TempDir()
	for name, text := range map[string]string{
		"go.mod": "module example.com/platform\n\ngo 1.24\n",
		"bus/bus.go": `package bus
import ("context"; "database/sql")
type Client struct{}
func (*Client) Emit(topic string, event []byte) error { return nil }
func Emit(event []byte) error { return nil }
type Outbox interface { Add(ctx context.Context, tx *sql.Tx, event []byte) error }`,
		"db/db.go": `package db
import ("context"; "database/sql")
func InTx(ctx context.Context, db *sql.DB, f func(*sql.Tx) error) error { return nil }`,
		"shop.go": `package shop
import ("context"; "database/sql"; "example.com/platform/bus"; "example.com/platform/db")
func Method(d *sql.DB, c *bus.Client) { d.Exec("DELETE FROM orders"); c.Emit("orders", nil) }
func Function(d *sql.DB) { d.Exec("DELETE FROM orders"); bus.Emit(nil) }
func Inside(ctx context.Context, d *sql.DB) error {
	return db.InTx(ctx, d, func(tx *sql.Tx) error { tx.Exec("DELETE FROM orders"); return bus.Emit(nil) })
}
func Correct(ctx context.Context, d *sql.DB, o bus.Outbox) error {
	return db.InTx(ctx, d, func(tx *sql.Tx) error { tx.Exec("DELETE FROM orders"); return o.Add(ctx, tx, nil) })
}
` + example("sinks.md", "(?s)```go\n(.*?)```") + `
type Order struct{}
func Directive(ctx context.Context, d *sql.DB, e Events) { d.Exec("DELETE FROM orders"); e.Placed(ctx, Order{}) }`,
	} {
		name = filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	cfg, err := config.Parse("evctl.yaml", []byte(settings))
	if err != nil {
		t.Fatal(err)
	}
	cfg.Root = root
	r, err := ci.Lint(t.Context(), ci.Options{Config: cfg})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range r.Findings {
		got = append(got, strings.TrimPrefix(f.Subject, "example.com/platform.")+" "+f.Rule)
	}
	const want = "Method lint/dual-write, Function lint/dual-write, Inside lint/publish-in-tx, Directive lint/dual-write"
	if got := strings.Join(got, ", "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
