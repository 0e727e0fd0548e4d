package logic

import (
	"time"

	"github.com/evctl/evctl/compat/jsonschema/pattern"
	"github.com/evctl/evctl/internal/schema/jsonschema"
)

// A Pattern is a regular expression. Patterns of one table are equal only if
// they are one pointer.
type Pattern struct {
	Source   string
	Compiled *pattern.Pattern           // nil if Problem is set
	Problem  error                      // why the expression is no automaton
	Like     *pattern.Pattern           // then perhaps one whose strings are worth trying
	try      func(string) (bool, error) // and the validators' search, until it fails
	judged   map[string]Truth
}

// Bounds on the strings whose verdicts a pattern remembers: mostly it is asked
// about the same names again.
const (
	maxJudged = 256
	maxName   = 64 // bytes
)

// Matches judges a string, as far as an automaton does: what it says of one name
// the search can say of all that are like it.
func (p *Pattern) Matches(s string) Truth {
	if p.Compiled == nil {
		return Unknown
	}
	truth, known := p.judged[s]
	if !known {
		if truth = TruthOf(p.Compiled.Match(s)); len(s) <= maxName && len(p.judged) < maxJudged {
			p.judged[s] = truth
		}
	}
	return truth
}

// maxBacktracking bounds the time for patterns that are no automata, from one
// Refill to the next: their matches cannot be counted in steps.
const maxBacktracking = time.Second

// Refill lets patterns that are no automata have their time again.
func (t *Table) Refill() { t.backtracking = 0 }

// matches is Pattern.Matches, and asks the validators where there is no automaton.
func (t *Table) matches(p *Pattern, s string) Truth {
	if p.try == nil || t.backtracking > maxBacktracking {
		return p.Matches(s)
	}
	start := time.Now()
	matches, err := p.try(s)
	if t.backtracking += time.Since(start); err != nil {
		p.try = nil
		return Unknown
	}
	return TruthOf(matches)
}

// Pattern returns the table's pattern with that source.
func (t *Table) Pattern(source string) *Pattern {
	if p, ok := t.patterns[source]; ok {
		return p
	}
	p := &Pattern{Source: source, judged: map[string]Truth{}}
	if p.Compiled, p.Problem = pattern.Compile(source); p.Problem != nil {
		if p.Like = pattern.Approximate(source); p.Like != nil {
			p.try = jsonschema.NewMatcher(source)
		}
	}
	t.patterns[source] = p
	return p
}
