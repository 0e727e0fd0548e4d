package waivers

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/output/escape"
)

// Due returns the rows that need action. It modifies rows.
func Due(rows []exceptions.Row) []exceptions.Row {
	return slices.DeleteFunc(rows, func(r exceptions.Row) bool { return !r.NeedsAction() })
}

// WriteList writes rows as a table, or nothing if there are no rows.
func WriteList(w io.Writer, rows []exceptions.Row) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	if len(rows) > 0 {
		fmt.Fprintln(table, "ID\tSTATE\tRULES\tMATCHES\tOWNER\tNEXT")
	}
	for _, row := range rows {
		escape.Row(table, row.ID, row.State, strings.Join(row.Rules, ","), scope(row.Match), row.Owner, nextEvent(row))
	}
	return table.Flush()
}

// scope joins the fields of a match that are set.
func scope(m exceptions.Match) string {
	fields := []string{m.Fingerprint, m.Service, strings.Join(m.Operations, ","), m.Subject, m.Path}
	return strings.Join(slices.DeleteFunc(fields, func(field string) bool { return field == "" }), " ")
}

// nextEvent describes the next deadline of an exception, or how it ended.
func nextEvent(row exceptions.Row) string {
	due, expires := row.Due.Format(time.DateOnly), row.ExpiresAt.Format(time.DateOnly)
	switch {
	case row.State == string(exceptions.Pending) && row.Overdue():
		return "decision was due " + due
	case row.State == string(exceptions.Pending):
		return "decision due " + due
	case row.State == string(exceptions.Approved):
		return fmt.Sprintf("expires %s, in %d days", expires, row.DaysLeft)
	case row.State == exceptions.Expired:
		return "expired " + expires
	case row.State == exceptions.Closed:
		return "closed " + row.ClosedAt.Format(time.DateOnly)
	}
	return ""
}
