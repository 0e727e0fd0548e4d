package lint

import (
	"go/ast"
	"go/build/constraint"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/lint/load"
)

// A source is the header of a Go file of the module, whichever build includes it.
type source struct {
	name       string // absolute
	test       bool   // nothing but the name is known
	generated  bool   // by a tool whose output is recognised by its API alone
	imports    []string
	constraint constraint.Expr // nil if there is none
}

// sources returns the module's Go files, sorted. Unreadable files are left to the loader to report.
func (o Options) sources() []source {
	names := map[string]bool{}
	_ = filepath.WalkDir(o.Dir+string(filepath.Separator), func(name string, d fs.DirEntry, err error) error {
		switch name = filepath.Clean(name); {
		case err != nil:
		case d.IsDir() && !o.holds(name):
			return fs.SkipDir
		case !d.IsDir():
			names[name] = true
		}
		return nil
	})
	for name, text := range o.Overlay {
		if names[name] = true; text == nil || !o.holds(filepath.Dir(name)) {
			delete(names, name)
		}
	}
	var out []source
	for _, name := range slices.Sorted(maps.Keys(names)) {
		switch {
		case filepath.Ext(name) != ".go" || isHidden(filepath.Base(name)):
		case strings.HasSuffix(name, "_test.go"):
			out = append(out, source{name: name, test: true})
		default:
			out = append(out, o.header(name))
		}
	}
	return out
}

// holds reports whether a folder can hold a package of the module.
func (o Options) holds(dir string) bool {
	for ; dir != filepath.Clean(o.Dir); dir = filepath.Dir(dir) {
		base := filepath.Base(dir)
		if dir == filepath.Dir(dir) || isHidden(base) || base == "vendor" || base == "testdata" || base == "node_modules" {
			return false
		}
		if o.read(filepath.Join(dir, "go.mod")) != nil {
			return false
		}
	}
	return true
}

func isHidden(name string) bool { return strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_") }

// read returns nil for a file that is missing or unreadable.
func (o Options) read(name string) []byte {
	text, ok := o.Overlay[name]
	if !ok {
		text, _ = confined.ReadFile(o.Root, name)
	}
	return text
}

func (o Options) parse(name string, mode parser.Mode) *ast.File {
	file, _ := parser.ParseFile(token.NewFileSet(), name, o.read(name), mode|parser.SkipObjectResolution)
	return file // partial after a syntax error, and never nil
}

func (o Options) header(name string) source {
	s, file := source{name: name}, o.parse(name, parser.ImportsOnly|parser.ParseComments)
	for _, spec := range file.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		s.imports = append(s.imports, path)
	}
	for _, group := range file.Comments {
		if group.Pos() > file.Package {
			break
		}
		s.generated = s.generated || load.IsOpaque(group.Text())
		for _, c := range group.List {
			if expr, err := constraint.Parse(c.Text); err == nil && (s.constraint == nil || constraint.IsGoBuild(c.Text)) {
				s.constraint = expr
			}
		}
	}
	return s
}

// hasCalls reports whether a file calls anything that could have an effect, unlike one
// with only constants, blank imports or error values.
func (o Options) hasCalls(s source) bool {
	for n := range ast.Preorder(o.parse(s.name, 0)) {
		if call, ok := n.(*ast.CallExpr); ok && !slices.Contains([]string{"errors.New", "fmt.Errorf", "panic"}, types.ExprString(call.Fun)) {
			return true
		}
	}
	return false
}
