package contentdigest

import (
	"fmt"
	"io"
	"slices"
)

// users lists, by the full name of a type, the fields that hold it. An engine reports a break
// in a type once, so a further field of that type is a further break with the same finding.
type users map[string][]user

type user struct{ owner, field string }

// print writes the fields that lead to a type, directly or through other types.
func (u users) print(w io.Writer, name string) {
	var fields []string
	seen := map[string]bool{name: true}
	for queue := []string{name}; len(queue) > 0; queue = queue[1:] {
		for _, by := range u[queue[0]] {
			fields = append(fields, by.owner+"/"+by.field)
			if !seen[by.owner] {
				seen[by.owner], queue = true, append(queue, by.owner)
			}
		}
	}
	if slices.Sort(fields); len(fields) > 0 {
		fmt.Fprintf(w, " in %q", slices.Compact(fields))
	}
}
