package note

import (
	"fmt"
	"strings"
)

// Guards holds the conditions under which a site runs, one per line.
const Guards = "guards"

// A Guard says that an expression of a function has, or has not, a constant value.
type Guard struct {
	Subject int // numbers the expression
	Value   string
	Equal   bool
	Fixed   bool // no other code can change the expression
}

const guardFormat = "%d %q %t %t\n"

// Line returns the guard as a line of the note.
func (g Guard) Line() string { return fmt.Sprintf(guardFormat, g.Subject, g.Value, g.Equal, g.Fixed) }

// ReadGuards returns the guards of a note.
func ReadGuards(text string) (guards []Guard) {
	for line := range strings.Lines(text) {
		var g Guard
		if _, err := fmt.Sscanf(line, guardFormat, &g.Subject, &g.Value, &g.Equal, &g.Fixed); err == nil {
			guards = append(guards, g)
		}
	}
	return guards
}

// Contradicts reports whether two guards cannot hold for one value of their subject.
func (g Guard) Contradicts(h Guard) bool {
	if g.Subject != h.Subject {
		return false
	}
	if g.Value == h.Value {
		return g.Equal != h.Equal // x == 1 and x != 1
	}
	return g.Equal && h.Equal // x == 1 and x == 2
}
