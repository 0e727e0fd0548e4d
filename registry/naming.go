package registry

import (
	"strings"

	"github.com/evctl/evctl/internal/schema/subjectname"
)

// A Naming makes a remote registry's subject of ours: it holds {subject} once, as
// in {subject}-value. Empty means that both have one name.
type Naming string

// Theirs returns the remote registry's name of a subject. An escape such as _x002F_
// stands for its character, and the ending ._exact keeps the template from applying.
func (n Naming) Theirs(subject string) string {
	if name, exact := strings.CutSuffix(subject, subjectname.Exact); exact {
		return subjectname.Unescape(name)
	}
	before, after, _ := strings.Cut(string(n), "{subject}")
	return before + subjectname.Unescape(subject) + after
}

// Ours is the inverse of Theirs; false for a name that does not fit.
func (n Naming) Ours(theirs string) (string, bool) {
	before, after, _ := strings.Cut(string(n), "{subject}")
	name, begins := strings.CutPrefix(theirs, before)
	name, ends := strings.CutSuffix(name, after)
	return name, begins && ends && name != ""
}

// A Namer maps subjects to a remote registry's names and back, where a [Naming] cannot.
type Namer interface {
	Theirs(subject string) string
	Ours(theirs string) (subject string, ok bool)
}
