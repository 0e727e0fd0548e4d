package load

import (
	"errors"
	"fmt"
	"go/ast"
	"go/scanner"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// A Broken package has syntax errors or type errors.
type Broken struct {
	Path  string
	Dir   string
	First error // the first error
	More  int   // further errors
	Whole bool  // the whole package is broken: no file could be analysed
}

// At returns where the first error is, as far as that is known, and what it
// says.
func (b Broken) At() (token.Position, string) {
	var typed types.Error
	var syntax scanner.ErrorList
	switch {
	case errors.As(b.First, &typed):
		return typed.Fset.PositionFor(typed.Pos, false), typed.Msg
	case errors.As(b.First, &syntax) && len(syntax) > 0:
		return syntax[0].Pos, syntax[0].Msg
	}
	return token.Position{}, b.First.Error()
}

func (b Broken) String() string {
	switch {
	case b.Whole:
		return fmt.Sprintf("%s: not analysed: %s", b.Path, b.First)
	case b.More > 0:
		return fmt.Sprintf("%s: only partly analysed: %s (and %d more)", b.Path, b.First, b.More)
	}
	return fmt.Sprintf("%s: only partly analysed: %s", b.Path, b.First)
}

// Faults are the errors and the missing imports of an own package, as data that a cache can keep.
type Faults struct {
	First   scanner.Error // the first error
	Errors  int           // the number of errors
	Missing []Missing
}

// faults returns the first error of a checked package, the number of its errors, and its missing imports.
func (k *checker) faults(u *unit, fset *token.FileSet, files []*ast.File, errs []error) (f Faults) {
	if !u.own || len(errs) == 0 {
		return f
	}
	if causes := slices.DeleteFunc(slices.Clone(errs), isFollowUp); len(causes) > 0 {
		f.First.Pos, f.First.Msg = Broken{First: causes[0]}.At()
		f.Errors = len(causes)
	}
	for _, file := range files {
		for _, spec := range file.Imports {
			path := strings.Trim(spec.Path.Value, "\"`")
			if i := k.byPath[path]; i != nil && i.isMissingImport() {
				f.Missing = append(f.Missing, Missing{path, fset.PositionFor(spec.Path.Pos(), false)})
			}
		}
	}
	return f
}

// isMissingImport reports whether go list met a package only as an import, and found no files for it.
func (u *unit) isMissingImport() bool { return u.Error != nil && u.DepOnly && len(u.files()) == 0 }

// record adds the faults of a package to the result.
func (k *checker) record(u *unit, f Faults) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if f.Errors > 0 {
		k.broken = append(k.broken, Broken{Path: u.ImportPath, Dir: u.Dir, First: scanner.ErrorList{&f.First}, More: f.Errors - 1})
	}
	for _, m := range f.Missing {
		// The first file by name wins, so that the order of the workers does not matter.
		if old, ok := k.missing[m.Path]; !ok || m.At.Filename < old.Filename {
			k.missing[m.Path] = m.At
		}
	}
}
