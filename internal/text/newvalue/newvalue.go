// Package newvalue defines how findings and exceptions name the value that a change sets.
// Exceptions store these names, so they are part of a file format.
package newvalue

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text"
)

// A value of up to maxWhole characters is its own name. A longer one is named by its first
// characters and a digest.
const maxWhole, lead = 80, 30

// Set records the new value on a finding.
func Set(f *evctl.Finding, value string) { SetQuoted(f, value, value) }

// SetQuoted is Set for a value that exceptions of release 0.2 name by an excerpt.
func SetQuoted(f *evctl.Finding, value, excerpt string) {
	if utf8.RuneCountInString(value) > maxWhole {
		sum := sha256.Sum256([]byte(value))
		value = fmt.Sprintf("%s sha256:%x", text.Clip(value, lead), sum[:16])
	}
	f.Values, f.Excerpts = []string{value}, nil
	if excerpt != value {
		f.Excerpts = map[string]string{value: excerpt}
	}
}

// Listed reports whether an exception's list names one of a finding's values.
func Listed(list []string, f evctl.Finding, value string) bool {
	excerpt, differs := f.Excerpts[value]
	if !differs {
		excerpt = value
	}
	return slices.ContainsFunc(list, func(stored string) bool { return stored == value || storedAs(stored, excerpt) })
}

// storedAs reports whether release 0.2 could have stored an excerpt in that form. That release cut
// the excerpt out of a message, with these effects:
//   - The end of the old value precedes it, if the old value contains " to ".
//   - It ends early at ", which " or " (breaks ".
//   - Otherwise a remark about a reference or a remote registry may follow it.
func storedAs(stored, excerpt string) bool {
	cut, _, _ := strings.Cut(excerpt, ", which ")
	cut, _, _ = strings.Cut(cut, " (breaks ")
	for more := true; more; _, stored, more = strings.Cut(stored, " to ") {
		if stored == cut || strings.HasPrefix(stored, excerpt+"; ") || strings.HasPrefix(stored, excerpt+" (version") {
			return true
		}
	}
	return false
}
