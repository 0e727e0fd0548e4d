package validate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	envelopeRules "github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/partitions"
)

// markExcerpts tells the partitions that the arguments do not present as whole: a single named file
// stands for its own records, and the folder partition=P for that partition.
func (l *listing) markExcerpts(args []string) {
	chosen := slices.ContainsFunc(args, func(arg string) bool { return strings.Contains(arg, "partition=") })
	for i, a := range l.archived {
		l.archived[i].excerpt = len(l.archived) == 1 && len(a.Files) == 1 && slices.Contains(args, a.first())
		l.archived[i].chosen = chosen || l.archived[i].excerpt
	}
}

// openEnded reports whether the partition may have lost a last file without a trace.
func (a archived) openEnded() bool {
	return !a.excerpt && (a.Layout != partitions.Own || a.Unbounded())
}

// checkStart judges the first record of a partition. A record before the time range shows that the range lies behind a lost first file.
func (r *archiveReader) checkStart(first time.Time) {
	early := !first.IsZero() && first.Before(r.period.From)
	if offset, _ := r.Span(); offset > 0 && r.Layout != partitions.Own && !r.excerpt && !early {
		r.findings = append(r.findings, r.finding(envelopeRules.OpenStart, r.first(), "start", "%s begins at offset %d, so a first file has expired or is missing", r.name(), offset))
	}
}

// missingPartitions returns a finding for each gap in the numbers of a topic's partitions.
func (l *listing) missingPartitions() (findings []evctl.Finding) {
	for i, a := range l.archived {
		next, where := int32(0), fmt.Sprint("before partition ", a.Number)
		if i > 0 && l.archived[i-1].sibling(a.ID) {
			before := l.archived[i-1].Number
			next, where = before+1, fmt.Sprintf("between partitions %d and %d", before, a.Number)
		} else if a.chosen {
			continue
		}
		if next < a.Number {
			findings = append(findings, a.finding(envelopeRules.OffsetsSkipped, a.first(), fmt.Sprint("partition ", next), "the archive has no file of %s %s", a.Topic, where))
		}
	}
	return findings
}

// describeEnds counts the partitions that may have lost a last file. Their family gets no tick.
func describeEnds(out *report.Report, all []archived) {
	open := slices.DeleteFunc(slices.Clone(all), func(a archived) bool { return !a.openEnded() })
	if len(open) > 0 {
		out.Families[0].Counts["open-ends"] = len(open)
	}
	if i := slices.IndexFunc(all, archived.Unbounded); i >= 0 {
		out.Notes = append(out.Notes, all[i].name()+" was read without the marks in _reached/, so a deleted file at either end would not be noticed; name the topic's folder")
	}
	if slices.ContainsFunc(open, func(a archived) bool { return a.Layout != partitions.Own }) {
		out.Notes = append(out.Notes, "a sink's archive does not show where it ends, so a lost last file or partition would not be noticed; "+
			"to check that, run evctl validate --fork-of kafka://BROKER/TOPIC ARCHIVE")
	}
}
