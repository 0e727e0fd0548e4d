package subjects

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/schema/discover"
)

// A declaration is the place of a Go type in the source.
type declaration struct {
	name, pkg, importPath string
	file, module          string // relative to the root
	source                string
	offset                int // of the token that a doc comment precedes
	doc                   *ast.CommentGroup
	generated             bool
}

// declarations returns the types with one of some names, without those of tests and of other projects.
// It parses only the files that mention a name.
func declarations(cfg *config.Config, files fs.FS, names ...string) (found []declaration) {
	_ = fs.WalkDir(files, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || file == ".": // lint reports what cannot be read
		case entry.IsDir() && isForeign(cfg, files, file):
			return fs.SkipDir
		case entry.Type().IsRegular() && path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go"):
			found = append(found, declaredIn(files, file, names)...)
		}
		return nil
	})
	return found
}

// isForeign reports whether lint skips a folder, or compares its code with the schemas of another configuration.
func isForeign(cfg *config.Config, files fs.FS, folder string) bool {
	name := path.Base(folder)
	isSkipped := name[0] == '.' || name[0] == '_' || slices.Contains([]string{"vendor", "testdata", "node_modules"}, name)
	holds := func(file string) bool { return exists(files, path.Join(folder, file)) }
	return isSkipped || !strings.HasPrefix(cfg.File, folder+"/") && slices.ContainsFunc(discover.ConfigNames(), holds)
}

func exists(files fs.FS, file string) bool {
	_, err := fs.Lstat(files, file)
	return err == nil
}

func declaredIn(files fs.FS, file string, names []string) (found []declaration) {
	source, _ := fs.ReadFile(files, file)
	if !slices.ContainsFunc(names, func(name string) bool { return bytes.Contains(source, []byte(name)) }) {
		return nil
	}
	parsed, _ := parser.ParseFile(token.NewFileSet(), file, source, parser.ParseComments|parser.SkipObjectResolution) // lint reports syntax errors
	for node := range ast.Preorder(parsed) {
		group, ok := node.(*ast.GenDecl)
		if !ok || group.Tok != token.TYPE {
			continue
		}
		for _, spec := range group.Specs {
			spec := spec.(*ast.TypeSpec)
			if !slices.Contains(names, spec.Name.Name) {
				continue
			}
			start, doc := group.Pos(), group.Doc
			if group.Lparen.IsValid() {
				start, doc = spec.Pos(), spec.Doc
			}
			module, importPath := moduleOf(files, path.Dir(file))
			found = append(found, declaration{
				name: spec.Name.Name, pkg: parsed.Name.Name, importPath: importPath, file: file, module: module,
				source: string(source), offset: int(start - parsed.FileStart), doc: doc, generated: ast.IsGenerated(parsed),
			})
		}
	}
	return found
}

var moduleLine = regexp.MustCompile(`(?m)^\s*module[\s("]+([^\s"]+)`)

// moduleOf returns the folder of the module that holds a package, or "", and the package's import path.
func moduleOf(files fs.FS, folder string) (module, importPath string) {
	if match := moduleLine.FindSubmatch(discover.Read(files, path.Join(folder, "go.mod"))); match != nil {
		return folder, string(match[1])
	}
	if folder == "." {
		return "", ""
	}
	module, importPath = moduleOf(files, path.Dir(folder))
	return module, path.Join(importPath, path.Base(folder))
}

// spellings returns the values of --from-type that stand for the type, the preferred one first.
func (d declaration) spellings() (names []string) {
	for _, pkg := range []string{d.pkg, path.Dir(d.file), d.importPath, d.file} {
		if pkg != "." {
			names = append(names, pkg+"."+d.name)
		}
	}
	return names
}

// spelling returns a value of --from-type that stands for no other of the types, or "".
func (d declaration) spelling(all []declaration) string {
	for _, name := range d.spellings() {
		if len(spelled(all, name)) == 1 {
			return name
		}
	}
	return ""
}

func spelled(all []declaration, name string) []declaration {
	return slices.DeleteFunc(slices.Clone(all), func(d declaration) bool {
		return name != d.name && !slices.Contains(d.spellings(), name)
	})
}

func lastName(goType string) string { return goType[strings.LastIndexByte(goType, '.')+1:] }

const aliasHint = "declare an alias in your own code, such as type Paid = other.Event[Order], and name the alias"

// findType returns the one declaration that a value of --from-type stands for.
func findType(cfg *config.Config, files fs.FS, goType string) (d declaration, err error) {
	if strings.Contains(goType, "[") {
		return d, usage.Errorf(aliasHint, "--from-type %s: want a type without type arguments", goType)
	}
	if !token.IsIdentifier(lastName(goType)) {
		return d, usage.Errorf("evctl init --dry-run lists the published types", "--from-type %q: want PACKAGE.TYPE, such as orders.Paid", goType)
	}
	namesakes := declarations(cfg, files, lastName(goType))
	if namesakes == nil {
		return d, usage.Errorf("evctl init --dry-run lists the published types; for a type of a dependency, "+aliasHint,
			"the project's Go code declares no type %s", lastName(goType))
	}
	matches := spelled(namesakes, strings.TrimPrefix(goType, "./"))
	if len(matches) == 1 {
		return matches[0], nil
	}
	var choices []string
	for _, other := range namesakes {
		if name := other.spelling(namesakes); name != "" {
			choices = append(choices, "--from-type "+sources.ShellWord(name))
		}
	}
	hint := "use " + strings.Join(choices, " or ")
	if choices == nil {
		hint = "give each type in " + namesakes[0].file + " a name of its own"
	}
	return d, usage.Errorf(hint, "--from-type %s matches %d types: want one", goType, len(matches))
}
