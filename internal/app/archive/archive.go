// Package archive copies what an archive lacks from a topic. It keeps no state:
// each step compares the archive's listing with what the topic holds.
//
// A file's name holds its offsets and times, so the listing shows where to resume and what is
// missing. Each run leaves a mark outside the partition's folder, so a deleted last file is a hole
// too. Before it copies, a run compares the archive's last records with the topic's.
//
// That comparison covers up to 1,000 offsets. If retention has taken those offsets, only the topic's id
// is compared. Expiry leaves no hole, because a mark is older than the files behind it. Deleting the
// oldest files together with their marks looks like expiry, so a run cannot report that loss.
//
// The members of a group share out the partitions, and commit no offsets. If a member dies, the others
// take over its partitions after 15 seconds.
package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dustin/go-humanize"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
)

// A Request is the arguments and flags of evctl archive.
type Request struct {
	Topic       string // kafka://…
	Destination string // a folder or s3://…
	Group       string
	FileSize    string  // such as 128MiB
	Parallel    int     // partitions that are copied at once
	Verify      bool    // read every file, not only each partition's last
	From, To    string  // limit Verify to a time range
	AcceptLoss  *string // the reason for accepting the offsets that are lost
	Environ     func(name string) string
}

// A run is one execution of a Request.
type run struct {
	Request
	period   kafka.Period
	client   *kafka.Client
	writer   *partitions.Writer
	progress *Progress

	mu       sync.Mutex
	result   Result
	newer    error           // of a file in a later format
	failures map[int32]error // a partition that has failed is left alone
}

// Run copies up to the topic's present end. The result is nil if the run did not
// start; otherwise it holds what was stored and found, also beside an error.
func (q Request) Run(ctx context.Context, cfg *config.Config, progress *Progress) (*Result, error) {
	topic, fileBytes, err := q.parse()
	if err != nil {
		return nil, err
	}
	period, err := q.parsePeriod(time.Now())
	if err != nil {
		return nil, err
	}
	b, err := bucket.Open(ctx, q.Destination)
	if err != nil {
		return nil, usage.Wrap(err, "")
	}
	client, err := topic.Dial(cfg)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	r := &run{Request: q, period: period, client: client, progress: progress, failures: map[int32]error{},
		writer: &partitions.Writer{Bucket: b, Topic: topic.Name, FileBytes: fileBytes}}
	id, all, err := r.survey(ctx)
	if errors.Is(err, kafka.ErrUnknownTopic) {
		err = usage.Wrap(err, "brokers also report this when the user has no access to the topic")
	}
	if err != nil {
		return nil, err
	}
	r.writer.TopicID = id
	r.result = Result{Version: 1, Topic: topic.Name, TopicID: id, Archive: b.Address(topic.Name), Partitions: []Extent{}, Findings: []Finding{}}
	err = r.steps(ctx, all)
	r.result.Checked = int(progress.read.Load())
	r.result.ranged = period != kafka.Period{}
	r.result.sort()
	return &r.result, err
}

func (q Request) parse() (topic topics.Topic, fileBytes int64, err error) {
	topic, isTopic, err := topics.Parse(q.Topic)
	topic.Environ = q.Environ
	size, sizeErr := humanize.ParseBytes(q.FileSize)
	switch {
	case err != nil:
	case !isTopic:
		err = usage.Errorf("want kafka://HOST:PORT,HOST:PORT/TOPIC, then the folder or s3://BUCKET/PREFIX", "%s is not a topic address", q.Topic)
	case q.Destination == "":
		err = usage.Errorf("want a folder or s3://BUCKET/PREFIX", "the destination is empty")
	case sizeErr != nil || size < 1<<10 || size > 4<<30: // one upload takes 5 GB
		err = usage.Errorf("want a size from 1KiB to 4GiB, such as 128MiB", "invalid value %q for --file-size", q.FileSize)
	case q.Parallel < 1:
		err = usage.Errorf("want 1 or more", "invalid value %d for --parallel", q.Parallel)
	case q.AcceptLoss != nil && strings.TrimSpace(*q.AcceptLoss) == "":
		err = usage.Errorf("say why the offsets are lost; the archive keeps the text", "--accept-loss needs a reason")
	}
	return topic, int64(size), err
}

func (q Request) parsePeriod(now time.Time) (kafka.Period, error) {
	from, fromErr := topics.ParseTime(q.From, now)
	to, toErr := topics.ParseTime(q.To, now)
	err := cmp.Or(fromErr, toErr)
	switch {
	case err != nil:
	case !q.Verify && (q.From != "" || q.To != ""):
		err = usage.Errorf("add --verify; a run always copies all that the archive lacks", "--from and --to limit only --verify")
	case !to.IsZero() && !from.Before(to):
		err = usage.Errorf("give a --from before --to", "the time range is empty")
	}
	return kafka.Period{From: from, To: to}, err
}

