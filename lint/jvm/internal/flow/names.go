package flow

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
)

// ClassName returns the name of a class as its source has it, with slashes after the package
// and the outer classes. A class that the compiler has named counts as its enclosing class:
// shop/Order$Line$1 becomes shop/Order/Line.
func ClassName(name string) string {
	parts := strings.Split(path.Base(name), "$")
	if i := slices.IndexFunc(parts[1:], isCompilerName); i >= 0 {
		parts = parts[:1+i]
	}
	return path.Join(path.Dir(name), strings.Join(parts, "/"))
}

// isCompilerName reports whether the compiler has chosen the name of a nested class.
func isCompilerName(name string) bool {
	return name == "" || !unicode.IsUpper(rune(name[0])) || name == "DefaultImpls" || name == "Companion"
}

func simpleName(class string) string { return path.Base(ClassName(class)) }

// methodName removes what Kotlin appends to a name, such as the module of an internal function.
func methodName(name string) string {
	switch name {
	case "<init>":
		return "constructor"
	case "<clinit>":
		return "initializer"
	}
	if i := strings.IndexAny(name, "$-"); i > 0 {
		return name[:i]
	}
	return name
}

// label names a method in messages: Checkout.place.
func label(class, method string) string { return simpleName(class) + "." + methodName(method) }

// isHelper reports whether the compiler has generated a method, such as a bridge or the body of a lambda.
func isHelper(m *classfile.Method) bool {
	return m.Flags.Has(classfile.Synthetic|classfile.Bridge) || hasOwnLines(m)
}

// hasOwnLines reports whether a generated method holds statements that the programmer wrote,
// so that its line numbers are meaningful. The body of a lambda does, and a bridge does not.
func hasOwnLines(m *classfile.Method) bool {
	return strings.HasPrefix(m.Name, "lambda$") || strings.Contains(m.Name, "$lambda") || strings.HasSuffix(m.Name, "$suspendImpl")
}

// words splits a name in camel case, and returns its words in lower case.
func words(name string) (all []string) {
	start := 0
	for i, r := range name {
		if i > start && unicode.IsUpper(r) && !unicode.IsUpper(rune(name[i-1])) {
			all = append(all, strings.ToLower(name[start:i]))
			start = i
		}
	}
	return append(all, strings.ToLower(name[start:]))
}

// beginsWith reports whether the first word of a camel-case name is in a list of words, such as "get find".
func beginsWith(name, list string) bool { return slices.Contains(strings.Fields(list), words(name)[0]) }

// mentions reports whether any word of a name is in a list.
func mentions(name, list string) bool {
	return slices.ContainsFunc(words(name), func(word string) bool { return slices.Contains(strings.Fields(list), word) })
}

func hasAnyPrefix(name string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// isPlatform reports whether a class belongs to the language or to a library of streams.
func isPlatform(class string) bool {
	isUnnamed := len(class) <= 1 && class != "/" // a primitive type, an array, or unknown
	return isUnnamed ||
		hasAnyPrefix(class, "java/", "javax/", "jakarta/", "kotlin/", "kotlinx/", "reactor/core/", "io/smallrye/mutiny/", "io/reactivex/", "io/micrometer/")
}

// organisation returns the start of a class's package that names its owner, such as com/example.
func organisation(class string) string {
	parts := strings.Split(path.Dir(class), "/")
	length := 2
	isSharedDomain := len(parts) > 1 && slices.Contains([]string{"github", "gitlab", "co", "com", "gov", "org", "ac"}, parts[1])
	if isSharedDomain { // as in io/github/alice or uk/co/example
		length = 3
	}
	if len(parts[0]) > 3 { // not a domain name
		length = 1
	}
	return strings.Join(parts[:min(length, len(parts))], "/")
}
