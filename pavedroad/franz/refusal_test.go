package franz

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestAFetchErrorIsLoggedOnceInAWhile(t *testing.T) {
	failures, start := fetchLog{}, time.Now()
	for i, c := range []struct {
		after  time.Duration
		topic  string
		err    error
		logged bool
	}{
		{0, "orders", kerr.TopicAuthorizationFailed, true},
		{time.Second, "orders", kerr.TopicAuthorizationFailed, false},
		{time.Second, "orders", kerr.CorruptMessage, true},
		{time.Second, "entries", kerr.TopicAuthorizationFailed, true},
		{fetchLogInterval, "orders", kerr.TopicAuthorizationFailed, true},
	} {
		var line strings.Builder
		fetched := kgo.FetchTopicPartition{Topic: c.topic, FetchPartition: kgo.FetchPartition{Partition: int32(i), Err: c.err}}
		failures.report(slog.New(slog.NewTextHandler(&line, nil)), fetched, start.Add(c.after))
		if logged := line.Len() > 0; logged != c.logged {
			t.Errorf("failure %d: logged = %v", i, logged)
		}
	}
}

func TestABackOffAndAFullQueueShareThePause(t *testing.T) {
	client, err := kgo.NewClient(kgo.DisableClientMetrics()) // it has no topics, and so never connects
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	p := &partition{topicPartition: topicPartition{"orders", 0}, client: client}
	wantPaused := func(want bool, when string) {
		t.Helper()
		if paused := len(client.PauseFetchPartitions(nil)) > 0; paused != want {
			t.Errorf("%s: paused = %v", when, paused)
		}
	}
	p.add([]*kgo.Record{{Value: make([]byte, queueBytes)}})
	p.refused = true
	p.endBackOff()
	wantPaused(true, "a full queue after a back-off")
	p.refused = true
	p.remove(1)
	wantPaused(true, "an empty queue during a back-off")
	p.drop()
	wantPaused(false, "after the assignment")
}
