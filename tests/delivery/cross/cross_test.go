// Package cross type-checks the module for the platforms that are built but not
// tested. That takes seconds; `make cross` compiles for them, which takes minutes.
package cross

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

func TestOtherPlatformsTypeCheck(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	// Only the declarations of dependencies matter, so their errors are not read either.
	parse := func(set *token.FileSet, name string, text []byte) (*ast.File, error) {
		file, err := parser.ParseFile(set, name, text, parser.SkipObjectResolution)
		if err == nil && !strings.HasPrefix(name, root+string(filepath.Separator)) {
			for _, decl := range file.Decls {
				if f, ok := decl.(*ast.FuncDecl); ok {
					f.Body = nil
				}
			}
		}
		return file, err
	}
	for _, platform := range [][]string{{"GOOS=darwin", "GOARCH=arm64"}, {"GOOS=windows", "GOARCH=amd64"}} {
		loaded, err := packages.Load(&packages.Config{
			Mode: packages.NeedName | packages.NeedModule | packages.NeedImports | packages.NeedDeps | packages.NeedTypes,
			Dir:  root, Env: append(append(os.Environ(), "CGO_ENABLED=0"), platform...), ParseFile: parse,
		}, "./cmd/evctl", "./envelope/...", "./pavedroad/...")
		if err != nil {
			t.Fatal(err)
		}
		checked := 0
		for p := range packages.Postorder(loaded) {
			if p.Module == nil || !p.Module.Main {
				continue
			}
			checked++
			for _, err := range p.Errors {
				t.Errorf("%s: %v", platform, err)
			}
		}
		if checked <= len(loaded) {
			t.Errorf("%s: only %d packages were checked", platform, checked)
		}
	}
}
