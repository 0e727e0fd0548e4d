package effects

import "slices"

// This file treats short slices as ordered sets. No function changes its arguments.

func union[T comparable](a, b []T) []T { return slices.Concat(a, difference(b, a)) }

func intersection[T comparable](a, b []T) []T {
	return slices.DeleteFunc(slices.Clone(a), func(x T) bool { return !slices.Contains(b, x) })
}

func difference[T comparable](a, b []T) []T {
	return slices.DeleteFunc(slices.Clone(a), func(x T) bool { return slices.Contains(b, x) })
}

// atMost returns the first n elements of a list, or the whole list if it is shorter.
func atMost[T any](n int, list []T) []T { return list[:min(len(list), n)] }
