package exceptionfile

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text"
)

// A Scope limits a match to one break. A fingerprint names a rule and a place,
// so a later break at that place has the same one. A nil list sets no limit.
type Scope struct {
	Breaks []int    `yaml:"breaks"` // published versions
	Values []string `yaml:"values"` // new types, bounds or other values
}

// ScopeOf returns the smallest scope that covers the findings.
func ScopeOf(findings ...evctl.Finding) Scope {
	var s Scope
	for _, f := range findings {
		s.Breaks = append(s.Breaks, f.Breaks...)
		if len(f.Breaks) == 0 && f.Old != nil && f.Old.Version > 0 {
			s.Breaks = append(s.Breaks, f.Old.Version)
		}
		for _, side := range f.ByDirection() {
			if value := newValue(side.Message); value != "" {
				s.Values = append(s.Values, value)
			}
		}
	}
	return s.Sorted()
}

// newValue returns the new value that a finding's message names, or "". Stored
// exceptions hold the value alone, so the words around it can change if this
// function follows; exceptions-scope.txtar in tests/cli checks each format.
func newValue(message string) string {
	if _, rest, _ := strings.Cut(message, " "); strings.IndexAny(rest, `-0123456789"[{`) == 0 {
		if end := strings.LastIndex(rest, " was added to "); end > 0 {
			return rest[:end]
		}
	}
	for _, verb := range []string{" changed from ", " changed its name from ", " loosened from "} {
		_, change, _ := strings.Cut(message, verb)
		if _, value, ok := strings.Cut(change, " to "); ok {
			value, _, _ = strings.Cut(value, ", which ")
			value, _, _ = strings.Cut(value, " (breaks ")
			return value
		}
	}
	if _, kind, ok := strings.Cut(message, " allows type "); ok && !strings.Contains(kind, " ") {
		return kind
	}
	return ""
}

// Sorted returns the scope with each list in order and without duplicates.
func (s Scope) Sorted() Scope {
	return Scope{slices.Compact(slices.Sorted(slices.Values(s.Breaks))), slices.Compact(slices.Sorted(slices.Values(s.Values)))}
}

// Excess describes what a finding does beyond the scope. It is empty if the
// scope covers the finding.
func (s Scope) Excess(f evctl.Finding) string {
	if s.Breaks == nil && s.Values == nil {
		return ""
	}
	found := ScopeOf(f)
	var parts []string
	if more := outside(found.Breaks, s.Breaks); len(more) > 0 {
		parts = append(parts, fmt.Sprintf("it covers a break of %s, not of %s", versions(s.Breaks), versions(more)))
	}
	if found.Values == nil {
		found.Values = []string{"another value"}
	}
	if more := outside(found.Values, s.Values); len(more) > 0 {
		parts = append(parts, fmt.Sprintf("it covers a change to %s, not to %s", strings.Join(s.Values, " or "), strings.Join(more, " or ")))
	}
	return strings.Join(parts, "; ")
}

// outside returns the items that a limit does not list. It modifies items.
func outside[T comparable](items, limit []T) []T {
	return slices.DeleteFunc(items, func(item T) bool { return limit == nil || slices.Contains(limit, item) })
}

func versions(list []int) string {
	return text.Plural(len(list), "version ", "versions ") + numbers(list)
}

func numbers(list []int) string {
	words := make([]string, len(list))
	for i, n := range list {
		words[i] = strconv.Itoa(n)
	}
	return strings.Join(words, ", ")
}
