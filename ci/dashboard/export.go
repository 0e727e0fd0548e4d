package dashboard

import (
	"cmp"
	"encoding/csv"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/escape"
)

// exceptionsJSON writes the exceptions with their states, the most urgent first, and the accepted breaks.
func exceptionsJSON(w io.Writer, d *Dashboard) error {
	type entry struct {
		Exception
		State string `json:"state"`
	}
	entries := []entry{}
	for _, r := range d.exceptionRows() {
		entries = append(entries, entry{r.Exception, r.State})
	}
	return output.JSON(w, struct {
		Version    int             `json:"version"`
		Day        Day             `json:"day"`
		Exceptions []entry         `json:"exceptions"`
		Accepted   []AcceptedBreak `json:"accepted,omitempty"`
		Unchecked  []string        `json:"uncheckedRepositories,omitempty"`
	}{Version: Version, Day: d.Day, Exceptions: entries, Accepted: d.Accepted, Unchecked: d.unchecked()})
}

// exceptionsCSV writes the same entries for a spreadsheet. An apostrophe precedes whatever could start
// a formula, also after a semicolon, at which spreadsheets in many locales start a cell.
func exceptionsCSV(w io.Writer, d *Dashboard) error {
	formula := regexp.MustCompile(`(^|;)([\pZ\pC"]*[-=+@－＝＋＠])`)
	var header []string
	for _, c := range (csvRow{}).cells() {
		header = append(header, c.column)
	}
	records := [][]string{header}
	for _, r := range d.csvRows() {
		var record []string
		for _, c := range r.cells() {
			line := escape.Line(strings.Join(strings.Fields(c.text), " "))
			record = append(record, formula.ReplaceAllString(line, "$1'$2"))
		}
		records = append(records, record)
	}
	return csv.NewWriter(w).WriteAll(records)
}

// A csvRow is an entry of any kind in the columns of an exception.
type csvRow struct {
	exceptionRow
	kind string
}

func (d *Dashboard) csvRows() (rows []csvRow) {
	for _, name := range d.unchecked() {
		note := Exception{Repository: name, Reason: "the repository could not be checked, so its exceptions may be missing"}
		rows = append(rows, csvRow{exceptionRow: exceptionRow{Exception: note, State: "incomplete"}, kind: "note"})
	}
	for _, r := range d.exceptionRows() {
		rows = append(rows, csvRow{exceptionRow: r, kind: "exception"})
	}
	for _, b := range d.acceptedRows() {
		e := Exception{
			Repository: b.Repository, ID: b.ID, Rules: b.Rules, Covers: strings.Join(b.Subjects, ", "), Reason: b.Reason,
			Owner: cmp.Or(b.Owner, b.Author), Decision: b.State, Approver: b.Approver, Filed: b.Day, Took: b.Waited, Findings: b.Findings, Branches: b.Branches,
		}
		e.Waives.Subject = e.Covers
		if b.State == stateWaiting || b.State == stateOverdue {
			e.Decision = "pending"
		}
		if e.Decision == "pending" || e.Decision == "denied" || b.Unapproved {
			e.Findings, e.Unwaived = 0, b.Findings
		}
		rows = append(rows, csvRow{exceptionRow: exceptionRow{Exception: e, State: b.State}, kind: "accepted-break"})
	}
	return rows
}

type csvCell struct{ column, text string }

func (r csvRow) cells() []csvCell {
	took := ""
	if r.Took != nil {
		took = strconv.Itoa(*r.Took)
	}
	return []csvCell{
		{"repository", r.Repository}, {"id", r.ID}, {"state", r.State}, {"rules", strings.Join(r.Rules, " ")}, {"covers", r.Covers},
		{"service", r.Waives.Service}, {"operations", strings.Join(r.Waives.Operations, ", ")},
		{"subject", r.Waives.Subject}, {"file", r.Waives.File}, {"finding", r.Waives.Finding},
		{"reason", r.Reason}, {"owner", r.Owner}, {"decision", r.Decision}, {"approver", r.Approver},
		{"filed", string(r.Filed)}, {"decided", string(r.Decided)}, {"expires", string(r.Expires)}, {"closed", string(r.Closed)},
		{"business_days", took}, {"renewals", strconv.Itoa(r.Renewals)}, {"findings", strconv.Itoa(r.Findings)}, {"url", r.URL},
		{"consumers", r.Hits()}, {"unwaived", strconv.Itoa(r.Unwaived)}, {"code_owner_problem", r.OwnerProblem}, {"branches", strings.Join(r.Branches, " ")},
		{"kind", r.kind},
	}
}
