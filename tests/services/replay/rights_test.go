package replay

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestDryRunChecksTheRights(t *testing.T) {
	t.Parallel()
	allow := func(resource kmsg.ACLResourceType, operation kmsg.ACLOperation) kfake.ACL {
		return kfake.ACL{Resource: resource, Name: "*", Pattern: kmsg.ACLResourcePatternTypeLiteral, Operation: operation, Allow: true}
	}
	const topics = kmsg.ACLResourceTypeTopic
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders", "replay.existing"), kfake.EnableSASL(), kfake.EnableACLs(),
		kfake.User("PLAIN", "reader", "secret", allow(topics, kmsg.ACLOperationRead), allow(topics, kmsg.ACLOperationDescribeConfigs)),
		kfake.User("PLAIN", "writer", "secret", allow(topics, kmsg.ACLOperationAll)),
		kfake.User("PLAIN", "replayer", "secret", allow(topics, kmsg.ACLOperationAll), allow(kmsg.ACLResourceTypeTransactionalId, kmsg.ACLOperationWrite)))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	for _, c := range []struct {
		user, target string
		code         int
		want         string
	}{
		{"reader", "replay.new", 3, "create replay.new"},
		{"reader", "replay.existing", 3, "grant Write on the topic"},
		{"writer", "replay.existing", 3, "transactional id"},
		{"replayer", "replay.existing", 0, "events to replay"},
	} {
		s := &site{T: t, brokers: cluster.ListenAddrs()[0], dir: t.TempDir(), source: "orders", target: c.target,
			env: []string{"EVCTL_KAFKA_SASL=plain", "EVCTL_KAFKA_USER=" + c.user, "EVCTL_KAFKA_PASSWORD=secret"}}
		s.request("", 1000)
		s.replay(c.code, c.want, "--dry-run")
	}
}
