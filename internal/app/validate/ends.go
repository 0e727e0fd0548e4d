package validate

import (
	"fmt"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	envelopeRules "github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/partitions"
)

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
		} else if i+1 == len(l.archived) || !l.archived[i+1].sibling(a.ID) { // the arguments may have chosen one partition
			continue
		}
		if next < a.Number {
			findings = append(findings, a.finding(envelopeRules.OffsetsSkipped, a.first(), fmt.Sprint("partition ", next), "the archive has no file of %s %s", a.Topic, where))
		}
	}
	return findings
}

// describeEnds counts the partitions that may have lost a last file without a trace. Their family gets no tick.
// A reader is nil if the run has stopped before its partition.
func describeEnds(out *report.Report, readers []*archiveReader) {
	readers = slices.DeleteFunc(slices.Clone(readers), func(r *archiveReader) bool {
		return r == nil || r.excerpt || r.Layout == partitions.Own && !r.Unbounded()
	})
	if len(readers) > 0 {
		out.Families[0].Counts["open-ends"] = len(readers)
	}
	if i := slices.IndexFunc(readers, (*archiveReader).Unbounded); i >= 0 {
		out.Notes = append(out.Notes, readers[i].name()+" was read without the marks in _reached/, so a deleted file at either end would not be noticed; name the topic's folder")
	}
	ends, caveat := "", ""
	for i, r := range readers {
		if r.Layout != partitions.Own && r.ended && r.reached != partitions.Unknown {
			ends += fmt.Sprintf(" %d:%d", r.Number, r.reached)
		}
		if r.lacks&partitions.Offsets != 0 {
			caveat = "; counted rows may give too low an offset"
		}
		if ends != "" && (i+1 == len(readers) || !r.sibling(readers[i+1].ID)) {
			out.Notes = append(out.Notes, r.Topic+": a lost last file or partition would not be noticed; "+
				"check that the sink's committed offsets are not higher than these, by partition:"+ends+caveat)
			ends, caveat = "", ""
		}
	}
}
