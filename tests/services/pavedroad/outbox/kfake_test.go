//go:build !broker

package outbox

// withTwoBrokers returns the system on a cluster with the nodes 1 and 2.
func (s system) withTwoBrokers() system {
	for _, node := range []int32{1, 2} {
		_, _, err := s.cluster.AddNode(node, 0)
		must(s, err)
	}
	return s
}

func (s system) moveLeader(topic string, node int32) error {
	return s.cluster.MoveTopicPartition(topic, 0, node)
}
