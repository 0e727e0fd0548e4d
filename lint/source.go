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

// A source is a Go file of the module, whichever build includes it.
type source struct {
	name       string // absolute
	test       bool   // a _test.go file, which is not read: only name is set
	generated  bool   // written by a generator such as protoc or mockgen; lint skips its function bodies
	text       []byte
	imports    []string
	constraint constraint.Expr // nil if there is none
}

// sources returns the module's Go files, sorted. Unreadable files are left to the loader to report.
func (o Options) sources() []source {
	var out []source
	for _, name := range o.fileNames() {
		switch {
		case filepath.Ext(name) != ".go" || isHidden(filepath.Base(name)): // the go command ignores the file
		case strings.HasSuffix(name, "_test.go"):
			out = append(out, source{name: name, test: true})
		default:
			out = append(out, o.header(name))
		}
	}
	return out
}

// fileNames returns the absolute names of all files in the module's folders, as the overlay shows them, sorted.
func (o Options) fileNames() []string {
	names := map[string]bool{}
	_ = filepath.WalkDir(o.Dir+string(filepath.Separator), func(name string, d fs.DirEntry, err error) error {
		switch name = filepath.Clean(name); {
		case err != nil: // the walk goes on without this entry, and so never fails
		case name == filepath.Clean(o.Dir): // the module's own go.mod must not end the walk
		case d.IsDir() && o.endsModule(name):
			return fs.SkipDir
		case !d.IsDir():
			names[name] = true
		}
		return nil
	})
	// The overlay adds files that are not on the disk. A nil text there means that the file is gone.
	for name, text := range o.Overlay {
		if text != nil && o.holds(filepath.Dir(name)) {
			names[name] = true
		} else {
			delete(names, name)
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// isSource reports whether a file exists, and is a Go file of the module other than a test.
func (o Options) isSource(name string) bool {
	isGo := filepath.Ext(name) == ".go" && !isHidden(filepath.Base(name))
	if !isGo || strings.HasSuffix(name, "_test.go") {
		return false
	}
	return o.holds(filepath.Dir(name)) && o.read(name) != nil
}

// holds reports whether a folder belongs to the module: it is o.Dir, or a subfolder that no [Options.endsModule] cuts off.
func (o Options) holds(dir string) bool {
	for ; dir != filepath.Clean(o.Dir); dir = filepath.Dir(dir) {
		isOutside := dir == filepath.Dir(dir)
		if isOutside || o.endsModule(dir) {
			return false
		}
	}
	return true
}

// endsModule reports whether the module excludes a subfolder and everything below it.
// The subfolder is then hidden, holds foreign code or test data, or starts another module.
func (o Options) endsModule(dir string) bool {
	base := filepath.Base(dir)
	isSkipped := isHidden(base) || slices.Contains([]string{"vendor", "testdata", "node_modules"}, base)
	return isSkipped || o.read(filepath.Join(dir, "go.mod")) != nil
}

func isHidden(name string) bool { return strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_") }

// read returns the text of a file from the overlay or else the disk. It returns nil for a file that is missing or unreadable.
func (o Options) read(name string) []byte {
	text, ok := o.Overlay[name]
	if !ok {
		text, _ = confined.ReadFile(o.Root, name)
	}
	return text
}

func (s source) parse(mode parser.Mode) *ast.File {
	file, _ := parser.ParseFile(token.NewFileSet(), s.name, s.text, mode|parser.SkipObjectResolution)
	return file // partial after a syntax error, and never nil
}

// header reads a file, and parses its imports, its build constraint and its generator comment.
func (o Options) header(name string) source {
	s := source{name: name, text: o.read(name)}
	file := s.parse(parser.ImportsOnly | parser.ParseComments)
	for _, spec := range file.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		s.imports = append(s.imports, path)
	}
	var plusBuild constraint.Expr // all old // +build lines, which must hold together
	for _, group := range file.Comments {
		if group.Pos() > file.Package {
			break
		}
		s.generated = s.generated || load.IsOpaque(group.Text())
		for _, c := range group.List {
			switch expr, err := constraint.Parse(c.Text); {
			case err != nil: // an ordinary comment
			case constraint.IsGoBuild(c.Text):
				s.constraint = expr
			case plusBuild == nil:
				plusBuild = expr
			default:
				plusBuild = &constraint.AndExpr{X: plusBuild, Y: expr}
			}
		}
	}
	if s.constraint == nil { // a //go:build line takes precedence
		s.constraint = plusBuild
	}
	return s
}

// hasCalls reports whether a file calls anything that could have an effect, unlike one
// with only constants, blank imports or error values.
func (s source) hasCalls() bool {
	harmless := []string{"errors.New", "fmt.Errorf", "panic"}
	for n := range ast.Preorder(s.parse(0)) {
		if call, ok := n.(*ast.CallExpr); ok && !slices.Contains(harmless, types.ExprString(call.Fun)) {
			return true
		}
	}
	return false
}
