package lint_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/link"
)

// repeated joins n copies of a format, each with its number, the one before and the one after.
func repeated(n int, format string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format, i, max(i-1, 0), min(i+1, n-1))
	}
	return b.String()
}

// Many harmless effects do not displace one that a rule needs, and a function that
// is analysed only in part is reported.
func TestLimitsHideNoFinding(t *testing.T) {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOWORK", "off")
	code := `package shop

import ("database/sql"; "net/http")

var db *sql.DB

//evctl:publish
func publish() error { return nil }

func write() error { _, err := db.Exec("INSERT INTO orders VALUES (1)"); return err }

func guards() {` + repeated(30, "db.Exec(\"INSERT INTO inbox_%[1]d VALUES (1)\")\n") + `write() }
func AfterGuards() { guards(); publish() }

func reportedFirst(some bool) { if some { write()` + repeated(30, "; publish() /* %[1]d */") + `; return }; publish() }
func AfterReported() { write(); reportedFirst(false) }

func each(a, b, c, d, e func() error) { a(); b(); c(); d(); e() }
func forward(a, b, c, d, e func() error) { each(a, b, c, d, e) }
func nothing() error { return nil }
func FifthCallback() { write(); forward(nothing, nothing, nothing, nothing, func() error { return publish() }) }

func LongComment() { db.QueryRow("` + repeated(600, "/* note %[1]d */ ") + `INSERT INTO orders VALUES (1) RETURNING id"); publish() }
func HugeComment() { db.QueryRow("` + repeated(9_000, "/* note %[1]d */ ") + `INSERT INTO orders VALUES (1) RETURNING id"); publish() }
func ManyWords() { db.QueryRow("WITH r AS (VALUES ` + strings.Repeat("(1),", 8_000) + `(1)) INSERT INTO orders SELECT * FROM r RETURNING id"); publish() }
func HugePart() { q := "` + repeated(9_000, "/* note %[1]d */ ") + `"; q += "INSERT INTO orders VALUES (1) RETURNING id"; db.QueryRow(q); publish() }
func HugeInsert(w http.ResponseWriter, r *http.Request) { db.Exec("INSERT INTO orders VALUES ('` + strings.Repeat("x", 70_000) + `')") }
func Routes() { http.HandleFunc("POST /orders", HugeInsert) }
func LongRead() { db.QueryRow("` + repeated(600, "/* note %[1]d */ ") + `SELECT 1"); publish() }

func Long() {` + repeated(2_000, "nothing() // %[1]d\n") + `write(); publish() }

` + repeated(100, "func step%[1]d() { step%[2]d(); step%[3]d(); end%[1]d() }\n") + repeated(99, "func end%[1]d() {}\n") + "func end99() { publish() }\n"
	code = strings.Replace(code, "func end0() {}", "func end0() { write() }", 1)
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module shop.example/shop\n\ngo 1.24\n", "shop.go": code} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	r, err := lint.Run(t.Context(), lint.Options{Root: dir, Confidence: link.Medium, NoCache: true})
	if err != nil || len(r.Broken) > 0 {
		t.Fatal(err, r.Broken)
	}
	var got []string
	for _, f := range r.Findings {
		got = append(got, f.Rule+" "+strings.TrimRight(strings.TrimPrefix(f.Subject, "shop.example/shop."), "0123456789"))
	}
	if slices.Contains(got, "lint/dual-write LongRead") {
		t.Error("a long query counts as a write")
	}
	for _, want := range []string{
		"lint/dual-write AfterGuards", "lint/dual-write AfterReported", "lint/dual-write FifthCallback", "lint/incomplete Long", "lint/incomplete step",
		"lint/dual-write LongComment", "lint/dual-write HugeComment", "lint/dual-write ManyWords", "lint/dual-write HugePart",
		"lint/handler-ignores-idempotency-key HugeInsert",
	} {
		if !slices.Contains(got, want) {
			t.Errorf("no %s in %q", want, slices.Compact(slices.Clone(got)))
		}
	}
}
