package jsonschema

import (
	"fmt"
	"regexp"
	"regexp/syntax"
	"sync"
	"time"

	"github.com/dlclark/regexp2/v2"

	"github.com/evctl/evctl/internal/text"
)

// Limits of one match of a pattern that needs backtracking.
const (
	matchTimeout = 250 * time.Millisecond
	maxBacktrack = 8 << 20 // words of its stack
)

// A matcher searches a string for an ECMA-262 pattern.
type matcher interface {
	fmt.Stringer
	MatchString(s string) bool
}

// compilePattern reads an ECMA-262 pattern (u flag). It runs in linear time
// unless the pattern has look-arounds or back-references.
func compilePattern(pattern string) (matcher, error) {
	translated, err := translate(pattern, false)
	if err != nil {
		return nil, err
	}
	if re, err := regexp.Compile(translated); err == nil {
		return linear{re, pattern}, nil
	}
	stack := regexp2.OptionMaxBacktrackingStackSize(maxBacktrack)
	re, err := regexp2.Compile(pattern, regexp2.ECMAScript|regexp2.Unicode, stack)
	if err != nil { // such as \- or a lone brace, which only the u flag forbids
		if translated, err = translate(pattern, true); err != nil {
			return nil, err
		}
		re, err = regexp2.Compile(translated, regexp2.Unicode, stack)
	}
	if err != nil {
		return nil, fmt.Errorf("pattern %q: %w", text.Clip(pattern, maxClip), err)
	}
	re.MatchTimeout = matchTimeout
	return backtracking{re, pattern}, nil
}

type linear struct {
	re      *regexp.Regexp
	pattern string
}

func (m linear) String() string            { return m.pattern }
func (m linear) MatchString(s string) bool { return m.re.MatchString(s) }

type backtracking struct {
	re      *regexp2.Regexp
	pattern string
}

func (m backtracking) String() string { return m.pattern }

// timeout is the panic of a match that is over its limits; guard turns it into an
// error, for no answer would be right.
type timeout time.Duration

func (t timeout) Error() string {
	return fmt.Sprintf("a pattern takes longer than %v to match, or more than %d MiB", time.Duration(t), maxBacktrack*8>>20)
}

func (m backtracking) MatchString(s string) bool {
	ok, err := m.re.MatchString(s)
	if err != nil {
		panic(timeout(matchTimeout))
	}
	return ok
}

// plain reports whether Go's regexp reads the pattern as ECMA-262 does, so
// that it may go to a library that knows no other engine.
func plain(pattern string) bool {
	translated, err := translate(pattern, false)
	if err != nil || translated != pattern {
		return false
	}
	_, err = regexp.Compile(pattern)
	return err == nil
}

// A lazyMatcher compiles its pattern on first use, so that an unreadable pattern
// affects only the values that are matched against it. It panics then, for guard.
type lazyMatcher struct {
	pattern  string
	compiled func() (matcher, error)
}

func newLazyMatcher(pattern string) *lazyMatcher {
	return &lazyMatcher{pattern, sync.OnceValues(func() (matcher, error) { return compilePattern(pattern) })}
}

func (m *lazyMatcher) String() string { return m.pattern }

func (m *lazyMatcher) MatchString(s string) bool {
	compiled, err := m.compiled()
	if err != nil {
		panic(err)
	}
	return compiled.MatchString(s)
}

// isPattern reports whether compilePattern would succeed, mostly without its work.
func isPattern(source string) bool {
	if translated, err := translate(source, false); err == nil {
		if _, err := syntax.Parse(translated, syntax.Perl); err == nil {
			return true
		}
	}
	_, err := compilePattern(source)
	return err == nil
}

// NewMatcher returns the validators' search for an ECMA-262 pattern. Its error
// says that they cannot read the pattern, or that a match takes too long.
func NewMatcher(pattern string) func(string) (bool, error) {
	m := newLazyMatcher(pattern)
	return func(s string) (matches bool, err error) {
		defer guard(&err)
		return m.MatchString(s), nil
	}
}
