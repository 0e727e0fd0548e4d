package main

import (
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/txtar"
)

const fixture = "testdata/released.txtar"

var modules = []string{".", "plugin"}

// An edit replaces old with new in a file of the fixture. If old is empty, it appends.
type edit struct{ file, old, new string }

var changes = []struct {
	name string
	edit
	want    string // the kinds of problems, sorted
	apidiff bool   // apidiff reports an incompatible change in the root package
}{
	{"no change", edit{"m.go", "", ""}, "", false},
	{"parameter renamed", edit{"m.go", "Open(name string", "Open(path string"}, "", false},
	{"type parameter renamed", edit{"m.go", "[T ~int | ~string](T)", "[E ~int | ~string](E)"}, "", false},
	{"same type, other spelling", edit{"m.go", "[]byte", "[]uint8"}, "", false},
	{"private function added", edit{"m.go", "", "func helper() {}"}, "", false},
	{"internal function added", edit{"internal/files/cache/cache.go", "", "func New() {}"}, "", false},
	{"unexposed internal type changed", edit{"internal/files/cache/cache.go", "Size int", "Bytes int"}, "", false},
	{"struct becomes comparable", edit{"engine/engine.go", "rows []int", ""}, "", false},

	{"function removed", edit{"m.go", "func Open", "func open"}, "incompatible", true},
	{"method removed", edit{"m.go", ") Close()", ") close()"}, "incompatible", true},
	{"field removed", edit{"m.go", "Name string", "name string"}, "incompatible", true},
	{"promoted field removed", edit{"m.go", "ID int", "id int"}, "incompatible", true},
	{"parameter added", edit{"m.go", "name string,", "name string, mode int,"}, "incompatible unlisted", true},
	{"variadic becomes slice", edit{"m.go", "...int", "[]int"}, "incompatible unlisted", true},
	{"receiver becomes pointer", edit{"m.go", "(Options)", "(*Options)"}, "incompatible unlisted", true},
	{"constant changed", edit{"m.go", "Limit = 1", "Limit = 2"}, "incompatible unlisted", true},
	{"variable retyped", edit{"m.go", "Default Options", "Default *Options"}, "incompatible unlisted", true},
	{"constraint narrowed", edit{"m.go", "~int | ~string", "~int"}, "incompatible unlisted", false}, // apidiff ignores constraints
	{"interface method added", edit{"m.go", "Get() []byte", "Get() []byte; Put()"}, "incompatible unlisted", true},
	{"interface sealed", edit{"m.go", "Get() []byte", "Get() []byte; seal()"}, "incompatible unlisted", true},
	{"struct becomes incomparable", edit{"m.go", "Name string", "Name string; tags []string"}, "incompatible", true},
	{"exposed internal method removed", edit{"internal/files/cache/cache.go", ") Get()", ") get()"}, "incompatible", false},
	{"indirectly exposed field removed", edit{"internal/files/cache/cache.go", "Key string", "key string"}, "incompatible", false},
	{"package that is not recommended removed", edit{"engine/engine.go", "package engine", "package main"}, "incompatible", false},
	{"second module changed", edit{"plugin/plugin.go", "New()", "New(int)"}, "incompatible unlisted", false},

	{"function added", edit{"m.go", "", "func Create() {}"}, "unlisted", false},
	{"field added", edit{"m.go", "Name string", "Name, Owner string"}, "unlisted", false},
	{"field added to a package that is not recommended", edit{"engine/engine.go", "rows []int", "rows []int; Name string"}, "unlisted", false},
	{"opaque internal type exposed", edit{"m.go", "", "var Token cache.Token"}, "unlisted", false},
	{"exposed internal method added", edit{"internal/files/cache/cache.go", "", "func (Cache) Put() {}"}, "internal", false},
	{"internal type newly exposed", edit{"m.go", "", "var Stats cache.Stats"}, "internal unlisted", false},

	{"package added", edit{"extra/extra.go", "", "package extra"}, "frozen", false},
	{"not recommended: function added", edit{"engine/engine.go", "", "func New() {}"}, "frozen", false},
	{"not recommended: method added", edit{"engine/engine.go", "", "func (Table) Sort() {}"}, "frozen", false},
	{"not recommended: type added", edit{"engine/engine.go", "", "type Row struct{}"}, "frozen", false},
	{"not recommended: variable added", edit{"engine/engine.go", "", "var New = func() {}"}, "frozen", false},
	{"not recommended: constant added", edit{"engine/engine.go", "", "const Max = 1"}, "unlisted", false},
	{"not recommended: rule added", edit{"engine/rule.go", "", `package engine; import "example.com/m"; var Empty m.Rule`}, "unlisted", false},
	{"not recommended: first sentence changed", edit{"engine/engine.go", "is internal", "is fast. It is internal"}, "unmarked", false},
	{"not recommended: comment detached", edit{"engine/engine.go", "tables.", "tables.\n"}, "unmarked", false},
}

