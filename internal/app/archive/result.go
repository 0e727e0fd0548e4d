package archive

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/text"
)

// A Result is what a run stored and found. It is the output of --format json.
type Result struct {
	ranged bool // --verify had a time range

	Version    int       `json:"version"`
	Topic      string    `json:"topic"`
	TopicID    string    `json:"topic_id,omitempty"`
	Archive    string    `json:"archive"`
	Complete   bool      `json:"complete"` // the archive has all that the topic held at the start, and still holds
	Records    int64     `json:"records"`  // this and the next two: stored by this run
	Files      int       `json:"files"`
	Bytes      int64     `json:"bytes"`
	Listed     int       `json:"existing_files"` // at the start of the run
	Checked    int       `json:"checked_files"`  // of those, read to the end or found damaged
	Partitions []Extent  `json:"partitions"`
	Accepted   []Offsets `json:"accepted,omitempty"` // by this run
	Findings   []Finding `json:"findings"`
}

// Offsets are those of a partition from First up to Next, without Next.
type Offsets struct {
	Partition int32 `json:"partition"`
	First     int64 `json:"first_offset"`
	Next      int64 `json:"next_offset"`
}

func (o Offsets) String() string { return fmt.Sprintf("offsets %d to %d", o.First, o.Next-1) }

// An Extent is what the archive has of a partition.
type Extent struct {
	Offsets
	Lacking int64 `json:"lacking"` // offsets that the topic holds and the run did not store
	Waiting int64 `json:"waiting"` // offsets behind an open transaction
}

// A Finding is something that an operator must know about the archive.
type Finding struct {
	Kind string `json:"kind"`
	Offsets
	File     string `json:"file,omitempty"`
	Repaired bool   `json:"repaired"` // the next run will not report it
	Message  string `json:"message"`
	Remedy   string `json:"remedy"`
}

func lostOffsets(partition int32, h partitions.Hole) Finding {
	o := Offsets{partition, h.From, h.To}
	return Finding{Kind: "lost-offsets", Offsets: o,
		Message: o.String() + " are in no file, and the topic no longer has them: retention took them before they were archived, or a file is missing",
		Remedy:  "restore the file from a backup or an earlier version in the bucket; if there is none, run once with --accept-loss REASON"}
}

func missingFile(r kafka.Range, repaired bool) Finding {
	o := Offsets{r.Partition, r.From, r.To}
	f := Finding{Kind: "missing-file", Offsets: o, Repaired: repaired, Message: "the file with " + o.String() + " is missing",
		Remedy: "run again while the topic has these offsets"}
	if repaired {
		f.Message, f.Remedy = "the file with "+o.String()+" was missing, and was copied from the topic again",
			"find out what deleted the file; if the topic is compacted, restore the file too: the copy lacks what compaction has removed, and so does a replay of it"
	}
	return f
}

func damagedFile(d damage, repaired bool) Finding {
	f := Finding{Kind: "damaged-file", Offsets: Offsets{d.Partition, d.file.First, d.file.Next}, File: d.stored.Address(d.file), Repaired: repaired,
		Message: d.err.Error(), Remedy: "restore the file from a backup; or delete it and run again, which reports the offsets that no other file has"}
	if repaired {
		f.Message, f.Remedy = f.Message+"; the file was copied from the topic again",
			"check the other files with --verify; if the topic is compacted, restore the file: the copy lacks what compaction has removed, and so does a replay of it"
	}
	return f
}

func (r *run) otherTopic(p partition, message string) Finding {
	first, next := p.stored.Span()
	return Finding{Kind: "recreated-topic", Offsets: Offsets{p.Partition, first, next}, Message: message,
		Remedy: "nothing was copied, because the offsets would mix: archive to a new destination, or move " + r.result.Archive + " out of this one"}
}

// Alarming reports whether the run has findings or has accepted a loss, which a schedule must not do unnoticed.
func (r *Result) Alarming() bool { return len(r.Findings)+len(r.Accepted) > 0 }

func (r *Result) sort() {
	slices.SortFunc(r.Findings, func(f, g Finding) int {
		return cmp.Or(cmp.Compare(f.Partition, g.Partition), cmp.Compare(f.First, g.First), cmp.Compare(f.Message, g.Message))
	})
}

// Text writes the findings and, unless quiet, what was stored. Verbose adds a line for each partition.
func (r *Result) Text(w io.Writer, quiet, verbose bool) {
	for i, f := range r.Findings {
		escape.Linef(w, "%s/%d: %s: %s", r.Topic, f.Partition, f.Kind, f.Message)
		if i+1 == len(r.Findings) || r.Findings[i+1].Remedy != f.Remedy {
			escape.Linef(w, "  fix: %s", f.Remedy)
		}
	}
	for _, o := range r.Accepted {
		escape.Linef(w, "%s/%d: accepted the loss of %s", r.Topic, o.Partition, o)
	}
	if quiet {
		return
	}
	for _, p := range r.Partitions {
		if verbose && p.First < p.Next {
			escape.Linef(w, "%s/%d: the archive has %s", r.Topic, p.Partition, p.Offsets)
		}
		if p.Waiting > 0 {
			escape.Linef(w, "%s/%d: %s left for a later run: a transaction is open", r.Topic, p.Partition, text.Count(int(p.Waiting), "offset is", "offsets are"))
		}
	}
	if checked := fmt.Sprintf("checked %d of %s", r.Checked, text.Count(r.Listed, "existing file", "existing files")); r.Checked < r.Listed && !r.ranged {
		escape.Linef(w, "%s: %s; --verify checks all", r.Archive, checked)
	} else if r.Listed > 0 {
		escape.Linef(w, "%s: %s", r.Archive, checked)
	}
	state := "up to date"
	if !r.Complete {
		state = "not up to date"
	}
	if len(r.Findings) > 0 {
		state += ", with " + text.Count(len(r.Findings), "finding", "findings")
	}
	escape.Linef(w, "%s: added %s in %s (%s); the archive is %s", r.Archive,
		text.Count(int(r.Records), "record", "records"), text.Count(r.Files, "file", "files"), humanize.IBytes(uint64(r.Bytes)), state)
}

// Text says how far the run is after some time.
func (p *Progress) Text(elapsed time.Duration) string {
	total, copied, records := p.total.Load(), p.copied.Load(), p.records.Load()
	switch {
	case p.waiting.Load():
		return "waiting for the other members of the group"
	case p.read.Load() < p.files.Load():
		return fmt.Sprintf("verifying: %d of %d files", p.read.Load(), p.files.Load())
	case total == 0 || copied == 0:
		return "comparing the archive with the topic"
	}
	copied = min(copied, total) // the topic grows
	left := time.Duration(elapsed.Seconds()*float64(total-copied)/float64(copied)) * time.Second
	return fmt.Sprintf("archiving: %d records (%.0f/s), %s stored, %d %%, %s left",
		records, float64(records)/elapsed.Seconds(), humanize.IBytes(uint64(p.bytes.Load())), 100*copied/total, left)
}
