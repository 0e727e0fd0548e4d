package catalog

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// DefaultContext is the context of subjects whose names are not qualified.
const DefaultContext = "."

const (
	globalContext = ".__GLOBAL"
	importContext = ".__IMPORT"
	anyContext    = ":*:"
	// maxName keeps a key within the size of an index entry of PostgreSQL.
	maxName = 1024
)

// Split returns the context and the bare name of a subject such as ":.ctx:name".
func Split(subject string) (context, name string) {
	if !strings.HasPrefix(subject, ":.") {
		return DefaultContext, subject
	}
	context, name, _ = strings.Cut(subject[1:], ":")
	return context, name
}

// Qualify is the inverse of Split. Subjects of the default context have no qualifier.
func Qualify(context, name string) string {
	if context == DefaultContext && !strings.HasPrefix(name, ":.") {
		return name
	}
	return ":" + context + ":" + name
}

// Canonical returns the one spelling of a subject under which it is stored and listed.
func Canonical(subject string) string { return Qualify(Split(subject)) }

// within returns a subject that may be relative to the context.
func within(context, subject string) string {
	if strings.HasPrefix(subject, ":.") {
		return Canonical(subject)
	}
	return Qualify(context, subject)
}

func contextOf(subject string) string {
	context, _ := Split(subject)
	return context
}

// matches reports whether a subject has a prefix, which may begin with a context or ":*:".
func matches(subject, prefix string) bool {
	context, name := Split(subject)
	if rest, ok := strings.CutPrefix(prefix, anyContext); ok {
		return strings.HasPrefix(name, rest)
	}
	wanted, rest := Split(prefix)
	return context == wanted && strings.HasPrefix(name, rest)
}

// checkScope validates the name of a subject, a context or, if empty, the registry.
func checkScope(scope string) error {
	context, name := Split(scope)
	if len(scope) > maxName || !utf8.ValidString(scope) || strings.ContainsFunc(scope, unicode.IsControl) ||
		name == "__GLOBAL" || name == "__EMPTY" || strings.HasPrefix(scope, anyContext) ||
		(context == globalContext || context == importContext) && name != "" {
		return invalidSubject(scope)
	}
	return nil
}

func checkSubject(subject string) error {
	if _, name := Split(subject); name == "" {
		return invalidSubject(subject)
	}
	return checkScope(subject)
}

func invalidSubject(subject string) error {
	return Errorf(CodeInvalidSubject, "The specified subject '%s' is not a valid.", subject)
}

// ParseVersion reads a version number, or "latest" or "-1" as Latest.
func ParseVersion(text string) (int, error) {
	if strings.EqualFold(strings.TrimSpace(text), "latest") {
		return Latest, nil
	}
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	if err != nil || n < 1 && n != Latest {
		return 0, invalidVersion(text)
	}
	return int(n), nil
}
