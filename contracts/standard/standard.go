// Package standard is internal to evctl: it lists the clauses of the idempotency and retry
// standard and of the related designs. A rule checks some clauses, and only a test of the
// running service can prove the others. Call [Clauses]. The standard is docs/standard.md;
// the rules are in contracts/rules.
package standard

import (
	_ "embed" // the list
	"strings"
)

// A Clause is one thing that the standard asks for.
type Clause struct {
	ID     string // KEY-001
	Level  string // MUST, DEFAULT, DESIGN or INFERRED
	Source string // its section of the standard, such as docs/standard.md#retries
	Title  string
}

//go:embed clauses.txt
var list string

// Clauses returns all clauses, in the order of the standard.
func Clauses() []Clause {
	var out []Clause
	for line := range strings.Lines(list) {
		head, title, ok := strings.Cut(strings.TrimSpace(line), " | ")
		if !ok {
			continue
		}
		id, rest, _ := strings.Cut(head, " ")
		level, section, _ := strings.Cut(rest, " ")
		out = append(out, Clause{id, level, "docs/standard.md#" + section, title})
	}
	return out
}
