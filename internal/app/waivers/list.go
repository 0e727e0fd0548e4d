package waivers

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/words"
	"github.com/evctl/evctl/internal/output/wrap"
)

// Describe completes the exceptions that store no description. It calls check, for the findings of the
// whole repository without the skipped families, only if an open exception needs them.
func Describe(file *exceptions.File, check func(skip []string) ([]evctl.Finding, error)) (*exceptions.File, error) {
	families := map[string]bool{}
	for _, e := range file.Exceptions {
		if e.Waives.Finding == "" && e.ClosedAt.IsZero() {
			for _, rule := range e.Rules {
				families[evctl.Rule{ID: rule}.Family()] = true
			}
		}
	}
	if len(families) == 0 {
		return file, nil
	}
	var skip []string
	if !families["lint"] && !families["rfc"] {
		skip = []string{"lint"} // the slowest family
	}
	findings, err := check(skip)
	return file.Described(findings), err
}

// Due returns the rows that need action. It modifies rows.
func Due(rows []exceptions.Row) []exceptions.Row {
	return slices.DeleteFunc(rows, func(r exceptions.Row) bool { return !r.NeedsAction() })
}

// writeList writes rows as a table, or nothing if there are no rows.
func writeList(w io.Writer, rows []exceptions.Row) error {
	table := wrap.NewTable(w)
	if len(rows) > 0 {
		fmt.Fprintln(table, "ID\tSTATE\tRULES\tMATCHES\tOWNER\tNEXT\tWAIVES")
	}
	for _, row := range rows {
		escape.Row(table, row.ID, words.State(row.State), strings.Join(row.Rules, ","), scope(row.Match), row.Owner, nextEvent(row), cmp.Or(row.Waives.String(), "-"))
	}
	return table.Flush()
}

// scope joins the fields of a match that are set.
func scope(m exceptions.Match) string {
	operations := strings.Join(m.Operations, ",")
	if len(m.Operations) > maxSubjects { // the last column names the first ones
		operations = fmt.Sprintf("(%d operations)", len(m.Operations))
	}
	fields := []string{m.Fingerprint, m.Service, operations, m.Subject, m.Path}
	return strings.Join(slices.DeleteFunc(fields, func(field string) bool { return field == "" }), " ")
}

// nextEvent describes the next deadline of an exception, or how it ended.
func nextEvent(row exceptions.Row) string {
	due, expires := row.Due.Format(time.DateOnly), row.ExpiresAt.Format(time.DateOnly)
	if row.Decision == exceptions.Pending && !row.ExpiresAt.IsZero() {
		due += ", requested until " + expires
	}
	if row.Renews != "" {
		due += ", a renewal of " + row.Renews
	}
	switch {
	case row.State == string(exceptions.Pending) && row.Overdue():
		return "decision was due " + due
	case row.State == string(exceptions.Pending):
		return "decision due " + due
	case row.Renewed && row.State != exceptions.Closed:
		return "renewed"
	case row.State == string(exceptions.Approved):
		return fmt.Sprintf("expires %s, in %d days", expires, row.DaysLeft)
	case row.State == exceptions.Expired:
		return "expired " + expires
	case row.State == exceptions.Closed:
		return "closed " + row.ClosedAt.Format(time.DateOnly)
	}
	return ""
}
