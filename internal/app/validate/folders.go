package validate

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/kafka"
)

// maxConcurrent bounds the partitions of archives that are read at once, and so the memory.
const maxConcurrent = 4

// runFiles checks files, folders and object storage.
func (r *Request) runFiles(ctx context.Context, cfg *config.Config) (report.Report, error) {
	o := r.Options
	now := time.Now()
	from, badFrom := topics.ParseTime(r.From, now)
	to, badTo := topics.ParseTime(r.To, now)
	if err := cmp.Or(badFrom, badTo); err != nil {
		return report.Report{}, err
	}
	period := kafka.Period{From: from, To: to}
	l, err := r.list(ctx, r.Args, o.Offset > 0 || o.Messages.File != "")
	if err == nil && l.isResumable() && (o.Limit > 0 || o.FailFast) && period == (kafka.Period{}) {
		l, err = r.list(ctx, r.Args, true)
	}
	switch {
	case err != nil:
		return report.Report{}, err
	case r.Group != "" || period != kafka.Period{} && len(l.loose) > 0:
		return report.Report{}, usage.Errorf("name a topic: kafka://HOST:PORT/TOPIC",
			"--group, --from and --to apply only to topics, and the last two to archives with timestamps")
	case o.Offset > 0 && (len(l.loose) != 1 || len(l.archived) > 0):
		return report.Report{}, usage.Errorf("name the file in which the earlier run stopped", "--offset requires exactly one file, got %d", l.streams())
	}
	out, err := execute(ctx, cfg, o, 1, func(ctx context.Context, run *run) error {
		damage, err := run.checkArchives(ctx, cfg, &l, period)
		if err != nil {
			return err
		}
		if run.stopped() {
			run.noteSkippedOrder()
			run.notes = append(run.notes, "--limit or --fail-fast ended the run: later records were not checked")
			return damage
		}
		return cmp.Or(run.checkInputs(ctx, l.loose), damage)
	})
	if out.Version != 0 {
		l.describe(&out, r.Args)
	}
	return out, err
}

// isResumable reports whether the listing is one file of values, in which --offset finds its place.
func (l *listing) isResumable() bool {
	if l.streams() != 1 || len(l.archived) != 1 || len(l.archived[0].Files) != 1 {
		return false
	}
	about, _ := l.archived[0].About(l.archived[0].Files[0]) // reading reports the error
	return about.Bare
}

func (r *run) stopped() bool {
	return r.Limit > 0 && r.sum.Events >= r.Limit || r.FailFast && r.sum.Invalid > 0
}

// checkArchives checks each partition as one stream. It goes on behind a file that cannot be
// read, and returns the first such error as damage. Options.Limit applies to all together.
func (r *run) checkArchives(ctx context.Context, cfg *config.Config, l *listing, period kafka.Period) (damage, err error) {
	all := l.archived
	concurrent, limit := min(maxConcurrent, runtime.GOMAXPROCS(0), max(1, len(all))), r.Limit
	if r.Limit > 0 || r.FailFast { // so that each run stops at the same event
		concurrent = 1
	}
	t := r.partitionRun(concurrent)
	siblings := t.joinArchived(all)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrent)
	readers, results := make([]*archiveReader, len(all)), make([]*partition, len(all))
	for i, a := range all {
		group.Go(func() error {
			if ctx.Err() != nil || t.stop.Load() || limit > 0 && r.Limit == 0 {
				return ctx.Err()
			}
			reader := newArchiveReader(ctx, a, period, r.Subject.Subject == "")
			defer reader.Close()
			readers[i], results[i] = reader, &partition{topic: a.Topic, name: a.name(), next: reader.next, place: reader.place, unplaced: reader.unplaced, period: period, siblings: siblings[i]}
			err := t.check(ctx, results[i])
			if limit > 0 {
				r.Limit -= min(r.Limit, results[i].sum.Events)
			}
			return err
		})
	}
	err = group.Wait()
	t.finishGaps()
	r.Limit, l.readers = limit, readers
	for i, reader := range readers {
		if reader == nil {
			continue
		}
		r.merge(results[i])
		r.partial = r.partial || reader.endsEarly
		findings, notes := reader.faults()
		l.unordered += reader.unordered
		r.addUnder(cfg, findings...)
		r.notes, damage = append(r.notes, notes...), cmp.Or(damage, reader.damage)
	}
	r.addUnder(cfg, l.missingPartitions()...)
	return damage, err
}

// describe adds what was not read, and which files have no known order. A folder of such files gets no tick.
func (l *listing) describe(out *report.Report, args []string) {
	note := func(format string, args ...any) { out.Notes = append(out.Notes, fmt.Sprintf(format, args...)) }
	if counts := out.Families[0].Counts; counts["aggregates"] > 0 {
		unordered := l.unordered
		if len(l.loose) > 0 && l.streams() > 1 {
			note("files without a known order, which was checked inside each file only: %d, such as %s; a lost file would not be noticed", len(l.loose), l.loose[0].Name)
			if slices.ContainsFunc(l.loose, func(in Input) bool { return in.Name != "stdin" && !slices.Contains(args, in.Name) }) {
				unordered += len(l.loose)
			}
		}
		if unordered > 0 {
			counts["unordered-files"] = unordered
		}
	}
	describeEnds(out, l.readers)
	if l.tombstones > 0 {
		note("files skipped because they hold only the keys or headers of tombstones: %d", l.tombstones)
	}
	if len(l.skipped) > 0 {
		note("files skipped because they do not look like event files: %d, such as %s; name a file to read it", len(l.skipped), l.skipped[0])
	}
}
