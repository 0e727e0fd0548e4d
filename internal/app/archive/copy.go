package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/internal/text"
)

const (
	// After so many partitions have failed in a row, the cause is not a partition.
	maxFailures = 16
	// How often a member of a group looks at the others' work, and how long it waits for a file of theirs.
	lookEvery = 500 * time.Millisecond
	patience  = 5 * time.Minute
)

var errNotTried = errors.New("not tried, because the partitions before it failed")

// each works on a few partitions at a time, so memory does not grow with their number.
// A partition that fails does not hold up the others.
func (r *run) each(ctx context.Context, all []partition, work func(context.Context, partition) error) {
	var group errgroup.Group
	var inARow atomic.Int64
	group.SetLimit(r.Parallel)
	for _, p := range all {
		group.Go(func() error {
			if ctx.Err() != nil || r.hasFailed(p.Partition) {
				return nil
			}
			err := errNotTried
			if inARow.Load() < maxFailures {
				err = work(ctx, p)
			}
			if err == nil {
				inARow.Store(0)
			} else if ctx.Err() == nil {
				inARow.Add(1)
				r.fail(p.Partition, err)
			}
			return nil
		})
	}
	_ = group.Wait()
}

// copyPartition looks again first: retention and other writers have gone on since the run began.
func (r *run) copyPartition(ctx context.Context, before partition) error {
	_, found, err := r.survey(ctx, before.Partition)
	if err != nil {
		return err
	}
	p := found[0]
	gaps, _ := p.gaps()
	for _, gap := range gaps {
		_, err := r.copyRange(ctx, gap)
		if gap.From < before.next() && ctx.Err() == nil {
			r.found(missingFile(gap, err == nil))
		}
		if err != nil {
			return err
		}
	}
	// Also without new records: the mark must not expire long before the file that will follow it.
	return r.writer.Reach(p.Partition, max(p.next(), p.To))
}

// copyRange returns the names of the files that it stored.
func (r *run) copyRange(ctx context.Context, gap kafka.Range) (names []string, err error) {
	var stored error // the reader's error would hide that its last records were not stored
	err = r.client.Read(ctx, r.writer.Topic, []kafka.Range{gap}, func(_ context.Context, reader *kafka.Reader) error {
		s := &source{reader: reader, progress: r.progress, counted: gap.From}
		for rest := gap; rest.From < rest.To && stored == nil; {
			file, records, err := r.writer.Put(rest, s)
			if stored, rest.From = err, file.Next; file.Name != "" {
				names = append(names, file.Name)
				r.progress.bytes.Add(file.Size)
				r.mu.Lock()
				r.result.Records, r.result.Files, r.result.Bytes = r.result.Records+records, r.result.Files+1, r.result.Bytes+file.Size
				r.mu.Unlock()
			}
		}
		return stored
	})
	return names, cmp.Or(stored, err)
}

// A source counts progress, and ends with io.EOF only at the end of its range: a file claims all offsets up to there.
type source struct {
	reader           *kafka.Reader
	progress         *Progress
	counted, records int64
}

func (s *source) Next() (kafka.Record, error) {
	record, err := s.reader.Next()
	if err == io.EOF && s.reader.Reached() < s.reader.To {
		err = fmt.Errorf("reading stopped at offset %d", s.reader.Reached())
	}
	if s.records++; err == nil && record.Last {
		s.progress.copied.Add(record.Offset + 1 - s.counted)
		s.progress.records.Add(s.records)
		s.counted, s.records = record.Offset+1, 0
	}
	return record, err
}

// await returns when the other members have stored their partitions up to the ends that this run saw.
// A member that has failed leaves instead, so that another tries its partitions.
func (r *run) await(ctx context.Context, all []partition) {
	r.progress.waiting.Store(true)
	defer r.progress.waiting.Store(false)
	changed := time.Now()
	for _, p := range all {
		for lacking := p.lacking(); lacking > 0 && ctx.Err() == nil && r.failed() == nil; {
			_, now, err := r.survey(ctx, p.Partition)
			if err != nil {
				if ctx.Err() == nil {
					r.fail(p.Partition, err)
				}
				return
			}
			now[0].To = p.To
			switch left := now[0].lacking(); {
			case left < lacking:
				lacking, changed = left, time.Now()
			case time.Since(changed) > patience: // the owner may write to another destination
				r.each(ctx, []partition{p}, r.copyPartition)
				lacking = 0
			default:
				sleep.For(ctx, lookEvery)
			}
		}
	}
}

func (r *run) fail(number int32, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failures[number] = fmt.Errorf("archive %s/%d: %w", r.writer.Topic, number, err)
}

func (r *run) hasFailed(number int32) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.failures[number] != nil
}

// failed joins the first few failures.
func (r *run) failed() error {
	const shown = 3
	r.mu.Lock()
	defer r.mu.Unlock()
	var errs []error
	for _, number := range slices.Sorted(maps.Keys(r.failures)) {
		errs = append(errs, r.failures[number])
	}
	if len(errs) > shown {
		errs = append(errs[:shown], errors.New(text.Count(len(errs)-shown, "more partition", "more partitions")+" failed"))
	}
	return errors.Join(errs...)
}
