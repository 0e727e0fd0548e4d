package text

import (
	"fmt"
	"slices"
)

// Shorten limits a list to four lines: the last then counts what is left out.
func Shorten(lines []string, what string) []string {
	const limit = 4
	if len(lines) <= limit {
		return lines
	}
	return append(slices.Clip(lines[:limit-1]), fmt.Sprintf("… and %d more %s", len(lines)-limit+1, what))
}
