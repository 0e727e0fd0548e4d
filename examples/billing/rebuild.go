package main

import (
	"cmp"
	"context"
	"os"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/pavedroad/franz"
)

const deliveryTimeout = 20 * time.Second

func brokers() []string {
	return strings.Split(cmp.Or(os.Getenv("KAFKA_BROKERS"), "127.0.0.1:9092"), ",")
}

// rebuild consumes a replay topic until ctx ends. It leaves the offsets of the live group alone, and
// does not run the inbox's pruning, which would delete the event ids of an old snapshot.
func (s *service) rebuild(ctx context.Context, replayTopic string) error {
	options := franz.ConsumeOptions{Brokers: brokers(), Group: replayTopic, Topics: []string{replayTopic}, Timeout: deliveryTimeout}
	tasks, ctx := errgroup.WithContext(ctx)
	tasks.Go(func() error { return franz.ConsumeBatch(ctx, options, s.consumer.HandleBatch) })
	tasks.Go(func() error { return s.listen(ctx, "127.0.0.1:8093", prometheus.NewRegistry()) }) // for its dead letters
	return tasks.Wait()
}
