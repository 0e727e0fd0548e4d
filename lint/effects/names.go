package effects

import (
	"go/types"
	"slices"
	"strconv"
	"strings"
)

// This file builds, splits and matches the names of packages, types and functions.

// pkgPath returns the import path of an object's package, and "" for a predeclared object.
func pkgPath(obj types.Object) string {
	if obj.Pkg() == nil {
		return ""
	}
	return obj.Pkg().Path()
}

// isStandard reports whether an import path belongs to the standard library.
func isStandard(path string) bool {
	first, _, _ := strings.Cut(path, "/")
	return !strings.Contains(first, ".")
}

// qualified returns the name of an object with its import path: a/b.T.
func qualified(obj types.Object) string {
	if obj.Pkg() == nil {
		return obj.Name()
	}
	return obj.Pkg().Path() + "." + obj.Name()
}

// fieldName names a selected field by the type that declares it: a/b.T.f, or .f in an anonymous struct.
func fieldName(sel *types.Selection) string {
	owner := ""
	if n := named(selectedType(sel)); n != nil {
		owner = qualified(n.Obj())
	}
	return owner + "." + sel.Obj().Name()
}

// splitQualified splits a/b.T into a/b and T, and a/b.T.f into a/b.T and f.
func splitQualified(name string) (qualifier, last string) {
	dot := strings.LastIndexByte(name, '.')
	if dot < 0 {
		return "", name
	}
	return name[:dot], name[dot+1:]
}

// splitMethod splits (*a/b.T[X]).M into a/b.T and M. It returns false for a function.
func splitMethod(fullName string) (typ, method string, ok bool) {
	rest, ok := strings.CutPrefix(fullName, "(")
	if !ok {
		return "", "", false
	}
	recv, method, ok := strings.Cut(rest, ").")
	typ, _, _ = strings.Cut(strings.TrimPrefix(recv, "*"), "[")
	return typ, method, ok
}

// shortName reduces the import path in a function's full name to the package: (*kgo.Client).Produce.
// It drops a major version, so a/redis/v9.New becomes redis.New.
func shortName(fullName string) string {
	path := strings.TrimLeft(fullName, "(*")
	opening := strings.TrimSuffix(fullName, path)
	elements := strings.Split(path, "/")
	last := elements[len(elements)-1]
	pkg, member, hasMember := strings.Cut(last, ".")
	if hasMember && len(elements) > 1 && isMajorVersion(pkg) {
		return opening + elements[len(elements)-2] + "." + member
	}
	return opening + last
}

func isMajorVersion(element string) bool {
	number, ok := strings.CutPrefix(element, "v")
	_, err := strconv.Atoi(number)
	return ok && err == nil
}

func isOneOf(name string, names ...string) bool { return slices.Contains(names, name) }

func hasAnyPrefix(name string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

func hasAnySuffix(name string, suffixes ...string) bool {
	return slices.ContainsFunc(suffixes, func(suffix string) bool { return strings.HasSuffix(name, suffix) })
}

func containsAny(name string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
}
