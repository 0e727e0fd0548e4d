package kafka

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// divideProtocol keeps the members of [Client.Divide] out of a group of consumers, whose partitions they would take.
const divideProtocol = "evctl-divide"

var errDivided = errors.New("the work is done")

// Divide joins a group that only shares out a topic's partitions: it reads no record and commits
// no offset. It calls work with each assignment, which may be empty, and cancels the call when
// the group changes. It returns once a call has returned that was not cancelled.
func (c *Client) Divide(ctx context.Context, group, topic string, work func(ctx context.Context, partitions []int32)) error {
	ctx, finish := context.WithCancelCause(ctx)
	defer finish(nil)
	var working sync.WaitGroup
	cancel := func() {} // the client calls its hooks one at a time
	stop := func(context.Context, *kgo.Client, map[string][]int32) {
		cancel()
		working.Wait()
	}
	start := func(_ context.Context, member *kgo.Client, assigned map[string][]int32) {
		stop(nil, nil, nil)
		member.PauseFetchTopics(topic)
		var turn context.Context
		turn, cancel = context.WithCancel(ctx)
		working.Go(func() {
			if work(turn, slices.Sorted(slices.Values(assigned[topic]))); turn.Err() == nil {
				finish(errDivided)
			}
		})
	}
	member, err := kgo.NewClient(append(slices.Clone(c.options),
		kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.GroupProtocol(divideProtocol), kgo.DisableAutoCommit(),
		kgo.Balancers(kgo.RoundRobinBalancer()), // eager: each assignment is complete
		kgo.HeartbeatInterval(c.pollWait()), kgo.SessionTimeout(15*time.Second),
		kgo.OnPartitionsAssigned(start), kgo.OnPartitionsRevoked(stop), kgo.OnPartitionsLost(stop))...)
	if err != nil {
		return err
	}
	defer working.Wait()
	defer member.Close()
	for failures := 0; ctx.Err() == nil; {
		for _, e := range member.PollFetches(ctx).Errors() {
			switch failures++; {
			case errors.Is(e.Err, kerr.InconsistentGroupProtocol):
				finish(&Error{"group " + group + " is in use by other consumers", "name a group that only this command uses", e.Err})
			case isRefused(e.Err) || failures >= 10:
				finish(c.explain(ctx, "join group "+group, e.Err))
			}
		}
	}
	if err := context.Cause(ctx); err != errDivided {
		return err
	}
	return nil
}
