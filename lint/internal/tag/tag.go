// Package tag defines the properties of values that package effects stores in the
// notes of a site and package provenance follows across calls.
package tag

import (
	"slices"
	"strconv"
	"strings"
)

// Tags without a value.
const (
	Validated  = "validated"  // passed to or returned by a validator
	Sorted     = "sorted"     // sorted, or compared with another value
	Item       = "item"       // an element of a range loop
	Hash32     = "hash32"     // computed from a 32-bit hash
	Background = "background" // derived from context.Background or context.TODO
	Computed   = "computed"   // may differ from the constants among its tags
	Rebinds    = "rebinds"    // of a function: calls http.Request.WithContext or Clone
)

// Prefixes of tags with a value.
const (
	Param    = "param="    // the declaration's parameter with this index
	Part     = "part="     // a field of that parameter
	Call     = "call="     // returned or checked by the call at line:column
	Constant = "constant=" // a short constant
	Duration = "duration=" // a constant duration or distance from a time, in nanoseconds
	Attempts = "attempts=" // an option of a retry library
	ID       = "id="       // a struct literal with this expression in its ID field
)

// Keys of notes.
const (
	// Summary marks a site that stands for no call. It holds the tags of a function's results.
	Summary = "tags"
	// Receiver holds the tags of the receiver.
	Receiver = "tags.receiver"
	// Loop holds line:column of the retry loop around a site, and LoopLimit the tags of its number of attempts.
	Loop      = "retry-loop"
	LoopLimit = "retry-loop.limit"
)

// Argument returns the key of the note with the tags of argument i.
func Argument(i int) string { return "tags." + strconv.Itoa(i) }

// Place names a position within a file.
func Place(line, column int) string { return strconv.Itoa(line) + ":" + strconv.Itoa(column) }

// A Set holds tags. Its methods do not modify it.
type Set []string

// maxReferences bounds the tags with a value in a set.
const maxReferences = 16

// Parse is the inverse of [Set.String].
func Parse(note string) Set {
	if note == "" {
		return nil
	}
	return strings.Split(note, "\x1f")
}

func (s Set) String() string { return strings.Join(s, "\x1f") }

// Has reports whether the set holds a tag.
func (s Set) Has(tag string) bool { return slices.Contains(s, tag) }

// With returns the union of the set and the tags.
func (s Set) With(tags ...string) Set {
	s = slices.Clip(s)
	for _, t := range tags {
		if len(s) >= maxReferences && strings.Contains(t, "=") {
			t = Computed
		}
		if !s.Has(t) {
			s = append(s, t)
		}
	}
	return s
}

// Only returns the tags that start with one of the prefixes.
func (s Set) Only(prefixes ...string) Set {
	var out Set
	for _, t := range s {
		if slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(t, p) }) {
			out = append(out, t)
		}
	}
	return out
}

// Values returns the values of the tags with a prefix.
func (s Set) Values(prefix string) []string {
	var out []string
	for _, t := range s {
		if v, ok := strings.CutPrefix(t, prefix); ok {
			out = append(out, v)
		}
	}
	return out
}
