package dashboard

import (
	"slices"
	"strings"

	textfmt "github.com/evctl/evctl/internal/text"
)

// where returns the entries that satisfy keep.
func where[T any](list []T, keep func(T) bool) (kept []T) {
	for _, entry := range list {
		if keep(entry) {
			kept = append(kept, entry)
		}
	}
	return kept
}

// firstOf joins the first names, and counts the others.
func firstOf(names []string, named int) string {
	if len(names) <= named {
		return strings.Join(names, ", ")
	}
	return strings.Join(names[:named], ", ") + " and " + textfmt.Count(len(names)-named, "other", "others")
}

// nameList sorts the distinct names, and joins as many as fit a table cell.
func nameList(names []string) string {
	names = where(names, func(name string) bool { return name != "" })
	slices.Sort(names)
	return firstOf(slices.Compact(names), 5)
}
