package note

import (
	"fmt"
	"strings"
)

// Guards holds the conditions under which a site runs, one per line.
const Guards = "guards"

// A Guard is a path condition: an expression of a function equals a constant, or differs from it.
// Within `if mode != "sync"`, Subject stands for mode, Value is `"sync"` and Equal is false.
type Guard struct {
	Subject int // the same number for all guards of a function that test the same value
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
