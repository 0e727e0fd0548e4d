package ci

import (
	"context"
	"errors"
	"fmt"

	"github.com/evctl/evctl/envelope"
)

// bulk is one run of Validate over its inputs.
type bulk struct {
	Validation
	checker *envelope.Checker
	*opener
	found collection
	sum   envelope.Summary
	notes []string
}

func (b *bulk) all(ctx context.Context) error {
	b.noteSample()
	for i, input := range b.Inputs {
		ended, err := b.one(ctx, input)
		if err != nil {
			return err
		}
		if left := len(b.Inputs) - i - 1; ended && left > 0 {
			b.notes = append(b.notes, fmt.Sprintf("inputs not looked at: %d", left))
			return nil
		}
	}
	return nil
}

func (b *bulk) noteSample() {
	if b.Sample > 1 {
		b.notes = append(b.notes, fmt.Sprintf("one event in %d was judged, their order was not looked at", b.Sample))
	} else if b.Unordered {
		b.notes = append(b.notes, "each event was judged alone, their order was not looked at")
	}
}

// one judges one input. Ended means that the run has come to its limit.
func (b *bulk) one(ctx context.Context, input Events) (ended bool, err error) {
	before, offset := b.sum, int64(0)
	stream := envelope.Stream{
		Name: input.Name, From: b.Offset, Sample: b.Sample, Unordered: b.Unordered, FailFast: b.FailFast,
		Progress: func(sum envelope.Summary, at int64) {
			offset = at
			b.tell(before, sum)
		},
	}
	opened, err := b.open(&stream, input, "validate")
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, opened.close()) }()
	if b.Limit > 0 {
		stream.Limit = b.Limit - before.Events
	}
	b.count(&stream)
	sum, err := b.checker.Read(ctx, stream, b.found.add)
	b.sum.Add(sum)
	if err != nil {
		return false, fmt.Errorf("validate %s: %w%s", input.Name, err, resume(opened.unit, offset))
	}
	if ended = b.Limit > 0 && b.sum.Events >= b.Limit || b.FailFast && sum.Invalid > 0; ended {
		b.notes = append(b.notes, fmt.Sprintf("%s was judged up to %s %d: --offset %d goes on there", input.Name, opened.unit, offset, offset))
	}
	return ended, nil
}

// count makes a stream tell the tally, if there is one, of its events.
func (b *bulk) count(stream *envelope.Stream) {
	if b.Tally != nil {
		stream.Seen, stream.Times = b.Tally.Event, b.Tally.Times
	}
}

// resume tells how to go on behind an error.
func resume(unit string, offset int64) string {
	if offset == 0 {
		return ""
	}
	return fmt.Sprintf(" (judged up to %s %d: --offset %d goes on there)", unit, offset, offset)
}

func (b *bulk) tell(before, sum envelope.Summary) {
	if b.Progress == nil {
		return
	}
	p := Progress{Events: before.Events + sum.Events, Invalid: before.Invalid + sum.Invalid, Bytes: b.read.Load()}
	for _, input := range b.Inputs {
		if input.Size == 0 {
			p.Size = 0
			break
		}
		p.Size += input.Size
	}
	b.Progress(p)
}