func (r *run) steps(ctx context.Context, all []partition) error {
	damaged := r.inspect(ctx, all)
	if err := cmp.Or(ctx.Err(), r.newer); err != nil || len(r.result.Findings) > 0 { // nothing may be added to such an archive
		return cmp.Or(err, r.failed())
	}
	if err := r.begin(all); err != nil {
		return err
	}
	for _, d := range damaged {
		r.repair(ctx, d)
	}
	for _, p := range all {
		r.progress.total.Add(p.lacking())
	}
	var err error
	if r.Group == "" {
		r.each(ctx, all, r.copyPartition)
	} else {
		err = r.client.Divide(ctx, r.Group, r.writer.Topic, func(ctx context.Context, mine []int32) {
			r.each(ctx, slices.DeleteFunc(slices.Clone(all), func(p partition) bool { return !slices.Contains(mine, p.Partition) }), r.copyPartition)
			r.await(ctx, all)
		})
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return errors.Join(err, r.failed(), r.conclude(ctx, all))
}

// A partition is what the topic holds of it, and what the archive does.
type partition struct {
	kafka.Held
	stored *partitions.Partition // without files if the archive has nothing of it
}

// survey lists the archive and then asks the topic, so that no other writer can make the archive
// look ahead of the topic. It covers one partition, or all that either side has.
func (r *run) survey(ctx context.Context, only ...int32) (id string, all []partition, err error) {
	stored, err := r.writer.List(only...)
	if err != nil {
		return "", nil, err
	}
	id, held, err := r.client.Held(ctx, r.writer.Topic, only...)
	if err != nil {
		return "", nil, err
	}
	if known := r.writer.TopicID; known != "" && id != known {
		return "", nil, fmt.Errorf("topic %s was recreated during the run", r.writer.Topic)
	}
	for _, h := range held {
		if stored[h.Partition] == nil {
			stored[h.Partition] = &partitions.Partition{}
		}
		all = append(all, partition{h, stored[h.Partition]})
		delete(stored, h.Partition)
	}
	for number, s := range stored {
		all = append(all, partition{kafka.Held{Range: kafka.Range{Partition: number}}, s})
	}
	return id, all, nil
}

// next returns the offset at which the archive ends.
func (p partition) next() int64 {
	if _, next := p.stored.Span(); next != partitions.Unknown {
		return next
	}
	return p.From
}

// gaps returns the offsets that the archive lacks, in two lists: those that the topic holds, and those that are lost.
func (p partition) gaps() (held []kafka.Range, lost []partitions.Hole) {
	first, _ := p.stored.Span()
	for _, h := range slices.Concat([]partitions.Hole{{From: p.From, To: first}}, p.stored.Holes(), []partitions.Hole{{From: p.next(), To: p.To}}) {
		if h.Accepted {
			continue
		}
		if to := min(h.To, p.From); h.From < to {
			lost = append(lost, partitions.Hole{From: h.From, To: to})
		}
		if from, to := max(h.From, p.From), min(h.To, p.To); from < to {
			held = append(held, kafka.Range{Partition: p.Partition, From: from, To: to})
		}
	}
	return held, lost
}

// lacking counts the offsets that can be copied.
func (p partition) lacking() (offsets int64) {
	held, _ := p.gaps()
	for _, g := range held {
		offsets += g.To - g.From
	}
	return offsets
}

// begin marks where each new partition begins, before any record is stored. Partition 0 comes last. So in an
// archive that has its mark, or any file, a new partition was added since the last run, and begins at offset 0.
func (r *run) begin(all []partition) error {
	isNew := func(p partition) bool { first, _ := p.stored.Span(); return first == partitions.Unknown }
	added := slices.ContainsFunc(all, func(p partition) bool { return len(p.stored.Files) > 0 || p.Partition == 0 && !isNew(p) })
	var group errgroup.Group
	group.SetLimit(r.Parallel)
	for _, p := range slices.Backward(all) {
		if p.Partition == 0 && group.Wait() != nil {
			break
		}
		if isNew(p) {
			if added {
				p.From = 0
			}
			group.Go(func() error { return cmp.Or(r.writer.Reach(p.Partition, p.From), r.writer.Begin(p.Partition, p.From)) })
		}
	}
	return group.Wait()
}

// conclude reports what the archive holds now, and what is lost, against the topic's ends at the start of the run.
func (r *run) conclude(ctx context.Context, before []partition) error {
	_, all, err := r.survey(ctx)
	if err != nil {
		return err
	}
	complete := true
	for _, p := range all[:min(len(all), len(before))] { // a partition that was added meanwhile is the next run's
		p.Held = kafka.Held{Range: kafka.Range{Partition: p.Partition, From: p.From, To: before[p.Partition].To}, End: before[p.Partition].End}
		_, lost := p.gaps()
		for _, h := range lost {
			if r.AcceptLoss == nil {
				r.found(lostOffsets(p.Partition, h))
				continue
			}
			if err := r.writer.AcceptLoss(p.Partition, h, *r.AcceptLoss); err != nil {
				return err
			}
			r.result.Accepted = append(r.result.Accepted, Offsets{p.Partition, h.From, h.To})
		}
		first, _ := p.stored.Span()
		r.result.Partitions = append(r.result.Partitions, Extent{Offsets{p.Partition, first, p.next()}, p.lacking(), p.End - p.To})
		complete = complete && p.lacking() == 0
	}
	if r.result.Complete = complete; !complete && len(r.failures) == 0 {
		return errors.New("the archive still lacks offsets that the topic holds: run the command again")
	}
	return nil
}

func (r *run) found(f Finding) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.result.Findings = append(r.result.Findings, f)
}

// Progress is how far a run is. It may be read while the run goes on.
type Progress struct {
	total, copied, records, bytes atomic.Int64 // the first two in offsets
	read, files                   atomic.Int64 // checked, and to be checked
	waiting                       atomic.Bool
}
