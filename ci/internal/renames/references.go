package renames

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
)

// replacedReferences pairs the imported names that Go files stop using with those that they start to use.
// Only the uses show that a type of a dependency has moved. The declarations that the change
// removes and adds take part, because a type may also move between the repository and a dependency.
func replacedReferences(before, after fs.FS, edits []git.Change, gone, added []declaration) (found []pair) {
	var dropped, adopted []declaration
	for _, e := range edits {
		if isCode(e.Path) && path.Ext(e.Path) == ".go" {
			old := referencesIn(e.Path, string(discover.ReadText(before, cmp.Or(e.Old, e.Path))))
			now := referencesIn(e.Path, string(discover.ReadText(after, e.Path)))
			dropped, adopted = append(dropped, without(old, now)...), append(adopted, without(now, old)...)
		}
	}
	pairBy := func(old, now []declaration, key func(declaration) string) {
		byKey := map[string]declaration{}
		for _, was := range old {
			byKey[key(was)] = was
		}
		for _, is := range now {
			if was, has := byKey[key(is)]; has {
				found = append(found, pair{was: was, is: is})
			}
		}
	}
	// The surest sign comes last, because a later pair overrides an earlier one.
	name := func(d declaration) string { return d.name }
	pairBy(gone, adopted, name)
	pairBy(dropped, added, name)
	mayUpgrade := slices.ContainsFunc(edits, func(e git.Change) bool { return path.Base(e.Path) == "go.mod" })
	if mayUpgrade { // else another name in the same line is another type
		pairBy(dropped, adopted, func(d declaration) string { return d.file + " " + d.text })
	}
	pairBy(dropped, adopted, func(d declaration) string { return d.file + " " + d.name })
	return found
}

// packageName matches the usual name of a package in its import path, such as events in example.com/go-events/v2.
var packageName = regexp.MustCompile(`(\w+)(?:[.-]go)?(?:[./]v\d+)?$`)

// referencesIn returns each use of an imported name in a Go source. The text of a use is the rest of its line.
func referencesIn(file, source string) (all []declaration) {
	parsed, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	imports := map[string]string{}
	for _, spec := range parsed.Imports {
		pkg := strings.Trim(spec.Path.Value, `"`)
		if spec.Name != nil {
			imports[spec.Name.Name] = pkg
		} else if name := packageName.FindStringSubmatch(pkg); name != nil {
			imports[name[1]] = cmp.Or(imports[name[1]], pkg)
			imports[path.Base(pkg)] = pkg // a package may be named v1
		}
	}
	for node := range ast.Preorder(parsed) {
		use, ok := node.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		if qualifier, ok := use.X.(*ast.Ident); ok && imports[qualifier.Name] != "" {
			head := source[:use.Pos()-parsed.FileStart]
			tail, _, _ := strings.Cut(source[use.End()-parsed.FileStart:], "\n")
			line := head[strings.LastIndexByte(head, '\n')+1:] + tail
			all = append(all, declaration{file: file, pkg: imports[qualifier.Name], name: use.Sel.Name, text: line})
		}
	}
	return all
}
