//go:build !broker

package rebuild

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
)

const entries = 900

func startBroker(t *testing.T) string {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	check(t, err)
	t.Cleanup(cluster.Close)
	return cluster.ListenAddrs()[0]
}
