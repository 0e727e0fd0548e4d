package validate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/dump"
	"github.com/evctl/evctl/internal/rfc/quarantine"
)

// A run holds the state of one validation.
type run struct {
	Options
	checker *envelope.Checker
	*opener
	results
	notes []string
	empty []string // names of the inputs without events

	listed     *quarantine.List
	quarantine *envelope.Quarantine
	partial    bool // a time range leaves the last files of an archive unread
}

func (r *run) checkInputs(ctx context.Context, inputs []Input) error {
	r.noteSkippedOrder()
	size := totalSize(inputs)
	for i, input := range inputs {
		stopped, err := r.checkInput(ctx, input, size)
		if err != nil {
			return err
		}
		if left := len(inputs) - i - 1; stopped && left > 0 {
			r.notes = append(r.notes, fmt.Sprintf("inputs not checked: %d", left))
			return nil
		}
	}
	return nil
}

// totalSize returns 0 if the size of any input is unknown.
func totalSize(inputs []Input) (size int64) {
	for _, input := range inputs {
		if input.Size == 0 {
			return 0
		}
		size += input.Size
	}
	return size
}

func (r *run) noteSkippedOrder() {
	if r.Sample > 1 {
		r.notes = append(r.notes, fmt.Sprintf("one event in %d was checked; event order was not checked", r.Sample))
	} else if r.Unordered {
		r.notes = append(r.notes, "event order was not checked")
	}
}

// checkInput reports whether Limit or FailFast stopped the run. total is the size
// of all inputs.
func (r *run) checkInput(ctx context.Context, input Input, total int64) (stopped bool, err error) {
	before, offset := r.sum, int64(0)
	stream := envelope.Stream{
		Name: input.Name, From: r.Offset, Sample: r.Sample, Unordered: r.Unordered, FailFast: r.FailFast,
		Progress: func(sum envelope.Summary, at int64) {
			offset = at
			if r.Progress != nil {
				r.Progress(Progress{Events: before.Events + sum.Events, Invalid: before.Invalid + sum.Invalid, Bytes: r.bytesRead.Load(), Size: total})
			}
		},
	}
	file, err := r.open(&stream, input, "validate")
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, file.close()) }()
	if r.Limit > 0 {
		stream.Limit = r.Limit - before.Events
	}
	r.configure(&stream, &r.results)
	sum, err := r.checker.Read(ctx, stream, r.found.add)
	r.sum.Add(sum)
	r.addWrappers(file.wrappers)
	resume := fmt.Sprintf("checked up to %s %d: resume with --offset %d", file.unit, offset, offset)
	switch {
	case err != nil && offset == 0:
		return false, fmt.Errorf("validate %s: %w", input.Name, err)
	case err != nil:
		return false, fmt.Errorf("validate %s: %w (%s)", input.Name, err, resume)
	}
	if file.emptyRecord {
		r.notes = append(r.notes, input.Name+" is empty, and was read as one record of 0 bytes")
	}
	isEmpty := sum.Events == 0 || file.emptyRecord // a failed export is a valid proto3 message
	if isEmpty && r.Offset == 0 {
		r.empty = append(r.empty, input.Name)
	}
	if stopped = r.Limit > 0 && r.sum.Events >= r.Limit || r.FailFast && sum.Invalid > 0; stopped {
		r.notes = append(r.notes, input.Name+" was "+resume)
	}
	return stopped, nil
}

// configure applies the settings that files and partitions share.
func (r *run) configure(stream *envelope.Stream, into *results) {
	stream.Plain, stream.Subject = true, r.Subject
	stream.Quarantine, stream.Sighted = r.quarantine, into.sightings.add
	if stream.Records != nil {
		stream.Records = into.markDeadLetters(stream.Records)
	}
	if into.tally != nil {
		stream.Seen, stream.Times = into.tally.Event, into.tally.Times
	}
}

// wrapperNotes say what was removed from around the events.
func (r *run) wrapperNotes() (notes []string) {
	for _, name := range slices.Sorted(maps.Keys(r.wrappers)) {
		if name == dump.Tombstones {
			notes = append(notes, fmt.Sprintf("tombstones skipped (records without a value): %d", r.wrappers[name]))
		} else {
			notes = append(notes, fmt.Sprintf("records unwrapped (%s): %d", name, r.wrappers[name]))
		}
	}
	return notes
}
