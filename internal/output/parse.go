package output

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/text/suggest"
)

// Annotations names the format of GitHub workflow commands. It is the only
// format that can share standard output with another.
const Annotations = "github"

// A Target is a format and its destination.
type Target struct {
	Format string
	File   string // empty for standard output
}

// An Error is a problem that the user can fix on the command line.
type Error struct {
	Err  error
	Hint string // may be empty
}

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// Hints returns what the user can do about the error.
func (e *Error) Hints() []string { return []string{e.Hint} }

func invalid(hint, format string, args ...any) error {
	return &Error{Err: fmt.Errorf(format, args...), Hint: hint}
}

// Parse reads FORMAT[=FILE] values, where FORMAT is one of names. A value
// without a file goes to defaultFile (the --output flag), or to standard output
// if defaultFile is empty. Two formats cannot have the same destination.
func Parse(values, names []string, defaultFile string) ([]Target, error) {
	var targets []Target
	unusedDefault := defaultFile != ""
	for _, value := range values {
		format, file, hasFile := strings.Cut(value, "=")
		switch {
		case !slices.Contains(names, format):
			return nil, invalid("formats are "+strings.Join(names, ", "), "unknown format %q%s", format, suggest.Hint(format, names))
		case hasFile && file == "":
			return nil, invalid("write "+format+"=FILE", "format %q names no file", value)
		case !hasFile:
			file, unusedDefault = defaultFile, false
		}
		target := Target{format, file}
		if i := slices.IndexFunc(targets, target.conflicts); i >= 0 {
			return nil, invalid("give one of them its own file: "+format+"=FILE",
				"both %s and %s would go to %s", targets[i].Format, format, cmp.Or(file, "standard output"))
		}
		if !slices.Contains(targets, target) {
			targets = append(targets, target)
		}
	}
	if unusedDefault {
		return nil, invalid("remove --output, or the =FILE of one format", "every format names its file, so --output has no effect")
	}
	return targets, nil
}

func (t Target) conflicts(other Target) bool {
	switch {
	case t.Format == other.Format:
		return false
	case t.File == "" && other.File == "":
		return t.Format != Annotations && other.Format != Annotations
	}
	return filepath.Clean(t.File) == filepath.Clean(other.File)
}
