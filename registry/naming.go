package registry

import "strings"

// A Naming makes a remote registry's subject of ours: it holds {subject} once, as
// in {subject}-value. Empty means that both have one name.
type Naming string

// Theirs returns the remote registry's name of a subject.
func (n Naming) Theirs(subject string) string {
	before, after, _ := strings.Cut(string(n), "{subject}")
	return before + subject + after
}

// Ours is the inverse of Theirs; false for a name that does not fit.
func (n Naming) Ours(theirs string) (string, bool) {
	before, after, _ := strings.Cut(string(n), "{subject}")
	name, begins := strings.CutPrefix(theirs, before)
	name, ends := strings.CutSuffix(name, after)
	return name, begins && ends && name != ""
}
