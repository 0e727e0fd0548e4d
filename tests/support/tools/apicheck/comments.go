package main

import (
	"fmt"
	"go/parser"
	"go/token"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// checkComments returns a problem for each package of the list whose comment does not
// begin by calling the package internal. A package index shows only the first sentence.
func checkComments(notRecommended list, importable map[string]*packages.Package) (problems []string, err error) {
	for _, line := range slices.Sorted(maps.Keys(importable)) {
		if !notRecommended.has(line) {
			continue
		}
		pkg := importable[line]
		comment, err := packageComment(pkg)
		if err != nil {
			return nil, err
		}
		want := "Package " + pkg.Name + " is internal to evctl: "
		if !strings.HasPrefix(comment, want) {
			problems = append(problems, fmt.Sprintf("unmarked (begin the package comment with %q): %s", want, line))
		}
	}
	return problems, nil
}

// packageComment returns the comment that go doc shows first.
func packageComment(pkg *packages.Package) (string, error) {
	for _, name := range pkg.GoFiles {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			return "", err
		}
		if text := file.Doc.Text(); text != "" {
			return text, nil
		}
	}
	return "", nil
}
