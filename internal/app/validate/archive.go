package validate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"sort"
	"sync"

	"github.com/evctl/evctl"
	envelopeRules "github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/kafka"
)

// The files of a Kafka Connect sink are read as follows:
//
//   - Folders that are a number or a time may divide a partition. A range that the sink wrote twice
//     counts as redeliveries. A file whose offsets do not rise is damaged. Confluent's folder
//     tombstone/ is skipped, with a note.
//   - Aiven's CSV has no header row, so its fields are told apart by their form. JSON has no type
//     for bytes, so the first 1,000 rows of a file decide whether its strings are base64.
//   - In a .bin file, only values with a wire header may contain line breaks.
//   - A sink may write several files of one partition in turns. Their events are checked for
//     conflicts and reused ids, but not for gaps, late versions or stale writers. To find late
//     records, the last file of each folder is read twice.
//
// Aiven's sink has limits of its own. Its CSV needs ByteArrayConverter, and fails at a null header.
// If the first record of a file has no headers, its Avro fails at a later header, and its Parquet
// drops the later headers.

func (a archived) name() string { return fmt.Sprintf("%s/%d", a.Topic, a.Number) }

// first returns the address of the first file; a partition that has only marks has its name.
func (a archived) first() string {
	if len(a.Files) == 0 {
		return a.name()
	}
	return a.Address(a.Files[0])
}

// sibling reports whether another partition is of the same topic and archive.
func (a archived) sibling(other partitions.ID) bool {
	other.Number = a.Number
	return other == a.ID
}

// An archiveReader returns the records of an archived partition, and notes what is wrong with its
// files. It numbers the records in place of their offsets, which a sink may lack or repeat.
type archiveReader struct {
	archived
	*partitions.Reader
	ctx     context.Context
	period  kafka.Period
	restore bool // undo Hive partitioning

	endsEarly bool // the time range leaves the last file unread

	file     partitions.File // of the latest record
	restored func([]byte) ([]byte, error)
	topicID  string
	ended    bool  // all records were returned
	count    int64 // records returned
	reached  int64 // the offset behind all records so far; Unknown if it cannot be told

	mu    sync.Mutex
	spans []span

	findings  []evctl.Finding
	damage    error            // of the first file that cannot be read
	skipped   int              // places without records in and between a sink's files
	unordered int              // files that take turns
	unpaired  int              // files without the keys or headers that others have
	lacks     partitions.Parts // of any record
	doubt     partitions.Doubt // the first decisive one, or else the latest
}

// A span is adjacent rows of a file.
type span struct {
	number, row int64 // of the first
	address     string
}

func newArchiveReader(ctx context.Context, a archived, period kafka.Period, restore bool) *archiveReader {
	files := a.Files
	if wanted := a.Between(period.From, period.To); period != (kafka.Period{}) {
		// The files between two wanted ones are read too: they have the versions in between.
		index := func(f partitions.File) int {
			return slices.IndexFunc(a.Files, func(g partitions.File) bool { return f.Name == g.Name })
		}
		if files = nil; len(wanted) > 0 {
			files = a.Files[index(wanted[0]) : index(wanted[len(wanted)-1])+1]
		}
	}
	return &archiveReader{archived: a, Reader: a.Read(files, 0), ctx: ctx, period: period, restore: restore && a.Layout != partitions.Own, reached: partitions.Unknown,
		endsEarly: len(files) > 0 && files[len(files)-1].Name != a.Files[len(a.Files)-1].Name}
}

func (r *archiveReader) next() (kafka.Record, error) {
	record, err := r.Next()
	for err != nil {
		var bad *partitions.FileError
		if !errors.As(err, &bad) || r.ctx.Err() != nil {
			r.ended = err == io.EOF
			return record, err
		}
		r.damage, r.reached = cmp.Or(r.damage, err), partitions.Unknown
		r.findings = append(r.findings, r.finding(envelopeRules.ArchiveIncomplete, bad.Address, path.Base(bad.Address), "cannot read the file to its end: %v", bad.Err))
		record, err = r.Next()
	}
	if r.count == 0 {
		r.checkStart(record.Time)
	}
	file, row := r.Place()
	if file.Name != r.file.Name {
		if err := r.enter(file); err != nil {
			return record, err
		}
	} else if !r.unplaced() {
		r.skipTo(record.Offset, file, "in")
	}
	if last := len(r.spans) - 1; file.Name != r.file.Name || row-r.spans[last].row != r.count-r.spans[last].number {
		r.mu.Lock()
		r.spans = append(r.spans, span{r.count, row, r.Address(file)})
		r.mu.Unlock()
	}
	r.file, r.reached = file, max(r.reached, record.Offset+1)
	r.noteHeaders(file)
	record.Offset, r.count = r.count, r.count+1
	record.KeyUnknown = r.Reader.About().Lacks&(partitions.Keys|partitions.Encoding) != 0
	if r.restored != nil && record.Value != nil {
		record.Value, err = r.restored(record.Value)
	}
	return record, err
}

