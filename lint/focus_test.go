package lint_test

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/lint"
)

// costlyPackage returns a package with one function that writes on the pool beside an outbox row.
// The proof of that fault takes about eight times more steps for each level of calls.
func costlyPackage(name string, levels int) string {
	code := fmt.Sprintf(`package %s

import "database/sql"

func Save(db *sql.DB, tx *sql.Tx) {
	level0(tx)
	db.Exec("UPDATE orders SET n = 1")
	tx.Exec("INSERT INTO outbox VALUES (1)")
}

func level%d(tx *sql.Tx) {
	if tx != nil && false {
		tx.Exec("UPDATE orders SET n = 2")
	}
}
`, name, levels)
	for i := range levels {
		code += fmt.Sprintf("func level%d(tx *sql.Tx) { %s}\n", i, strings.Repeat(fmt.Sprintf("level%d(tx); ", i+1), 8))
	}
	return code
}

// The runs share a cache, so each also shows that a stored judgement of another demand changes no verdict.
func TestProofsShareOneBudget(t *testing.T) {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOWORK", "off")
	t.Setenv("EVCTL_CACHE", t.TempDir())
	dir := t.TempDir()
	write := func(name, text string) {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", "module shop.example\n\ngo 1.24\n")
	levels := map[string]int{"a": 3, "b": 3, "c": 3, "cheap": 0}
	for name, n := range levels {
		write(name+"/code.go", costlyPackage(name, n))
	}
	run := func(t *testing.T, o lint.Options) lint.Result {
		o.Root = dir
		r, err := lint.Run(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}

	const scarce = 10_000 // for one of the costly proofs
	for _, c := range []struct {
		name    string
		options lint.Options
		proved  string
	}{
		{"the default", lint.Options{}, "a b c cheap"},
		{"cheap proofs go first", lint.Options{ProofSteps: 2000}, "cheap"},
		{"changed code goes first", lint.Options{ProofSteps: scarce, Changed: []string{"c/code.go"}}, "c cheap"},
		{"the focus goes first", lint.Options{ProofSteps: scarce, Focus: &lint.Focus{Folders: []string{"b"}}}, "b cheap"},
		{"a raised budget", lint.Options{ProofSteps: 2 * scarce}, "a b c cheap"},
		{"a quick budget", lint.Options{ProofSteps: 2 * scarce, Focus: &lint.Focus{Quick: true}}, "cheap"},
		{"one step", lint.Options{ProofSteps: 1}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := run(t, c.options)
			folders := map[string][]string{}
			for _, f := range r.Findings {
				folders[f.Rule] = append(folders[f.Rule], path.Dir(f.Position.File))
			}
			var unfinished []string
			for _, p := range r.Uncovered {
				if p.Kind == lint.Unfinished {
					unfinished = append(unfinished, path.Dir(p.Position.File))
				}
			}
			proved, undecided := folders["lint/outbox-wrong-handle"], folders["lint/undecided"]
			if got := strings.Join(proved, " "); got != c.proved {
				t.Errorf("proved the faults in %q, want %q", got, c.proved)
			}
			if len(proved)+len(undecided) != len(levels) || !slices.Equal(undecided, unfinished) || len(r.Safe) > 0 {
				t.Errorf("undecided %v, unfinished %v, safe %v: want the other packages undecided and unfinished", undecided, unfinished, r.Safe)
			}
		})
	}

	t.Run("the budget grows with the program", func(t *testing.T) {
		write("more/more.go", "package more\n"+repeated(1000, "func F%[1]d() {}\n"))
		r := run(t, lint.Options{ProofSteps: scarce})
		if slices.ContainsFunc(r.Uncovered, func(p lint.Place) bool { return p.Kind == lint.Unfinished }) {
			t.Errorf("got %v, want no unfinished proof", r.Uncovered)
		}
	})
}

func TestFocusGetsTheFactsBelowItsFolders(t *testing.T) {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOWORK", "off")
	t.Setenv("EVCTL_CACHE", t.TempDir())
	dir := t.TempDir()
	extractArchive(t, "testdata/transactions.txtar", dir)
	run := func(o lint.Options) lint.Result {
		o.Root = dir
		r, err := lint.Run(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	full := run(lint.Options{NoCache: true})
	for _, below := range []string{"docs", "unit", "."} {
		focused := run(lint.Options{Focus: &lint.Focus{Below: []string{below}}})
		if !reflect.DeepEqual(focused.Findings, full.Findings) {
			t.Errorf("below %s: got %v, want %v", below, focused.Findings, full.Findings)
		}
		hasCode := below != "docs"
		if hasFacts := reflect.DeepEqual(focused.Facts, full.Facts); hasFacts != hasCode {
			t.Errorf("below %s: has the facts of a full run: %t, want %t", below, hasFacts, hasCode)
		}
	}
}
