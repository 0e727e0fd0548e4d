package exceptionfile

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/match"
)

// A Request is the content of a new entry.
type Request struct {
	Rules                      []string
	Match                      Match
	Reason, Owner, URL, Renews string
	Waives                     Description
	ExpiresAt                  string // YYYY-MM-DD, or empty
}

// A Description is the key waives as it is stored.
type Description struct {
	Service    string   `yaml:"service"`
	Operations []string `yaml:"operations"`
	Subject    string   `yaml:"subject"`
	File       string   `yaml:"file"`
	Finding    string   `yaml:"finding"`
}

// lines is the key in YAML, without the operations that the match lists.
func (d Description) lines(m Match) []string {
	if d.Finding == "" {
		return nil
	}
	lines := []string{"waives:"}
	add := func(key, value string) {
		if value != "" {
			lines = append(lines, "  "+key+": "+strconv.Quote(value))
		}
	}
	add("service", d.Service)
	if len(d.Operations) > 0 && len(m.Operations) == 0 {
		lines = append(lines, "  operations: "+flow(d.Operations))
	}
	add("subject", d.Subject)
	add("file", d.File)
	add("finding", d.Finding)
	return lines
}

// A Match is the key match as it is stored.
type Match struct {
	Fingerprint string      `yaml:"fingerprint"`
	Service     string      `yaml:"service"`
	Operations  []string    `yaml:"operations"`
	Subject     string      `yaml:"subject"`
	Path        string      `yaml:"path"`
	Scope       match.Scope `yaml:",inline"`
}

// lines is the entry in YAML. A quoted Go string is a YAML double-quoted scalar.
func (f Request) lines(id string, now time.Time) []string {
	lines := []string{"id: " + id, "rules: " + flow(f.Rules), "match: " + f.Match.flow()}
	lines = append(lines, f.Waives.lines(f.Match)...)
	lines = append(lines, "reason: "+strconv.Quote(f.Reason), "owner: "+strconv.Quote(f.Owner),
		"filed_at: "+now.UTC().Format(time.DateOnly), "decision: pending")
	if f.ExpiresAt != "" {
		lines = append(lines, "expires_at: "+f.ExpiresAt)
	}
	if f.Renews != "" {
		lines = append(lines, "renews: "+f.Renews)
	}
	if f.URL != "" {
		lines = append(lines, "url: "+strconv.Quote(f.URL))
	}
	return lines
}

func flow(items []string) string {
	quoted := make([]string, len(items))
	for i, item := range items {
		quoted[i] = strconv.Quote(item)
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

func (m Match) flow() string {
	var parts []string
	for _, p := range []struct{ key, value string }{
		{"fingerprint", m.Fingerprint}, {"service", m.Service}, {"subject", m.Subject}, {"path", m.Path},
	} {
		if p.value != "" {
			parts = append(parts, p.key+": "+strconv.Quote(p.value))
		}
	}
	if len(m.Operations) > 0 {
		parts = slices.Insert(parts, 1, "operations: "+flow(m.Operations))
	}
	if len(m.Scope.Breaks) > 0 {
		parts = append(parts, "breaks: ["+match.Numbers(m.Scope.Breaks)+"]")
	}
	if len(m.Scope.Values) > 0 {
		parts = append(parts, "values: "+flow(m.Scope.Values))
	}
	if m.Scope.Digest != "" {
		parts = append(parts, "digest: "+strconv.Quote(m.Scope.Digest))
	}
	if m.Scope.Identity != "" {
		parts = append(parts, "identity: "+strconv.Quote(m.Scope.Identity))
	}
	return "{" + strings.Join(parts, ", ") + "}"
}
