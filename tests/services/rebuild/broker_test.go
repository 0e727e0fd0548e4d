//go:build broker

package rebuild

import (
	"os"
	"testing"
)

const entries = 90_000

func startBroker(t *testing.T) string {
	if os.Getenv("EVCTL_BROKER") == "" {
		t.Fatal("run make test-rebuild")
	}
	return os.Getenv("EVCTL_BROKER")
}
