// Package naming writes and reads the names in summaries that encode a fact: the key of a
// function, the text of a local value, and the text of a type parameter. Package
// valueflow does the same for slots.
package naming

import (
	"fmt"
	"strconv"
	"strings"
)

// Markers in the key of a function.
const (
	literalMarker     = "$"
	initializerMarker = ".var "
)

// Literal returns the key of the nth function literal of a declaration: "a/b.F$1".
func Literal(declaration string, n int) string {
	return declaration + literalMarker + strconv.Itoa(n)
}

// IsLiteral reports whether a key names a function literal.
func IsLiteral(key string) bool { return strings.Contains(key, literalMarker) }

// IsLiteralOf reports whether a key names a function literal of the given declaration.
func IsLiteralOf(key, declaration string) bool {
	return strings.HasPrefix(key, declaration+literalMarker)
}

// Declaration returns the key of the declaration that contains a function literal.
// The key of a declaration is returned unchanged.
func Declaration(key string) string {
	declaration, _, _ := strings.Cut(key, literalMarker)
	return declaration
}

// Initializer returns the key of the synthetic function that initializes a package
// variable: "a/b.var client".
func Initializer(pkg, variable string) string { return pkg + initializerMarker + variable }

// IsInitializer reports whether a key names an initializer, or a function literal in an initializer.
func IsInitializer(key string) bool { return strings.Contains(key, initializerMarker) }

// InitializerPackage returns the import path in a key for which [IsInitializer] holds.
func InitializerPackage(key string) string {
	pkg, _, _ := strings.Cut(key, initializerMarker)
	return pkg
}

// BranchMerge returns the text of a variable whose value differs between branches: "query@120".
// The position distinguishes variables of the same name.
func BranchMerge(variable string, pos int) string { return variable + "@" + strconv.Itoa(pos) }

// IsBranchMerge reports whether the text of a local value names a variable whose value
// differs between branches. The parts of such a value are the alternatives.
func IsBranchMerge(text string) bool { return strings.Contains(text, "@") }

// Place returns the text of a local value that is identified by its position: "main.go:12:3".
func Place(file string, line, column int) string {
	return fmt.Sprintf("%s:%d:%d", file, line, column)
}

// HasPlace reports whether the text of a local value contains a [Place].
func HasPlace(text string) bool { return strings.Contains(text, ".go:") }

// The brackets around the index of a type parameter in the text of a type.
const (
	TypeParamOpen  = "‹"
	TypeParamClose = "›"
)

// TypeParam returns the text of the type parameter with the given index: "‹0›".
func TypeParam(index int) string { return TypeParamOpen + strconv.Itoa(index) + TypeParamClose }
