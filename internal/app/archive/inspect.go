package archive

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/kafka"
)

// A damage is a file of a partition that cannot be read.
type damage struct {
	partition
	file partitions.File
	err  error
}

// inspect reports the partitions whose files are not of this topic, and returns the damaged files.
func (r *run) inspect(ctx context.Context, all []partition) (damaged []damage) {
	for _, p := range all {
		r.result.Listed += len(p.stored.Files)
		for _, f := range p.stored.Files {
			if r.verifies(f) {
				r.progress.files.Add(1)
			}
		}
	}
	defer r.progress.files.Store(0)
	r.each(ctx, all, func(ctx context.Context, p partition) error {
		live := partitions.Live{Held: p.Held, Client: r.client, Topic: r.writer.Topic, TopicID: r.writer.TopicID}
		c, err := p.stored.Compare(ctx, live, r.verifies, func() { r.progress.read.Add(1) })
		if c.Differs != "" {
			r.found(r.otherTopic(p, c.Differs))
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, d := range c.Damaged {
			damaged = append(damaged, damage{p, d.File, d.Err})
		}
		if errors.Is(err, partitions.ErrNewer) {
			r.newer = err
		}
		return err
	})
	return damaged
}

// verifies reports whether --verify covers a file: one that may have a record of the time range.
func (r *run) verifies(f partitions.File) bool {
	before := !f.MaxTime.IsZero() && f.MaxTime.Before(r.period.From)
	after := !r.period.To.IsZero() && !f.MinTime.Before(r.period.To)
	return r.Verify && !before && !after
}

// repair copies what the topic still holds of a damaged file. The same records make the same name, and so replace the file.
func (r *run) repair(ctx context.Context, d damage) {
	var names []string
	held := kafka.Range{Partition: d.Partition, From: max(d.file.First, d.From), To: min(d.file.Next, d.To)}
	if held.From < held.To && !r.hasFailed(d.Partition) {
		thinned, err := r.thinned(ctx, d, held)
		if err == nil && !thinned {
			names, err = r.copyRange(ctx, held)
		}
		if err != nil {
			r.fail(d.Partition, err)
		}
	}
	r.found(damagedFile(d, slices.Contains(names, d.file.Name)))
}

// thinned reports whether the topic has all offsets of a damaged file, but fewer records than its footer
// counts. A copy could then replace the sound pages, which alone have the compacted records.
// Without a footer, that is assumed of each compacted topic.
func (r *run) thinned(ctx context.Context, d damage, held kafka.Range) (bool, error) {
	if held.From > d.file.First {
		return false, nil
	}
	about, err := d.stored.About(d.file)
	if err != nil {
		config, err := r.client.Config(ctx, r.writer.Topic)
		return config.Compacted, err
	}
	err = r.client.Read(ctx, r.writer.Topic, []kafka.Range{held}, func(_ context.Context, reader *kafka.Reader) error {
		for ; ; about.Records-- {
			if _, err := reader.Next(); err == io.EOF {
				return nil
			} else if err != nil {
				return err
			}
		}
	})
	return about.Records > 0, err
}
