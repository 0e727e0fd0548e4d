// Package alike groups what a report would otherwise say once for each of many operations.
package alike

import (
	"fmt"
	"strings"
)

// few is the number of items that are shown one by one, and of the names that a group shows.
const few = 3

// Group returns the items in groups, in the order of their first members. More than three items
// with the same key are one group. Every other item, and one without a key, is a group of its own.
func Group[T any, K comparable](items []T, key func(T) (K, bool)) [][]T {
	members := map[K][]T{}
	for _, item := range items {
		if k, ok := key(item); ok {
			members[k] = append(members[k], item)
		}
	}
	var groups [][]T
	done := map[K]bool{}
	for _, item := range items {
		switch k, ok := key(item); {
		case !ok || len(members[k]) <= few:
			groups = append(groups, []T{item})
		case !done[k]:
			groups, done[k] = append(groups, members[k]), true
		}
	}
	return groups
}

// Names lists the members of a group: the first three, or all.
func Names[T any](group []T, name func(T) string, all bool) string {
	var names []string
	for i, item := range group {
		if i == few && !all {
			return fmt.Sprintf("%s and %d more (-v lists them)", strings.Join(names, ", "), len(group)-few)
		}
		names = append(names, name(item))
	}
	return strings.Join(names, ", ")
}
