package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// announced reports whether a finding is a break that the change itself accepts.
// Every format shows such a break with its reason and its event.
func announced(f evctl.Finding) bool { return f.Accepted != nil && f.Accepted.New }

// settled reports whether a finding is waived and needs no reviewer's attention.
func settled(f evctl.Finding) bool { return f.Waived() && !announced(f) }

// level is the severity that a finding is displayed with. An accepted break is a note.
func level(f evctl.Finding) evctl.Severity {
	if f.Accepted != nil {
		return evctl.Info
	}
	return f.Severity
}

// kind is the word before a finding's message: its severity, or "accepted".
func kind(f evctl.Finding) string {
	if f.Accepted != nil {
		return "accepted"
	}
	return f.Severity.String()
}

// message is a finding's message for the formats that have no place for its kind.
func message(f evctl.Finding) string {
	if f.Accepted != nil {
		return kind(f) + ": " + f.Message
	}
	return f.Message
}

// rank orders findings where room is limited: errors, accepted breaks, warnings, notes.
func rank(f evctl.Finding) int {
	return slices.Index([]string{"error", "accepted", "warning", "info"}, kind(f))
}

// reason names the entry that accepts a break. The users' text is quoted and on one
// line, so that it can start neither a line of the story nor a block of Markdown.
func reason(a *evctl.AcceptedBreak) string {
	entry := a.ID
	if a.Approver != "" {
		entry += ", approved by " + a.Approver
	}
	return strings.Join(strings.Fields(fmt.Sprintf(`"%s" (%s)`, cut(strings.TrimSpace(a.Reason)), entry)), " ")
}
