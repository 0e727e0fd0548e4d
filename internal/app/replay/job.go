package replay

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

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/kafka"
)

// atOnce bounds the partitions that are open, and so memory and connections.
const atOnce = 16

// A Job is a planned replay.
type Job struct {
	source     Source
	target     string
	topicID    string // of the source; may be empty
	archived   bool   // there is an archive
	ordered    bool   // see Cluster.AssumeOrdered
	complete   bool   // see Cluster.AssumeComplete
	skipHoles  bool
	compacted  bool    // the source is; see findCompaction
	width      int     // partitions of the source
	all        []*part // of the source
	firsts     []int64 // see starts
	parts      []*part // that this job copies
	rate       float64 // this job's share of the request's
	maxBytes   int     // of a batch in the target; 0 while the target does not exist
	client     *kafka.Client
	replan     func(ctx context.Context, partitions string) (*Job, error)
	quarantine *screen
	homes      *keySample // see noteKey
	moved      sync.Once

	headers         partitions.HeaderSettings
	acceptedHeaders []string // see Cluster.AcceptedHeaders

	mu       sync.Mutex
	warnings []string
	next     *Job      // takes over the partitions that were overtaken
	written  int64     // by this run
	due      time.Time // of the next event; see reserve
}

// A keySample has the partitions of some keys.
type keySample [1 << 15]atomic.Uint64

// Close ends the job's connections.
func (j *Job) Close() { j.client.Close() }

func (j *Job) warn(format string, args ...any) {
	j.mu.Lock()
	defer j.mu.Unlock()
	text := fmt.Sprintf(format, args...)
	if i, known := slices.BinarySearch(j.warnings, text); !known {
		j.warnings = slices.Insert(j.warnings, i, text)
	}
}

// Run copies what is left. A partition stops at its first failure, and the others go on.
// Once a newer run has taken a partition, no further one is opened, which would take it from that run.
func (j *Job) Run(ctx context.Context) error {
	if j.maxBytes == 0 {
		if err := j.createTarget(ctx); err != nil {
			return err
		}
	}
	var fenced atomic.Bool
	err := eachPartition(j.parts, func(_ int, p *part) error {
		if fenced.Load() {
			return nil
		}
		err := j.copy(ctx, p)
		if errors.Is(err, kafka.ErrFenced) {
			fenced.Store(true)
		}
		return err
	})
	if ctx.Err() == nil && !fenced.Load() {
		err = errors.Join(err, j.runOvertaken(ctx))
	}
	return cmp.Or(context.Cause(ctx), err)
}

// runOvertaken gives a new job the partitions that another run has advanced since the plan.
// That run may have seen another source, so this job's plan cannot judge its checkpoints.
func (j *Job) runOvertaken(ctx context.Context) error {
	numbers := j.numbers(func(p *part) bool { return p.overtaken })
	if numbers == "" {
		return nil
	}
	next, err := j.replan(ctx, numbers)
	if err != nil {
		return err
	}
	defer next.Close()
	j.mu.Lock()
	j.next, next.rate, next.homes = next, j.rate, j.homes
	j.mu.Unlock()
	return next.Run(ctx)
}

// numbers lists some of the job's partitions, in the form of --partitions.
func (j *Job) numbers(chosen func(*part) bool) string {
	var numbers []string
	for _, p := range j.parts {
		if chosen(p) {
			numbers = append(numbers, fmt.Sprint(p.number))
		}
	}
	return strings.Join(numbers, ",")
}

// eachPartition works on atOnce partitions at a time, goes on after a failure, and joins the errors in order.
func eachPartition[P any](all []P, work func(i int, p P) error) error {
	errs := make([]error, len(all))
	var group errgroup.Group
	group.SetLimit(atOnce)
	for i, p := range all {
		group.Go(func() error { errs[i] = work(i, p); return nil })
	}
	group.Wait()
	return errors.Join(errs...)
}

// reserve takes one token of the job's bucket, and returns how long to wait for it.
// The bucket starts empty, and holds at most a burst.
func (j *Job) reserve(now time.Time) time.Duration {
	const burst = 50 * time.Millisecond
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.due.IsZero() {
		j.due = now
	} else if oldest := now.Add(-burst); j.due.Before(oldest) {
		j.due = oldest
	}
	wait := j.due.Sub(now)
	j.due = j.due.Add(time.Duration(float64(time.Second) / j.rate))
	return wait
}

// noteKey warns if a key lies in two partitions. It remembers the first key of each slot of
// homes: 48 bits of hash, and the partition.
func (j *Job) noteKey(key []byte, partition int32) {
	if len(key) == 0 {
		return
	}
	hash := uint64(14695981039346656037) // FNV-1a
	for _, b := range key {
		hash = (hash ^ uint64(b)) * 1099511628211
	}
	slot, entry := &j.homes[hash>>32%uint64(len(j.homes))], hash<<16|uint64(uint16(partition))
	if known := slot.Load(); known == 0 {
		slot.CompareAndSwap(0, entry)
	} else if known != entry && known>>16 == entry>>16 {
		j.moved.Do(func() {
			j.warn("a key lies in two partitions, as after partitions were added: the consumer must sort such an aggregate's events by version, as the inbox does")
		})
	}
}
