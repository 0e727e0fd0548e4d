package syntax_test

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/lint/internal/python/syntax"
	"github.com/evctl/evctl/lint/internal/python/syntax/syntaxtest"
)

// numbered returns a file system whose files sort in the order of the sources.
func numbered(sources ...string) fstest.MapFS {
	fsys := fstest.MapFS{}
	for i, source := range sources {
		fsys[fmt.Sprintf("m%03d.py", i)] = &fstest.MapFile{Data: []byte(source)}
	}
	return fsys
}

func format(nodes ...*syntax.Node) string {
	kinds := strings.Fields(`Other Module Import ImportFrom Class Function Lambda Parameter Assign Global Nonlocal Return Raise
		Break Continue If Match Case For While Try Handler With Name Attribute Subscript Call Keyword Starred String Format
		Constant List Dict Pair Operator Conditional Comprehension Yield`)
	fields := strings.Fields("decorators target value type args body else finally")
	var texts []string
	for _, n := range nodes {
		if n.Is(syntax.Name) {
			texts = append(texts, n.Text)
		} else if n != nil {
			text := n.Text
			for i, part := range [][]*syntax.Node{n.Decorators, {n.Target}, {n.Value}, {n.Type}, n.Args, n.Body, n.Else, n.Finally} {
				if inner := format(part...); inner != "" {
					text += " " + fields[i] + "=" + inner
				}
			}
			texts = append(texts, kinds[n.Kind]+"("+strings.TrimSpace(text)+")")
		}
	}
	return strings.Join(texts, ",")
}

func TestTrees(t *testing.T) {
	data, err := os.ReadFile("testdata/trees.txt")
	if err != nil {
		t.Fatal(err)
	}
	cases := strings.Split(strings.TrimSpace(string(data)), "\n\n")
	for i, f := range syntaxtest.Parse(t, numbered(cases...)) {
		t.Run(f.Path, func(t *testing.T) {
			source, want, _ := strings.Cut(cases[i], "\n# ")
			if f.Gap != nil && strings.HasPrefix(source, "match") {
				t.Skip("needs Python 3.10")
			}
			if got := format(f.Tree.Body...); got != want {
				t.Errorf("%s\n got %s\nwant %s\n gap %v", source, got, want, f.Gap)
			}
		})
	}
}

func TestEncodingChangesNothing(t *testing.T) {
	const code = "send('é', f())  # evctl:ignore lint/dual-write café\nq = '''a\nb'''\n"
	for _, variants := range [][]string{
		{code, "\ufeff" + code, strings.ReplaceAll(code, "\n", "\r\n"), strings.ReplaceAll(code, "\n", "\r")},
		{"\n" + code, "# coding: latin-1\n" + strings.ReplaceAll(code, "é", "\xe9")},
	} {
		files := syntaxtest.Parse(t, numbered(variants...))
		for i, f := range files {
			if len(f.Directives) != 1 {
				t.Fatalf("%q: directives %v, gap %v", variants[i], f.Directives, f.Gap)
			}
			f.Path, f.Directives[0].Pos.File, f.Key = "", "", files[0].Key
			if !reflect.DeepEqual(f, files[0]) || f.Tree.Body[0].Args[1].Column != 12 {
				t.Errorf("%q gives another tree", variants[i])
			}
		}
	}
}

func TestGaps(t *testing.T) {
	for _, c := range []struct{ source, want string }{
		{source: "x = 1\ndef f(:\n", want: "m000.py:2:7 Python 3."},
		{source: "x\x00", want: "null bytes"},
		{source: "\n\n'\xff'", want: "utf-8"},
		{source: "# coding: none\n", want: "unknown encoding"},
		{source: "# coding: hex\n", want: "cannot parse"},
		{source: strings.Repeat("x\n", 1<<20), want: "larger than 1 MiB"},
		{source: "x" + strings.Repeat(".y", 401), want: "400 levels"},
		{source: "x" + strings.Repeat("+y", 5000), want: "400 levels"},
		{source: strings.Repeat("(", 5000), want: "nested"},
	} {
		files := syntaxtest.Parse(t, numbered(c.source, "if x: y\n"+strings.Repeat("elif x: y\n", 390)))
		if gap := files[0].Gap; gap == nil || !strings.Contains(fmt.Sprint(gap.Position, " ", gap.Reason), c.want) || files[1].Gap != nil {
			t.Errorf("%.20q: gaps %v and %v, want only %q", c.source, gap, files[1].Gap, c.want)
		}
	}
}

// Each directive names the lines to which it applies.
func TestDirectives(t *testing.T) {
	const source = `# evctl:ignore 1-6
# More about the reason.
@task
def f():
    a()
    b()
class C:
    def g(self):  #evctl:ignore 8-17
        # evctl:ignore 9-11
        a(
            "# evctl:ignore is text here")
        if a():  # noqa  # evctl:ignore 12-12
            b(
                1,
            )  # evctl:ignore 13-15
        # evctl: this is prose
        c()
# evctl:ignore 18-18`
	directives := syntaxtest.Parse(t, numbered(source))[0].Directives
	if len(directives) != 6 {
		t.Errorf("got %v, want 6 directives", directives)
	}
	for _, d := range directives {
		if d.Text != fmt.Sprintf("//evctl:ignore %d-%d", d.Pos.Line, d.Last) {
			t.Errorf("%s applies to %d-%d", d.Text, d.Pos.Line, d.Last)
		}
	}
}

func TestWhichFilesCount(t *testing.T) {
	want := strings.Fields(`src/app/contests.py src/app/env/settings.py src/app/lab_tests/urls.py src/app/link_test.py
		src/app/main.py src/app/migrations/helper.py src/app/migrations/tenants.py`)
	leftOut := strings.Fields(`conftest.py tests/models.py src/app/tests.py src/app/test_main.py src/app/migrations/0001_initial.py
		alembic/env.py .venv/a.py py/pyvenv.cfg py/bin/a.py lib/site-packages/a.py build/lib/app/main.py`)
	fsys := fstest.MapFS{}
	for _, file := range slices.Concat(want, leftOut) {
		fsys[file] = &fstest.MapFile{}
	}
	fsys["src/app/main.py"].Data = []byte("import models, app.link_test\nfrom app.migrations import tenants\ninclude('app.lab_tests.urls')")
	fsys["src/app/migrations/tenants.py"].Data = []byte("from .helper import move\nfrom . import tenants")
	var got []string
	for _, f := range syntaxtest.Parse(t, fsys) {
		got = append(got, f.Path)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
