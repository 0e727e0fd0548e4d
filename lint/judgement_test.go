package lint

import (
	"encoding/gob"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"testing/fstest"
)

func TestJudgementLosesNoFieldInTheCache(t *testing.T) {
	seen := map[reflect.Type]bool{}
	var visit func(reflect.Type)
	visit = func(typ reflect.Type) {
		if seen[typ] || typ.PkgPath() == "time" {
			return
		}
		seen[typ] = true
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			visit(typ.Elem())
		case reflect.Interface, reflect.Func, reflect.Chan:
			t.Errorf("%s cannot be stored", typ)
		case reflect.Struct:
			for i := range typ.NumField() {
				onlyIfUndecided := typ.Field(i).Name == "chains" // the judgement holds safe answers
				if !typ.Field(i).IsExported() && !onlyIfUndecided {
					t.Errorf("%s.%s is not exported", typ, typ.Field(i).Name)
				}
				visit(typ.Field(i).Type)
			}
		}
	}
	visit(reflect.TypeFor[judgement]())
	if err := gob.NewEncoder(io.Discard).Encode(judgement{}); err != nil {
		t.Error(err)
	}
}

func TestJudgementFollowsItsInputs(t *testing.T) {
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOWORK", "off")
	dir, store := t.TempDir(), t.TempDir()
	t.Setenv("EVCTL_CACHE", store)
	write := func(name, text string) {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(step string, findings int) {
		r, err := Run(t.Context(), Options{Root: dir})
		if err != nil || len(r.Findings) != findings || r.Packages != 1 {
			t.Errorf("%s: %d packages, findings %v, error %v; want %d findings", step, r.Packages, r.Findings, err, findings)
		}
	}
	write(filepath.Join(dir, "go.mod"), "module shop.example\ngo 1.24\n")
	write(filepath.Join(dir, "a.go"), "package a\nimport `database/sql`\nfunc F(tx *sql.Tx) { tx.Exec(`DELETE FROM a`); tx.Commit() }\n")
	expect("cold", 1)
	expect("warm", 1)
	files, _ := filepath.Glob(filepath.Join(store, "lint", "??", "*"))
	for _, file := range files {
		text, _ := os.ReadFile(file)
		write(file, string(text[:len(text)-10]))
	}
	expect("truncated", 1)
	write(filepath.Join(dir, "a.go"), "package a\n")
	expect("edited", 0)
}

func TestPositionsFollowAMovedModule(t *testing.T) {
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOWORK", "off")
	t.Setenv("EVCTL_CACHE", t.TempDir())
	root := t.TempDir()
	module := fstest.MapFS{
		"go.mod": {Data: []byte("module shop.example\ngo 1.24\n")},
		"a.go":   {Data: []byte("package a\nimport `database/sql`\nfunc F(tx *sql.Tx) { tx.Exec(`DELETE FROM a`); tx.Commit() }\n")},
	}
	for _, folder := range []string{"old", "new"} {
		dir := filepath.Join(root, folder)
		if err := os.CopyFS(dir, module); err != nil {
			t.Fatal(err)
		}
		r, err := Run(t.Context(), Options{Root: root, Dir: dir})
		if err != nil || len(r.Findings) != 1 {
			t.Fatalf("%s: findings %v, error %v", folder, r.Findings, err)
		}
		if file := r.Findings[0].Position.File; file != folder+"/a.go" {
			t.Errorf("the finding of %s is in %s", folder, file)
		}
	}
}
