// Package pattern is internal to evctl: it compiles the regular expressions of JSON Schema
// (ECMA-262 with the u flag) into automata. The automata match in linear time, and find
// the shortest string that matches some patterns and not others, or prove that there is
// none.
//
// Call [Compile], then [Pattern.Match] or [Shortest]. A pattern is searched
// for, not anchored. As in browsers, braces and brackets that open nothing are
// literal. What no finite automaton does (back-references) and what this one
// does not (look-behind, inline flags) is an error of type *[Unsupported]. There
// are no captures.
//
// All Unicode properties of ECMA-262 are supported. Categories and scripts follow Go's version of
// Unicode. Derived properties and emoji follow Unicode 17.
package pattern

import (
	"fmt"

	"github.com/evctl/evctl/internal/text"
)

// Limits of a pattern.
const (
	MaxLength  = 1 << 16 // code points
	maxNesting = 200     // groups in groups
	maxProgram = 20_000  // instructions, repetitions written out
)

// A Pattern is a compiled regular expression. It is immutable and safe for
// concurrent use.
type Pattern struct {
	source  string
	program *program
}

// Unsupported says that a pattern uses a construct that the automata do not
// have. The pattern may be valid.
type Unsupported struct {
	Pattern   string
	Construct string // as written, or what it is
}

func (e *Unsupported) Error() string {
	return fmt.Sprintf("pattern %q: %s is not supported", text.Clip(e.Pattern, maxQuote), e.Construct)
}

// Compile reads a pattern. The error is an *Unsupported, or says what is wrong
// with the syntax.
func Compile(ecma string) (*Pattern, error) { return translate(ecma, false) }

func translate(ecma string, rough bool) (*Pattern, error) {
	tree, err := parse(ecma, rough)
	if err != nil {
		return nil, err
	}
	p, err := assemble(tree)
	if err != nil {
		return nil, &Unsupported{ecma, err.Error()}
	}
	return &Pattern{ecma, p}, nil
}

// String returns the pattern as written.
func (p *Pattern) String() string { return p.source }

// Match reports whether the pattern matches anywhere in s. It takes time in
// proportion to the lengths of s and of the pattern.
func (p *Pattern) Match(s string) bool {
	if len(p.program.looks) > 0 {
		return newBackward(p.program).match(s)
	}
	return newMachine(p.program).match(s)
}

// maxQuote is how many characters of a value a message quotes.
const maxQuote = 60
