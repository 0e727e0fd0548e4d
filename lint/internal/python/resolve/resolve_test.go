package resolve_test

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
	"github.com/evctl/evctl/lint/internal/python/syntax/syntaxtest"
)

// TestArchives checks each expect(expression, "value", …) and each "# unresolved" in the archives.
func TestArchives(t *testing.T) {
	names, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(names) == 0 {
		t.Fatalf("no archives: %v", err)
	}
	for _, name := range names {
		t.Run(filepath.Base(name), func(t *testing.T) {
			archive, err := txtar.ParseFile(name)
			if err != nil {
				t.Fatal(err)
			}
			fsys, err := txtar.FS(archive)
			if err != nil {
				t.Fatal(err)
			}
			check(t, fsys)
		})
	}
}

func TestReassignmentsAndCyclesDoNotExplode(t *testing.T) {
	var source strings.Builder
	source.WriteString("import orm\nquery = orm.query()\n")
	const count = 60
	for i := range count {
		fmt.Fprintf(&source, "query = query.step%d()\n", i)
		fmt.Fprintf(&source, "def f%d(x): return f%d(x) or f%d(x) or x\n", i, (i+1)%count, (i+2)%count)
	}
	source.WriteString("query.all()\nf0(orm.row)\nexpect(f7(), 'orm.row')\n")
	check(t, fstest.MapFS{"app.py": {Data: []byte(source.String())}})
}

func check(t *testing.T, fsys fs.FS) {
	files := syntaxtest.Parse(t, fsys)
	for _, file := range files {
		if file.Gap != nil {
			t.Fatal(file.Gap)
		}
	}
	// The order of the queries must not matter.
	forward, backward := resolve.New(files), resolve.New(files)
	for _, s := range forward.Scopes {
		checkValues(t, forward, s)
	}
	for _, s := range slices.Backward(backward.Scopes) {
		checkValues(t, backward, s)
	}
	for _, file := range files {
		source, err := fs.ReadFile(fsys, file.Path)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(source), "\n") {
			got := slices.ContainsFunc(forward.Unresolved, func(u resolve.Import) bool { return u.File == file && u.Node.Line == i+1 })
			if got != strings.HasSuffix(line, "# unresolved") {
				t.Errorf("%s: %s: unresolved = %v", file.Path, line, got)
			}
		}
	}
}

func checkValues(t *testing.T, p *resolve.Program, s *resolve.Scope) {
	s.Node.Walk(func(n *syntax.Node) bool {
		if !n.Is(syntax.Call) || n.Value.Text != "expect" {
			return n == s.Node || p.ScopeOf(n) == nil
		}
		var got, want []string
		for _, v := range p.Values(s, n.Args[0]) {
			got = append(got, describe(v))
		}
		for _, argument := range n.Args[1:] {
			want = append(want, argument.Text)
		}
		slices.Sort(got)
		slices.Sort(want)
		if got = slices.Compact(got); !slices.Equal(got, want) {
			t.Errorf("%s:%d: got %q, want %q", s.File.Path, n.Line, got, want)
		}
		return false
	})
}

func describe(v resolve.Value) string {
	switch {
	case v.Scope == nil:
		return v.Path
	case v.Kind == resolve.Library:
		return v.Path + " of " + v.Scope.Node.Text
	case v.Kind == resolve.Instance:
		return v.Scope.Name + "()"
	}
	return v.Scope.Name
}