// enter compares a file with those before it.
func (r *archiveReader) enter(f partitions.File) error {
	about, address := r.Reader.About(), r.Address(f)
	if r.period != (kafka.Period{}) && about.Lacks&partitions.Times != 0 {
		return usage.Errorf("remove --from and --to, or name the folders of that time", "%s has no timestamps, so no time range can be chosen", address)
	}
	if r.restore {
		r.restored = restorePartitions(address, about.Lacks&partitions.Bytes != 0)
	}
	if r.topicID != "" && about.TopicID != "" && about.TopicID != r.topicID {
		r.findings = append(r.findings, r.finding(envelopeRules.ArchiveIncomplete, address, about.TopicID,
			"the file is of the topic with id %s, but the file before it of the topic with id %s", about.TopicID, r.topicID))
	}
	r.topicID = cmp.Or(about.TopicID, r.topicID)
	if r.unplaced() {
		r.unordered++
	}
	if f.Unpaired != 0 {
		r.unpaired++
	}
	if lost := f.Lost &^ r.file.Lost; lost != 0 { // once for adjacent files
		r.findings = append(r.findings, r.finding(envelopeRules.ArchiveIncomplete, address, path.Base(address), "no file of %s lies beside this file, as beside earlier ones", lost))
	}
	r.skipTo(f.First, f, "before")
	return nil
}

// noteHeaders reports the first doubt on which a verdict may depend.
func (r *archiveReader) noteHeaders(f partitions.File) {
	about := r.Reader.About()
	r.lacks |= about.Lacks
	if about.Doubt.Cause == "" || r.doubt.Decisive {
		return
	}
	r.doubt = about.Doubt
	if r.doubt.Decisive {
		r.findings = append(r.findings, r.finding(envelopeRules.HeadersUndecided, r.Address(f), "headers", "%s: %s; %s", r.name(), r.doubt.Cause, r.doubt.Remedy))
	}
}

// skipTo notes the offsets without a record that lie before or in a sink's file.
func (r *archiveReader) skipTo(offset int64, f partitions.File, where string) {
	if f.Next == partitions.Unknown && r.reached != partitions.Unknown && offset > r.reached {
		if r.skipped++; r.skipped == 1 {
			r.findings = append(r.findings, r.finding(envelopeRules.OffsetsSkipped, r.Address(f), "offsets",
				"%s: no record has %s %s this file", r.name(), offsetRange(r.reached, offset), where))
		}
	}
}

func (r *archiveReader) unplaced() bool { return r.Reader.About().Lacks&partitions.Order != 0 }

// place returns the file and row of a record. It may be called while next is.
func (r *archiveReader) place(number int64) (file string, line int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := sort.Search(len(r.spans), func(i int) bool { return r.spans[i].number > number }) - 1
	if i < 0 {
		return r.first(), 1
	}
	return r.spans[i].address, int(r.spans[i].row + number - r.spans[i].number)
}

// faults returns what the names show, and what reading has shown. A hole has no known time,
// so it concerns every time range.
func (r *archiveReader) faults() (findings []evctl.Finding, notes []string) {
	findings = r.findings
	for _, h := range r.Holes() {
		if h.Accepted {
			notes = append(notes, fmt.Sprintf("%s: the loss of %s was accepted", r.name(), offsetRange(h.From, h.To)))
			continue
		}
		address := r.first()
		if i := slices.IndexFunc(r.Files, func(f partitions.File) bool { return f.First >= h.To }); i >= 0 {
			address = r.Address(r.Files[i])
		}
		findings = append(findings, r.finding(envelopeRules.ArchiveIncomplete, address, fmt.Sprint(h.From), "%s: a file is missing: none has %s", r.name(), offsetRange(h.From, h.To)))
	}
	if r.skipped > 1 {
		notes = append(notes, fmt.Sprintf("%s: places where offsets have no record: %d", r.name(), r.skipped))
	}
	if r.unpaired > 0 {
		notes = append(notes, fmt.Sprintf("%s: files without the keys or headers that other files have beside them: %d", r.name(), r.unpaired))
	}
	if r.doubt.Cause != "" && !r.doubt.Decisive {
		notes = append(notes, fmt.Sprintf("%s: %s; no check depends on it, but a replay does", r.name(), r.doubt.Cause))
	}
	if r.lacks&partitions.Attributes != 0 {
		notes = append(notes, r.name()+": the sink has parsed the headers, so the form of ce_specversion and ce_time was restored, and not checked")
	}
	if r.unordered > 0 {
		notes = append(notes, fmt.Sprintf("%s: files that the sink wrote in turns, so that neither missing and late versions nor a lost file would be noticed among them: %d", r.name(), r.unordered))
	}
	return findings, notes
}

func (a archived) finding(rule evctl.Rule, address, key, format string, args ...any) evctl.Finding {
	f := rule.At(evctl.Position{File: address}, format, args...)
	f.Key = a.name() + " " + key
	return f
}

func offsetRange(from, next int64) string {
	if from+1 == next {
		return fmt.Sprint("offset ", from)
	}
	return fmt.Sprintf("offsets %d to %d", from, next-1)
}
