package codefacts

import (
	"path"
	"slices"
	"strings"
)

// OtherLanguage returns the programming language of a source file that is not Go.
// It returns "" for a test, and for any other kind of file.
func OtherLanguage(file string) string {
	file = "/" + strings.ToLower(file)
	testMarks := []string{"/test/", "/tests/", "/__tests__/", ".tests/", "/test_", "_test.", ".test.", ".spec.", "_spec.rb"}
	if slices.ContainsFunc(testMarks, func(mark string) bool { return strings.Contains(file, mark) }) {
		return ""
	}
	switch path.Ext(file) {
	case ".java":
		return "Java"
	case ".kt":
		return "Kotlin"
	case ".py":
		return "Python"
	case ".ts", ".tsx", ".mts", ".cts":
		return "TypeScript"
	case ".js", ".jsx", ".mjs", ".cjs":
		return "JavaScript"
	case ".cs":
		return "C#"
	case ".fs":
		return "F#"
	case ".vb":
		return "Visual Basic"
	case ".scala":
		return "Scala"
	case ".groovy":
		return "Groovy"
	case ".clj":
		return "Clojure"
	case ".rb":
		return "Ruby"
	case ".php":
		return "PHP"
	case ".rs":
		return "Rust"
	case ".ex":
		return "Elixir"
	case ".erl":
		return "Erlang"
	case ".c":
		return "C"
	case ".cc", ".cpp", ".cxx":
		return "C++"
	case ".swift":
		return "Swift"
	case ".dart":
		return "Dart"
	}
	return ""
}

// IsJVMConfiguration reports whether a file holds the properties of a Spring or Quarkus application.
func IsJVMConfiguration(file string) bool {
	isResource := strings.Contains("/"+file, "/src/main/resources/")
	return isResource && strings.HasPrefix(path.Base(file), "application")
}
