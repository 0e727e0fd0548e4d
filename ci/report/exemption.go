package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/escape"
)

// An ExemptionKind is a way to take something out of the verdict.
type ExemptionKind string

// The kinds.
const (
	ByException ExemptionKind = "exception"
	ByIgnore    ExemptionKind = "ignore" // //evctl:ignore with a reason
	ByModeNone  ExemptionKind = "none"   // an operation with idempotency.mode: none
)

// An Exemption is a decision that a reviewer should see, whether or not the check passes.
type Exemption struct {
	Kind     ExemptionKind  `json:"kind"`
	Title    string         `json:"title"`  // such as "EX-2026-014 for rfc/key-001 is waiting"
	Covers   string         `json:"covers"` // in words
	Reason   string         `json:"reason,omitempty"`
	Position evctl.Position `json:"location"`
	InChange bool           `json:"inChange,omitempty"` // the change adds, edits or relies on it
}

func (e Exemption) sentence() string {
	text := e.Title + ": " + e.Covers
	if e.Reason != "" {
		text += `; reason: "` + cut(e.Reason) + `"`
	}
	return strings.Join(strings.Fields(text), " ")
}

// exemptions returns those of the change or, if verbose, all.
func (s Style) exemptions(r *Report) []Exemption {
	return slices.DeleteFunc(slices.Clone(r.Exemptions), func(e Exemption) bool { return !e.InChange && !s.Verbose })
}

func markdownExemptions(r *Report, style Style, room int) string {
	shown := style.exemptions(r)
	if len(shown) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("\n#### Exemptions to review\n\n")
	write := func(e Exemption) string {
		return fmt.Sprintf("- %s<br>%s\n\n", escape.Markdown(e.sentence()), markdownPlace(e.Position, style.Blob))
	}
	markdownList(&b, shown, write, "exemption", "evctl check -f json", room)
	return b.String()
}
