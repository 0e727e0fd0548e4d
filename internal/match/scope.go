package match

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text"
)

// A Scope limits a match to one break. A fingerprint names a rule and a place,
// so a later break at that place has the same one. A nil list or an empty digest sets no limit.
type Scope struct {
	Breaks []int    `yaml:"breaks"` // published versions
	Values []string `yaml:"values"` // new types, bounds or other values
	Digest string   `yaml:"digest"` // of the new content
	// Identity covers the same break wherever it stands, and whichever versions it breaks.
	Identity string `yaml:"identity"`
}

// ScopeOf returns the smallest scope that covers the findings, which must have one digest.
func ScopeOf(findings ...evctl.Finding) Scope {
	var s Scope
	for _, f := range findings {
		s.Breaks = append(s.Breaks, f.Breaks...)
		if len(f.Breaks) == 0 && f.Old != nil && f.Old.Version > 0 {
			s.Breaks = append(s.Breaks, f.Old.Version)
		}
		s.Values = append(s.Values, f.Values...)
		s.Digest, s.Identity = f.Digest, f.Identity
	}
	return s.Sorted()
}

// Sorted returns the scope with each list in order and without duplicates.
func (s Scope) Sorted() Scope {
	return Scope{slices.Compact(slices.Sorted(slices.Values(s.Breaks))), slices.Compact(slices.Sorted(slices.Values(s.Values))), s.Digest, s.Identity}
}

// Excess describes what a finding does beyond the scope. It is empty if the
// scope covers the finding.
func (s Scope) Excess(f evctl.Finding) string {
	for identity := range strings.FieldsSeq(s.Identity) {
		stands, recorded := f.Recorded[identity]
		if stands {
			return ""
		}
		if recorded {
			return "it belongs to an earlier change"
		}
	}
	if s.Breaks == nil && s.Values == nil && s.Digest == "" {
		return ""
	}
	if slices.ContainsFunc(Forms(f)[1:], func(was evctl.Finding) bool { return s.Excess(was) == "" }) {
		return ""
	}
	found := ScopeOf(f)
	var parts []string
	if more := slices.DeleteFunc(found.Breaks, func(v int) bool { return slices.Contains(s.Breaks, v) }); s.Breaks != nil && len(more) > 0 {
		parts = append(parts, fmt.Sprintf("it covers a break of %s, not of %s", versions(s.Breaks), versions(more)))
	}
	more := slices.DeleteFunc(found.Values, func(v string) bool { return listsValue(s.Values, f, v) })
	if len(f.Values) == 0 {
		more = []string{"another value"}
	}
	if s.Values != nil && len(more) > 0 {
		parts = append(parts, fmt.Sprintf("it covers a change to %s, not to %s", strings.Join(s.Values, " or "), strings.Join(more, " or ")))
	}
	if len(parts) == 0 && s.Digest != "" && !hasDigest(f, s.Digest) {
		return "the schema has changed at this place since it was recorded"
	}
	return strings.Join(parts, "; ")
}

func versions(list []int) string {
	if len(list) == 0 {
		return "no version"
	}
	return text.Plural(len(list), "version ", "versions ") + Numbers(list)
}

// Numbers lists versions with commas.
func Numbers(list []int) string {
	words := make([]string, len(list))
	for i, n := range list {
		words[i] = strconv.Itoa(n)
	}
	return strings.Join(words, ", ")
}
