//go:build broker

package outbox

import (
	"cmp"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// withTwoBrokers returns the system on a cluster with the nodes 1 and 2.
func (s system) withTwoBrokers() system {
	if s.brokers = []string{os.Getenv("EVCTL_BROKER")}; s.brokers[0] == "" {
		s.Fatal("run make test-relay")
	}
	return s
}

func (s system) moveLeader(topic string, node int32) error {
	client, move, metadata := s.client(), kmsg.NewPtrAlterPartitionAssignmentsRequest(), kmsg.NewPtrMetadataRequest()
	move.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{Topic: topic,
		Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Replicas: []int32{node}}}}}
	metadata.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
	moved, err := move.RequestWith(s.Context(), client)
	if err != nil {
		return err
	}
	for ; ; time.Sleep(10 * time.Millisecond) {
		seen, err := metadata.RequestWith(s.Context(), client)
		err = cmp.Or(err, kerr.ErrorForCode(moved.Topics[0].Partitions[0].ErrorCode))
		if err != nil || seen.Topics[0].Partitions[0].Leader == node {
			return err
		}
	}
}
