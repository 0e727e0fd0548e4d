package validate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/kafka"
)

// Producers set the times of records, so an old record can follow a newer one. A run with --to
// therefore reads each partition to its end. Records outside the time range are not counted, and
// leave no gap in the versions. Tombstones are counted and skipped, but an empty value is a
// finding. An unknown topic gives exit code 2, and brokers that are unreachable or reject the user
// give 3.
//
// With a consumer group:
//
//   - If a process is killed or cannot write its report, the next run checks its events again.
//   - A partition that moves to another process is checked again from the committed offset, and
//     only that process counts it. All processes exit when the group reaches the end of the range.
//   - With --to, the committed offset stays before the first later record, so that the next run
//     checks that record.
//   - If the range starts after the group's offset, a note counts the skipped offsets. An offset
//     beyond the end of its partition is an error.

// CommitTime limits the commit of a group's offsets after the report, also after an interrupt.
const CommitTime = 10 * time.Second

// Partitions checks the partitions of a topic concurrently, each as a separate
// stream. Options.Limit applies to each partition. A group's offsets are committed
// only if there is no error; [Request.Report] also commits a partial run.
func Partitions(ctx context.Context, cfg *config.Config, topic topics.Topic, o Options) (report.Report, error) {
	client, ranges, err := topic.Open(ctx, cfg)
	if err != nil {
		return report.Report{}, err
	}
	t := &topicRun{topic: topic}
	var member *kafka.Member
	out, err := execute(ctx, cfg, o, len(ranges), func(ctx context.Context, r *run) (err error) {
		t.partitionRun = r.partitionRun(len(ranges))
		t.siblings = t.join(len(ranges))
		if topic.Group == "" {
			err = client.Read(ctx, topic.Name, ranges, t.read)
		} else {
			member, err = client.Join(ctx, topic.Group, topic.Name, ranges, t.read)
		}
		t.finishGaps()
		t.collect()
		return err
	})
	finish := func(reported bool) error {
		defer client.Close()
		if member == nil {
			return nil
		}
		defer member.Leave()
		if !reported {
			return nil
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), CommitTime)
		defer cancel()
		if err := member.Commit(ctx); err != nil {
			return fmt.Errorf("group %s has not committed its offsets, so its next run repeats these findings: %v", topic.Group, err)
		}
		return nil
	}
	if o.finish != nil {
		*o.finish = finish
		return out, err
	}
	return out, cmp.Or(err, finish(err == nil))
}

// A topicRun is a run over the partitions of a topic.
type topicRun struct {
	*partitionRun
	topic    topics.Topic
	siblings *envelope.Partitions

	assigning   sync.Mutex
	assignments []assignment
}

// An assignment is one turn of this process at a partition.
type assignment struct {
	*kafka.Reader
	results *partition
}

// read commits nothing before the report, not even valid records: an ordering finding
// can be found again only with the records before it.
func (t *topicRun) read(ctx context.Context, r *kafka.Reader) error {
	p := &partition{topic: t.topic.Name, name: fmt.Sprintf("%s/%d", t.topic.Name, r.Partition), next: r.NextOfAnyTime, period: r.Period, siblings: t.siblings}
	t.assigning.Lock()
	t.assignments = append(t.assignments, assignment{r, p})
	t.assigning.Unlock()
	err := t.check(ctx, p)
	if p.complete {
		p.checked = r.Reached()
	}
	r.Hold(p.checked)
	return err
}

// collect combines the results in partition order.
func (t *topicRun) collect() {
	t.noteSkippedOrder()
	slices.SortStableFunc(t.assignments, func(a, b assignment) int { return cmp.Compare(a.Partition, b.Partition) })
	for _, a := range t.assignments {
		if a.Revoked() { // its next owner reports it
			continue
		}
		p := a.results
		t.merge(p)
		if n := a.Silent(); n > 0 {
			t.notes = append(t.notes, fmt.Sprintf("%s: the last %d offsets before %d have no records, because the topic is compacted", p.name, n, a.To))
		}
		if a.Skipped > 0 {
			t.notes = append(t.notes, fmt.Sprintf("%s: group %s skips %d offsets before %d, because of --from or retention", p.name, t.topic.Group, a.Skipped, a.From))
		}
		if max(p.checked, a.From) < a.To {
			t.notes = append(t.notes, fmt.Sprintf("%s was not read up to its end offset %d", p.name, a.To))
		}
	}
}