func TestChanges(t *testing.T) {
	released := rootPackage(t, checkout(t))
	for _, c := range changes {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			root := checkout(t)
			c.apply(t, root)
			expect(t, root, false, c.want)
			// Writing the list accepts the additions that a tier allows, and nothing else.
			expect(t, root, true, strings.TrimSpace(strings.TrimSuffix(c.want, "unlisted")))

			report := apidiff.Changes(released, rootPackage(t, root))
			if slices.ContainsFunc(report.Changes, func(c apidiff.Change) bool { return !c.Compatible }) != c.apidiff {
				t.Errorf("apidiff disagrees:\n%s", report)
			}
		})
	}
}

func TestUnreleasedExportCanBeWithdrawn(t *testing.T) {
	root := checkout(t)
	edit{"m.go", "", "func Create() {}"}.apply(t, root)
	expect(t, root, true, "")
	expect(t, root, false, "")
	edit{"m.go", "func Create() {}", ""}.apply(t, root)
	expect(t, root, false, "stale")
	expect(t, root, true, "")
}

func TestUnreleasedLinePermitsNoGrowth(t *testing.T) {
	root := checkout(t)
	edit{"engine/engine.go", "", "func New() {}"}.apply(t, root)
	edit{notRecommendedFile, "", "pkg m/engine, func New()" + unreleasedMark}.apply(t, root)
	expect(t, root, false, "frozen")
}

func TestRefusedGrowthIsNotWritten(t *testing.T) {
	root := checkout(t)
	edit{"engine/engine.go", "", "func New() {}"}.apply(t, root)
	expect(t, root, true, "frozen")
	edit{"engine/engine.go", "func New", "func create"}.apply(t, root)
	expect(t, root, false, "")
}

func TestPackageForUsersCanBeAdded(t *testing.T) {
	root := checkout(t)
	edit{"extra/extra.go", "", "package extra; func New() {}"}.apply(t, root)
	edit{supportedFile, "", "pkg m/extra" + unreleasedMark}.apply(t, root)
	expect(t, root, false, "unlisted")
	expect(t, root, true, "")
}

func TestOnlyInternalPackagesMove(t *testing.T) {
	root := checkout(t)
	edit{movedFile, "", "m/engine m/motor"}.apply(t, root)
	if _, err := run(root, modules, false); err == nil {
		t.Error("no error")
	}
}

func TestCodeThatDoesNotCompileIsAnError(t *testing.T) {
	root := checkout(t)
	edit{"m.go", "", "var X missing"}.apply(t, root)
	if _, err := run(root, modules, true); err == nil {
		t.Error("no error")
	}
}

func expect(t *testing.T, root string, write bool, want string) {
	t.Helper()
	problems, err := run(root, modules, write)
	if err != nil {
		t.Fatal(err)
	}
	var kinds []string
	for _, problem := range problems {
		kinds = append(kinds, strings.Fields(problem)[0])
	}
	slices.Sort(kinds)
	if got := strings.Join(slices.Compact(kinds), " "); got != want {
		t.Errorf("write=%t: got %q, want %q\n%s", write, got, want, strings.Join(problems, "\n"))
	}
}

func checkout(t *testing.T) string {
	archive, err := txtar.ParseFile(fixture)
	if err != nil {
		t.Fatal(err)
	}
	files, err := txtar.FS(archive)
	if err != nil {
		t.Fatal(err)
	}
	root := t.TempDir()
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	return root
}

func (e edit) apply(t *testing.T, root string) {
	file := filepath.Join(root, e.file)
	data, _ := os.ReadFile(file) // a missing file is created
	text := string(data) + e.new + "\n"
	if e.old != "" {
		if text = strings.Replace(string(data), e.old, e.new, 1); text == string(data) {
			t.Fatalf("%s does not contain %q", e.file, e.old)
		}
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func rootPackage(t *testing.T, root string) *types.Package {
	loaded, err := packages.Load(&packages.Config{Dir: root, Mode: packages.NeedTypes}, ".")
	if err != nil {
		t.Fatal(err)
	}
	return loaded[0].Types
}
