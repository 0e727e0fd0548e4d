package kafka

import (
	"context"
	"net"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Brokers returns the addresses that the cluster advertises, as host:port. Records go to those, not to the seeds.
func (c *Client) Brokers(ctx context.Context) ([]string, error) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{} // nil asks for all
	answer, err := request.RequestWith(ctx, c.ask)
	if err != nil {
		return nil, c.explain(ctx, "read the metadata of the cluster", err)
	}
	var addresses []string
	for _, b := range answer.Brokers {
		addresses = append(addresses, net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))))
	}
	return addresses, nil
}

// Write appends a record to a topic, and waits until the brokers have it. It creates no topic.
func (c *Client) Write(ctx context.Context, topic, key, value string) error {
	return c.ask.ProduceSync(ctx, &kgo.Record{Topic: topic, Key: []byte(key), Value: []byte(value)}).FirstErr()
}
