package report

import (
	"io"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output"
)

// Style is how a report is to look. The zero value is plain text without
// details, excerpts or links.
type Style struct {
	Color   bool // the 16 ANSI colours, which follow the reader's theme
	Links   bool // OSC 8 hyperlinks; for terminals only
	Details bool // what stands below a finding's first line
	Verbose bool // waived findings and those of severity info too
	Quiet   bool // findings alone, without the closing lines
	// Brief shows the event and the fix of each error, and leaves to Verbose the table of
	// families, the background notes, and the findings that a change does not answer for.
	Brief bool
	// Hook makes text silent unless a finding needs attention, or the report is incomplete.
	Hook bool
	// Pointers puts a finding's path before its message: for events, where
	// the place alone says little. Without Verbose, text also shows the many
	// findings of one rule at one field as one.
	Pointers bool
	// Exceptions offers to accept the breaks, and an ignore comment or an exception for each other finding.
	Exceptions bool

	// Elapsed is shown by text, from one millisecond.
	Elapsed time.Duration
	// Source returns a file as the run saw it, for excerpts and for counting
	// columns in characters. It may be nil.
	Source func(file string) ([]byte, error)
	// Old returns a published version's file, for excerpts. Nil: where a
	// published version has a file of its own, Source has it.
	Old func(file string) ([]byte, error)
	// Path rewrites a file's name for text, such as relative to where the
	// reader stands. Nil leaves it relative to the repository's root.
	Path func(file string) string
	// Fails tells which findings fail the run; nil means those of severity
	// Error.
	Fails func(evctl.Severity) bool
	// Rules describes the rules that findings name; SARIF carries their pages.
	Rules []evctl.Rule
	// Blob is the address below which the files of this commit are shown,
	// ending in a slash, for links in Markdown; may be empty.
	Blob string

	offers   map[string]Offer // of the report that is being written
	ofChange bool             // see Report.OfChange
}

func (s Style) fails(severity evctl.Severity) bool {
	if s.Fails == nil {
		return severity >= evctl.Error
	}
	return s.Fails(severity)
}

// A Writer prints a report in one format.
type Writer func(w io.Writer, r *Report, style Style) error

// formats is the table of finding formats. Every command that reports findings
// offers all of them.
func formats() output.Table[Writer] {
	return output.Table[Writer]{
		{Name: "text", Write: Text},
		{Name: "json", Write: JSON},
		{Name: "github", Write: GitHub},
		{Name: "sarif", Write: SARIF},
		{Name: "markdown", Write: Markdown},
		{Name: "junit", Write: JUnit},
		{Name: "gitlab", Write: GitLab},
		{Name: "rdjson", Write: RDJSON},
	}
}

// Formats lists the names that Lookup accepts, in the order that help shows them.
func Formats() []string { return formats().Names() }

// Lookup returns the writer of a format.
func Lookup(name string) (Writer, bool) { return formats().Lookup(name) }

// RuleURL is the address of a rule's page.
func RuleURL(id string) string {
	return "https://github.com/evctl/evctl/blob/main/docs/rules/" + id + ".md"
}
