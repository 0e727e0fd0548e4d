// Package text formats counts and long values for messages.
package text

import "strconv"

// Plural returns one if n is 1, and many otherwise.
func Plural(n int, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

// Count returns n followed by the matching form of a noun: "1 file", "2 files".
func Count(n int, one, many string) string { return strconv.Itoa(n) + " " + Plural(n, one, many) }

// Clip returns s if it has at most limit characters. Otherwise it returns the
// first limit characters and an ellipsis.
func Clip(s string, limit int) string {
	for i := range s {
		if limit == 0 {
			return s[:i] + "…"
		}
		limit--
	}
	return s
}
