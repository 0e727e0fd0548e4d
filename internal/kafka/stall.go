package kafka

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The consumer reports records, but not offsets without one, and not why nothing
// arrives. When a poll is empty, a probe (a fetch of our own) finds out. Silence alone
// never ends a range.

// defaultTimeout is Kafka's default for request.timeout.ms. All waits derive from it.
const defaultTimeout = 30 * time.Second

func (c *Client) pollWait() time.Duration        { return min(time.Second, c.timeout/10) }
func (c *Client) transactionWait() time.Duration { return c.timeout / 3 }
func (c *Client) throttleWait() time.Duration    { return c.timeout * 20 }

// A throttle records when the brokers' latest quota delay ends.
type throttle struct{ until atomic.Pointer[time.Time] }

// OnBrokerThrottle implements kgo.HookBrokerThrottle.
func (t *throttle) OnBrokerThrottle(_ kgo.BrokerMetadata, delay time.Duration, _ bool) {
	if until := time.Now().Add(delay); until.After(t.end()) {
		t.until.Store(&until)
	}
}

func (t *throttle) end() time.Time {
	if until := t.until.Load(); until != nil {
		return *until
	}
	return time.Time{}
}

// stalled handles an empty poll: it advances readers over offsets without records,
// and returns an error once a reader has waited too long.
func (d *delivery) stalled() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, p := range slices.Sorted(maps.Keys(d.readers)) {
		if r := d.readers[p]; !r.ended {
			if err := d.diagnose(r); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *delivery) diagnose(r *Reader) error {
	next := r.next.Load()
	unread := func(cause, hint string) error {
		return &Error{Message: fmt.Sprintf("%s/%d was read up to offset %d, but its range ends at %d: %s", d.topic, r.Partition, next, r.To, cause), Hint: hint}
	}
	throttled := func() bool { return time.Since(d.throttle.end()) < d.pollWait() }
	var found probe
	var err error
	if !throttled() { // a probe counts against the quota too
		found, err = d.probe(r.Partition, next)
	}
	idle := time.Since(d.progress)
	switch {
	case err == nil && found.next > next:
		d.progress = time.Now()
		if r.next.Store(min(found.next, r.To)); found.next >= r.To {
			r.end()
		}
	case throttled():
		if idle > d.throttleWait() {
			return unread(fmt.Sprintf("the brokers have throttled this client for %s", d.throttleWait()), "raise the quota of the user, or of the client id evctl")
		}
	case err == nil && found.stable <= next && next < found.end:
		if idle > d.transactionWait() {
			return unread(fmt.Sprintf("a transaction is still open after %s", d.transactionWait().Round(time.Millisecond)),
				"run again when the transaction has ended; kafka-transactions.sh find-hanging lists hanging transactions")
		}
	case err == nil && found.empty && found.stable >= r.To && d.compacted():
		r.skipRest()
	case idle > d.timeout && time.Since(d.throttle.end()) > d.timeout:
		if err != nil {
			return d.explain(d.ctx, fmt.Sprintf("read %s/%d from offset %d", d.topic, r.Partition, next), err)
		}
		return unread(fmt.Sprintf("the broker sent no records for %s", d.timeout),
			"check the broker; if the topic is compacted, grant DescribeConfigs on it, so that evctl can tell")
	}
	return nil
}

// A probe is what a partition's leader says about an offset.
type probe struct {
	next        int64 // no record lies between the offset and next
	stable, end int64 // last stable offset and high watermark
	empty       bool  // the response has no batch, and is not throttled
}

func (d *delivery) probe(partition int32, offset int64) (probe, error) {
	ctx, cancel := context.WithTimeout(d.ctx, d.timeout)
	defer cancel()
	topic, err := d.metadata(ctx, d.topic)
	if err != nil {
		return probe{}, err
	}
	i := slices.IndexFunc(topic.Partitions, func(p kmsg.MetadataResponseTopicPartition) bool { return p.Partition == partition })
	if i < 0 || topic.Partitions[i].Leader < 0 {
		return probe{}, kerr.LeaderNotAvailable
	}
	wanted := kmsg.NewFetchRequestTopicPartition()
	wanted.Partition, wanted.FetchOffset, wanted.PartitionMaxBytes = partition, offset, partitionBytes
	request := kmsg.NewPtrFetchRequest()
	request.IsolationLevel = 1 // read committed
	request.Topics = []kmsg.FetchRequestTopic{{Topic: d.topic, TopicID: topic.TopicID, Partitions: []kmsg.FetchRequestTopicPartition{wanted}}}
	response, err := request.RequestWith(ctx, d.ask.Broker(int(topic.Partitions[i].Leader)))
	switch {
	case err != nil:
		return probe{}, err
	case len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1:
		return probe{}, cmp.Or(kerr.ErrorForCode(response.ErrorCode), errNoPartition)
	}
	raw := &response.Topics[0].Partitions[0]
	options := kgo.ProcessFetchPartitionOpts{Offset: offset, IsolationLevel: kgo.ReadCommitted(), Topic: d.topic, Partition: partition}
	fetched, next := kgo.ProcessFetchPartition(options, raw, kgo.DefaultDecompressor(), nil)
	if len(fetched.Records) > 0 { // the consumer delivers them
		next = fetched.Records[0].Offset
	}
	return probe{next, raw.LastStableOffset, raw.HighWatermark, len(raw.RecordBatches) == 0 && response.ThrottleMillis == 0}, fetched.Err
}

// compacted reports whether the brokers confirm that the topic is compacted. Only then
// can its last offsets have no batch at all.
func (d *delivery) compacted() bool {
	const policy = "cleanup.policy"
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: d.topic, ConfigNames: []string{policy}}}
	response, err := request.RequestWith(d.ctx, d.ask)
	if err != nil || len(response.Resources) != 1 {
		return false
	}
	return slices.ContainsFunc(response.Resources[0].Configs, func(c kmsg.DescribeConfigsResponseResourceConfig) bool {
		return c.Name == policy && c.Value != nil && strings.Contains(*c.Value, "compact")
	})
}
