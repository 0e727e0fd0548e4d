package logic

import (
	"slices"
	"strings"
	"testing"
)

// TestShapesBoundWhatValidatorsAllow cuts and pads the shortest and the longest
// string of each format: the bounds are what proofs rest on.
func TestShapesBoundWhatValidatorsAllow(t *testing.T) {
	table := NewTable()
	for _, f := range formats {
		shape := ShapeOf(f.name)
		for _, s := range slices.Concat(f.valid, []string{"255.255.255.255", "urn:uuid:" + f.valid[0], "{" + f.valid[0] + "}", strings.ReplaceAll(f.valid[0], "-", "")}) {
			for i := range len(s) + 1 {
				for j := i; j <= len(s); j++ {
					for _, filling := range []string{"", "0", "+", "-", " ", "\n"} {
						other := s[:i] + filling + s[j:]
						if (len(other) < shape.MinLen || shape.MaxLen > 0 && len(other) > shape.MaxLen) && table.checkFormat(f.name, other) != No {
							t.Fatalf("%q is a %s outside %v", other, f.name, shape)
						}
					}
				}
			}
		}
	}
}
