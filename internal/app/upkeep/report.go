package upkeep

import (
	"io"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/evctl/evctl/internal/output/escape"
)

// A Report says what a run has done with each partition.
type Report struct {
	dryRun   bool
	created  []partition
	verdicts verdicts
	slot     slotStatus
}

// Overdue reports whether a partition stays beyond its retention, or will because the run has recorded a recovery.
func (r Report) Overdue() bool {
	return r.slot.recovery != "" || slices.ContainsFunc(r.verdicts, (*verdict).isOverdue)
}

// Findings returns the report of only the overdue partitions and the recorded recovery.
// The advice stays only if the slot could be new, so that cron does not mail it every time.
func (r Report) Findings() Report {
	isInOrder := func(v *verdict) bool { return !v.isOverdue() }
	r.created, r.verdicts = nil, slices.DeleteFunc(slices.Clone(r.verdicts), isInOrder)
	if !r.slot.isFirst && !r.slot.hasNewReader {
		r.slot.advice = ""
	}
	return r
}

// Notes say what the run could not check about the slot.
func (r Report) Notes() (notes []string) {
	if r.slot.isFirst {
		notes = append(notes, "no earlier run has recorded the slot, so this run trusts the slot")
	}
	if r.slot.advice != "" {
		notes = append(notes, r.slot.advice)
	}
	return notes
}

// Write writes a line for each partition, and one for a recorded recovery.
func (r Report) Write(w io.Writer) error {
	created, dropped, recorded := "created", "dropped", "recorded"
	if r.dryRun {
		created, dropped, recorded = "would create", "would drop", "would record"
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, v := range r.verdicts {
		isNew := slices.ContainsFunc(r.created, func(p partition) bool { return p.from.Equal(v.from) })
		switch {
		case isNew:
		case v.reason == "":
			escape.Row(table, dropped, v.name, v.span())
		case v.expired:
			escape.Row(table, "overdue", v.name, v.reason)
		default:
			escape.Row(table, "kept", v.name, v.reason)
		}
	}
	for _, p := range r.created {
		escape.Row(table, created, p.name, p.span())
	}
	if r.slot.recovery != "" {
		escape.Row(table, recorded, "recovery", r.slot.recovery)
	}
	return table.Flush()
}

func (p partition) span() string { return stamp(p.from) + " to " + stamp(p.to) }

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }
