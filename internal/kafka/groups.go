package kafka

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"
)

// parallelGroups is how many groups are read at a time.
const parallelGroups = 16

// Groups returns the sorted topics of each consumer group that has any, and the groups that the
// user may not describe. It neither joins a group nor commits. Brokers omit a denied group
// from their list, so the known groups are also asked for by name.
func (c *Client) Groups(ctx context.Context, known []string) (topics map[string][]string, denied []string, _ error) {
	listed, err := kmsg.NewPtrListGroupsRequest().RequestWith(ctx, c.ask)
	if err == nil {
		err = kerr.ErrorForCode(listed.ErrorCode)
	}
	if err != nil {
		return nil, nil, c.explain(ctx, "list consumer groups", err)
	}
	types := map[string]string{}
	for _, name := range known {
		types[name] = ""
	}
	for _, g := range listed.Groups {
		types[g.Group] = g.GroupType
	}

	topics = map[string][]string{}
	var mutex sync.Mutex
	readers, stopped := errgroup.WithContext(ctx)
	readers.SetLimit(parallelGroups)
	for name, groupType := range types {
		readers.Go(func() error {
			read, err := c.groupTopics(stopped, name, groupType)
			mutex.Lock()
			defer mutex.Unlock()
			if errors.Is(err, kerr.GroupAuthorizationFailed) || errors.Is(err, kerr.TopicAuthorizationFailed) {
				denied = append(denied, name)
				return nil
			}
			if len(read) > 0 {
				topics[name] = read
			}
			return err
		})
	}
	if err := readers.Wait(); err != nil {
		return nil, nil, c.explain(ctx, "describe consumer groups", err)
	}
	slices.Sort(denied)
	return topics, denied, nil
}

// groupTopics returns the topics on which a group has committed offsets or live members.
func (c *Client) groupTopics(ctx context.Context, group, groupType string) ([]string, error) {
	subscriptions := c.classicSubscriptions
	if groupType == "consumer" { // the protocol of KIP-848
		subscriptions = c.subscriptions
	}
	live, liveErr := subscriptions(ctx, group)
	committed, committedErr := c.committedTopics(ctx, group)
	if err := cmp.Or(unlessGone(liveErr), unlessGone(committedErr)); err != nil {
		return nil, err
	}
	topics := slices.Concat(live, committed)
	topics = slices.DeleteFunc(topics, func(name string) bool { return name == "" }) // a topic id without a name
	slices.Sort(topics)
	return slices.Compact(topics), nil
}

func unlessGone(err error) error {
	if errors.Is(err, kerr.GroupIDNotFound) {
		return nil
	}
	return err
}

func (c *Client) committedTopics(ctx context.Context, group string) (topics []string, err error) {
	wanted := kmsg.NewOffsetFetchRequestGroup()
	wanted.Group = group
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Groups = append(request.Groups, wanted)
	response, err := request.RequestWith(ctx, c.ask)
	if err != nil {
		return nil, err
	}
	hasOffset := func(p kmsg.OffsetFetchResponseGroupTopicPartition) bool { return p.Offset >= 0 }
	for _, g := range response.Groups {
		err = cmp.Or(err, kerr.ErrorForCode(g.ErrorCode))
		for _, t := range g.Topics {
			if slices.ContainsFunc(t.Partitions, hasOffset) {
				topics = append(topics, t.Topic)
			}
		}
	}
	return topics, err
}

func (c *Client) classicSubscriptions(ctx context.Context, group string) (topics []string, err error) {
	request := kmsg.NewPtrDescribeGroupsRequest()
	request.Groups = []string{group}
	response, err := request.RequestWith(ctx, c.ask)
	if err != nil {
		return nil, err
	}
	for _, g := range response.Groups {
		err = cmp.Or(err, kerr.ErrorForCode(g.ErrorCode))
		for _, member := range g.Members {
			var metadata kmsg.ConsumerMemberMetadata // empty during a rebalance
			if g.ProtocolType == "consumer" && metadata.ReadFrom(member.ProtocolMetadata) == nil {
				topics = append(topics, metadata.Topics...)
			}
		}
	}
	return topics, err
}

func (c *Client) subscriptions(ctx context.Context, group string) (topics []string, err error) {
	request := kmsg.NewPtrConsumerGroupDescribeRequest()
	request.Groups = []string{group}
	response, err := request.RequestWith(ctx, c.ask)
	if err != nil {
		return nil, err
	}
	for _, g := range response.Groups {
		err = cmp.Or(err, kerr.ErrorForCode(g.ErrorCode))
		for _, member := range g.Members {
			topics = append(topics, member.SubscribedTopics...)
			for _, assigned := range member.Assignment.TopicPartitions { // of a subscription by pattern
				topics = append(topics, assigned.Topic)
			}
		}
	}
	return topics, err
}
