package effects

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/gotype"
)

// This file finds the directives in the comments of a package.

// fileDirectives returns the directives of a file, including malformed ones.
func fileDirectives(src *source, file *ast.File) []Directive {
	// "//evctl:" counts with any verb. "// evctl:" and "/* evctl:" could begin prose, so they need a known verb.
	pattern := regexp.MustCompile(`^(//evctl:|(//|/\*)\s*evctl:(ignore|publish|outbox|store|event)\b)`)
	owners := commentOwners(file)
	var directives []Directive
	for _, group := range file.Comments {
		owner := owners[group]
		for _, comment := range group.List {
			if !pattern.MatchString(comment.Text) {
				continue
			}
			pos := src.position(comment.Pos())
			d := Directive{Pos: pos, Text: comment.Text, Declares: owner.isMethod, OnType: owner.isType, Last: pos.Line + 1}
			if owner.function != nil {
				d.Declares = true
				d.Last = src.position(owner.function.End()).Line
			}
			directives = append(directives, d)
		}
	}
	return directives
}

// A commentOwner is the declaration that a comment documents.
type commentOwner struct {
	function *ast.FuncDecl
	isMethod bool // a method of an interface
	isType   bool
}

func commentOwners(file *ast.File) map[*ast.CommentGroup]commentOwner {
	owners := map[*ast.CommentGroup]commentOwner{}
	for n := range ast.Preorder(file) {
		for doc := range gotype.TypeDocs(n) {
			owners[doc] = commentOwner{isType: true}
		}
		switch n := n.(type) {
		case *ast.FuncDecl:
			owners[n.Doc] = commentOwner{function: n}
		case *ast.InterfaceType:
			for _, method := range declaredMethods(n) {
				owners[method.Doc] = commentOwner{isMethod: true}
				owners[method.Comment] = commentOwner{isMethod: true}
			}
		}
	}
	return owners
}

// declaredMethods returns the methods of an interface, without its embedded types.
func declaredMethods(iface *ast.InterfaceType) []*ast.Field {
	isEmbedded := func(f *ast.Field) bool { return len(f.Names) == 0 }
	return slices.DeleteFunc(slices.Clone(iface.Methods.List), isEmbedded)
}

// directiveTexts returns the text after the prefix of each well-formed directive in a comment, which may be nil.
func directiveTexts(comment *ast.CommentGroup) []string {
	if comment == nil {
		return nil
	}
	var texts []string
	for _, line := range comment.List {
		if text, ok := strings.CutPrefix(line.Text, directivePrefix); ok {
			texts = append(texts, strings.TrimSpace(text))
		}
	}
	return texts
}

// interfaceDirectives returns the last directive of each interface method, by the names of interface and method.
func interfaceDirectives(files []*ast.File) map[string]map[string]string {
	directives := map[string]map[string]string{}
	addType := func(spec *ast.TypeSpec) {
		iface, ok := spec.Type.(*ast.InterfaceType)
		if !ok {
			return
		}
		name := spec.Name.Name
		for _, method := range declaredMethods(iface) {
			texts := slices.Concat(directiveTexts(method.Doc), directiveTexts(method.Comment))
			if len(texts) == 0 {
				continue
			}
			if directives[name] == nil {
				directives[name] = map[string]string{}
			}
			directives[name][method.Names[0].Name] = texts[len(texts)-1]
		}
	}
	for _, file := range files {
		for n := range ast.Preorder(file) {
			if spec, ok := n.(*ast.TypeSpec); ok {
				addType(spec)
			}
		}
	}
	return directives
}
