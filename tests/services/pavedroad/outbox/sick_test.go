package outbox

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/outbox"
)

func TestSickTopicIsReportedBeforeTheTimeout(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(1, topic, "sick"))
	must(t, err)
	defer cluster.Close()
	must(t, errors.Join(cluster.MoveTopicPartition(topic, 0, 0), cluster.MoveTopicPartition("sick", 0, 1)))
	cluster.ControlKey(kmsg.Produce.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		if cluster.KeepControl(); cluster.CurrentNode() == 0 {
			return nil, nil, false
		}
		sick, response := request.(*kmsg.ProduceRequest).Topics[0], request.ResponseKind().(*kmsg.ProduceResponse)
		response.Topics = []kmsg.ProduceResponseTopic{{Topic: sick.Topic, TopicID: sick.TopicID,
			Partitions: []kmsg.ProduceResponseTopicPartition{{ErrorCode: kerr.NotEnoughReplicas.Code}}}}
		return response, nil, true
	})
	p, err := franz.NewPublisher(kgo.SeedBrokers(cluster.ListenAddrs()...))
	must(t, err)
	defer p.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	results := p.Publish(ctx, []outbox.Message{{Topic: "sick", Key: "1"}, {Topic: topic, Key: "2"}})
	if !errors.Is(results[0], kerr.NotEnoughReplicas) || errors.Is(results[0], outbox.ErrRejected) || results[1] != nil {
		t.Errorf("got %v", results)
	}
}
