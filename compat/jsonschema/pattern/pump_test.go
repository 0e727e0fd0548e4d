package pattern

import (
	"fmt"
	"regexp"
	"testing"
)

// TestLongStringsAreShortest holds the lengths that are left out to arithmetic,
// and the strings to Go's regexp.
func TestLongStringsAreShortest(t *testing.T) {
	for i := range 3000 {
		head, p, q, least := 1+i%4, 1+i%5, 1+i%7, i%401
		source := fmt.Sprintf(`^x{%d}((ab{%d})*|(c{%d}d)*e)$`, head, p, q)
		compiled, err := Compile(source)
		if err != nil {
			t.Fatal(err)
		}
		want := max(head, least)
		for (want-head)%(p+1) != 0 && (want-head)%(q+1) != 1 {
			want++
		}
		s, answer := Shortest(Query{All: []*Pattern{compiled}, MinLen: least, MaxLen: -1})
		if answer != Found || len(s) != want || !regexp.MustCompile(source).MatchString(s) {
			t.Fatalf("%s from %d: got %q, %s; want %d letters", source, least, s, answer, want)
		}
	}
}
