package renames

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/schema/discover"
)

// A declaration is a function, a method or a type.
type declaration struct {
	file, pkg string
	name      string // within the package, such as Service.Ship
	text      string // what follows the name
	abstract  bool   // a method of a Go interface
}

func (d declaration) fullName() string { return d.pkg + "." + d.name }
func (d declaration) lastName() string { return d.name[strings.LastIndexByte(d.name, '.')+1:] }

// subject is the name in the subject of a finding, where a Go import path ends at the first dot of its last element.
func (d declaration) subject() string {
	if path.Ext(d.file) != ".go" {
		return d.fullName()
	}
	parent, last := path.Split(d.pkg)
	last, _, _ = strings.Cut(last, ".")
	return parent + last + "." + d.name
}

// shortName is the name of a sink or an argument's type.
func (d declaration) shortName() string {
	switch path.Ext(d.file) {
	case ".go":
		return path.Base(d.fullName())
	case ".py": // module.function, or Class.method
		parts := strings.Split(d.fullName(), ".")
		return strings.Join(parts[len(parts)-2:], ".")
	}
	return d.name
}

var (
	moduleLine = regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`)
	jvmPackage = regexp.MustCompile(`(?m)^package\s+([\w.]+)`)
	// jvmHeader matches a top-level class, or a method whose line has only modifiers and a type before the name.
	jvmHeader = regexp.MustCompile(`(?m)^(?:[@\w]+ )*(?:class|interface|object|record) (\w+)|^(?:\t| {0,4})(?:[@\w<][\w<>\[\],.?]* )+(\w+)\(`)
)

func isCode(file string) bool {
	return slices.Contains([]string{".go", ".java", ".kt", ".py"}, path.Ext(file)) && !strings.HasSuffix(file, "_test.go")
}

// declarationsIn returns those of a file; none if the file is missing.
func declarationsIn(files fs.FS, file string) (all []declaration) {
	text := string(discover.ReadText(files, file))
	switch path.Ext(file) {
	case ".py":
		return pythonDeclarations(file, text)
	case ".java", ".kt":
		return jvmDeclarations(file, text)
	}
	parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	pkg := importPath(files, path.Dir(file))
	add := func(prefix string, name *ast.Ident, end token.Pos) {
		rest := text[name.End()-parsed.FileStart : end-parsed.FileStart]
		all = append(all, declaration{file: file, pkg: pkg, name: prefix + name.Name, text: rest})
	}
	ast.Inspect(parsed, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			add(receiverPrefix(node), node.Name, node.End())
		case *ast.TypeSpec:
			add("", node.Name, node.End())
			for _, method := range interfaceMethods(node) {
				add(node.Name.Name+".", method.Names[0], method.End())
				all[len(all)-1].abstract = true
			}
		case *ast.ValueSpec: // may hold a closure
			add("", node.Names[0], node.End())
		default:
			return true
		}
		return false
	})
	return all
}

// interfaceMethods leaves out embedded types, and returns nil for a type that is no interface.
func interfaceMethods(spec *ast.TypeSpec) (methods []*ast.Field) {
	declared, ok := spec.Type.(*ast.InterfaceType)
	if !ok {
		return nil
	}
	for _, field := range declared.Methods.List {
		if len(field.Names) > 0 {
			methods = append(methods, field)
		}
	}
	return methods
}

func receiverPrefix(f *ast.FuncDecl) string {
	if f.Recv.NumFields() == 0 {
		return ""
	}
	name, _, _ := strings.Cut(types.ExprString(f.Recv.List[0].Type), "[")
	return strings.Trim(name, "(*)") + "."
}

func importPath(files fs.FS, folder string) string {
	if module := moduleLine.FindSubmatch(discover.ReadText(files, path.Join(folder, "go.mod"))); module != nil {
		return string(module[1])
	}
	if folder == "." {
		return ""
	}
	return path.Join(importPath(files, path.Dir(folder)), path.Base(folder))
}

// jvmDeclarations takes each declaration to end where the next one starts.
func jvmDeclarations(file, text string) (all []declaration) {
	pkg := jvmPackage.FindStringSubmatch(text)
	if pkg == nil {
		return nil
	}
	class := strings.TrimSuffix(path.Base(file), ".kt") + "Kt"
	bodies := jvmHeader.Split(text, -1)[1:]
	for i, header := range jvmHeader.FindAllStringSubmatch(text, len(bodies)) {
		class = cmp.Or(header[1], class)
		all = append(all, declaration{file: file, pkg: pkg[1], name: strings.TrimSuffix(class+"."+header[2], "."), text: bodies[i]})
	}
	return all
}
