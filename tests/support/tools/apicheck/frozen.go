package main

import (
	"maps"
	"slices"
	"strings"
)

// growth returns the new features that the tier "not recommended" must not gain.
func (ls lists) growth(current features) (refused []string) {
	for _, feature := range slices.Sorted(maps.Keys(current)) {
		if ls.refuses(feature) {
			refused = append(refused, feature)
		}
	}
	return refused
}

// refuses reports whether a feature grows the tier "not recommended". An unreleased line
// in a list is no permission. For the types of internal packages, [leaks] decides.
func (ls lists) refuses(feature string) bool {
	pkg, declaration, _ := strings.Cut(feature, ", ")
	if ls.supported.has(pkg) || isInternal(pkg) {
		return false
	}
	return !ls.notRecommended.released[feature] && !isAllowedAnywhere(declaration)
}

// isAllowedAnywhere reports whether every package may gain the declaration.
func isAllowedAnywhere(declaration string) bool {
	kind, _, _ := strings.Cut(declaration, " ")
	switch kind {
	case "field", "promoted", "const":
		return true
	case "var":
		words := strings.Fields(declaration) // var NAME TYPE
		return strings.HasSuffix(words[2], ".Rule")
	}
	return strings.HasSuffix(declaration, comparableSuffix)
}

// growthProblem says what to do about a refused feature.
func growthProblem(feature string) string {
	if isPackage := !strings.Contains(feature, ","); isPackage {
		return "frozen (move the new package below internal/; if it is for users, add this line to " + supportedFile + "): " + feature + unreleasedMark
	}
	return "frozen (a package that is not recommended gains only fields, constants and rules; unexport this name, or move it below internal/): " + feature
}
