package replay

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/evctl/evctl/internal/kafka"
)

// The headers that a replay adds.
const (
	offsetHeader     = "evctl-source-offset"
	timeHeader       = "evctl-source-timestamp" // in milliseconds since 1970
	checkpointHeader = "evctl-replay"           // on the last record of each transaction
)

const newTarget = "choose a new target_topic"

// readTarget returns the checkpoints by partition, none if the target does not exist. It
// refuses a target that this replay cannot go on with.
func (j *Job) readTarget(ctx context.Context) ([]checkpoint, error) {
	saved, err := j.checkpoints(ctx)
	if errors.Is(err, kafka.ErrUnknownTopic) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if err := j.ownsAll(saved); err != nil {
		return nil, err
	}
	if len(saved) < j.width {
		return nil, refuse("add partitions to the target, or "+newTarget, "%s has %d partitions, but %s has %d", j.target, len(saved), j.source.Topic, j.width)
	}
	config, err := j.client.Config(ctx, j.target)
	if j.maxBytes = config.MaxBytes; config.Compacted {
		return nil, refuse("set cleanup.policy=delete, or "+newTarget, "%s is compacted, so it would drop events", j.target)
	}
	return saved, err
}

func (j *Job) checkpoints(ctx context.Context) ([]checkpoint, error) {
	_, ranges, err := j.client.Held(ctx, j.target)
	saved := make([]checkpoint, len(ranges))
	return saved, cmp.Or(err, eachPartition(ranges, func(i int, r kafka.Held) (err error) {
		saved[i], err = j.checkpoint(ctx, r.Range)
		return err
	}))
}

// checkpoint reads the last committed record of a partition of the target.
func (j *Job) checkpoint(ctx context.Context, r kafka.Range) (c checkpoint, err error) {
	last, err := j.client.Last(ctx, j.target, r)
	readable := false
	if last != nil {
		readable, c.origin = json.Unmarshal(last.Header(checkpointHeader), &c) == nil, originOf(*last)
	}
	switch {
	case err != nil || last == nil && r.From == 0:
	case last == nil:
		err = refuse(newTarget, "%s/%d held records that have been deleted, so the place to resume is unknown", j.target, r.Partition)
	case c.Version > checkpointVersion:
		err = refuse("upgrade evctl", "%s/%d has a checkpoint of version %d, and this evctl reads version %d", j.target, r.Partition, c.Version, checkpointVersion)
	case !readable || c.Version < 1 || c.Source == nil || c.Next < 0:
		err = refuse(newTarget, "%s/%d holds other records: evctl replay did not write offset %d", j.target, r.Partition, last.Offset)
	case r.From > 0:
		j.warn("%s/%d has lost its records before offset %d, so a consumer that has not read them needs a new replay", j.target, r.Partition, r.From)
	}
	return c, err
}

func (j *Job) ownsAll(saved []checkpoint) error {
	return eachPartition(saved, func(p int, c checkpoint) error { return j.owns(int32(p), c) })
}

// owns refuses the checkpoint of another request.
func (j *Job) owns(partition int32, c checkpoint) error {
	switch {
	case c.Source == nil:
	case c.Source.String() != j.source.String():
		return refuse(newTarget, "%s/%d holds another replay: %s", j.target, partition, c.Source)
	case differ(c.TopicID, j.topicID):
		return refuse(newTarget, "%s/%d holds a replay of another topic named %s: its id was %s, and is now %s", j.target, partition, j.source.Topic, c.TopicID, j.topicID)
	case c.List != j.quarantine.digest:
		j.warn("the quarantine list has changed since an earlier run; the records that %s already holds are not checked again", j.target)
	}
	return nil
}

// CheckRights asks the brokers, without a write, whether they would refuse a run.
func (j *Job) CheckRights(ctx context.Context) error {
	if j.maxBytes == 0 {
		if err := j.client.CheckCreate(ctx, j.target, j.width, j.newMaxBytes(ctx)); err != nil {
			return err
		}
		j.warn("the right to write to %s is not checked, because the topic does not exist yet", j.target)
	} else if err := j.client.CheckWrite(ctx, j.target); err != nil {
		return err
	}
	return eachPartition(j.parts, func(_ int, p *part) error { return j.client.CheckTransactionalID(ctx, j.transactionalID(p)) })
}

func (j *Job) transactionalID(p *part) string {
	return fmt.Sprintf("evctl-replay.%s.%d", j.target, p.number)
}

// newMaxBytes makes room for the source's largest record with the added headers.
func (j *Job) newMaxBytes(ctx context.Context) int {
	const headroom = 64 << 10
	source, _ := j.client.Config(ctx, j.source.Topic) // the default serves if the source is gone
	return max(source.MaxBytes, kafka.DefaultMaxBytes) + headroom
}

func (j *Job) createTarget(ctx context.Context) error {
	if err := j.client.Create(ctx, j.target, j.width, j.newMaxBytes(ctx)); err != nil {
		return err
	}
	for tries := 0; ; tries++ { // brokers learn of a new topic one after another
		_, err := j.readTarget(ctx)
		if _, refused := errors.AsType[*Refusal](err); refused || err == nil && j.maxBytes > 0 {
			return err
		} else if tries == 50 || ctx.Err() != nil {
			return cmp.Or(err, fmt.Errorf("%s was created, but the brokers do not show it yet: run again, and check the user's permissions if that fails too", j.target))
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// settled returns the checkpoint and the end of a partition, once this run is its only writer. An earlier
// run may have advanced both since the plan.
func (j *Job) settled(ctx context.Context, p *part) (c checkpoint, end int64, err error) {
	_, held, err := j.client.Held(ctx, j.target, p.number)
	if err != nil {
		return c, 0, err
	} else if held[0].To < held[0].End { // later checkpoints would be hidden
		return c, 0, refuse("run again when that transaction has ended", "%s/%d has an open transaction of another run or producer", j.target, p.number)
	}
	if c, err = j.checkpoint(ctx, held[0].Range); err == nil && c.Next < p.saved.Next {
		err = refuse("run again", "%s/%d has lost records since the run began", j.target, p.number)
	}
	return c, held[0].End, cmp.Or(err, j.owns(p.number, c))
}
