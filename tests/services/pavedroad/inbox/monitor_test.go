package inbox_test

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"math"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/evctl/evctl/pavedroad/franz"
)

// diagnoses receives the log lines that have a remedy.
type diagnoses chan string

func (d diagnoses) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "fix=") && len(d) < cap(d) {
		d <- string(line)
	}
	return len(line), nil
}

func startConsumer(t *testing.T, options franz.ConsumeOptions, handle func(context.Context, []byte) error) {
	done := make(chan error)
	go func() { done <- franz.Consume(t.Context(), options, handle) }()
	t.Cleanup(func() { must(t, <-done) })
}

func TestAConsumerSaysWhyItCannotRead(t *testing.T) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, topic), kfake.EnableSASL(), kfake.EnableACLs(),
		kfake.Superuser("PLAIN", "billing", "new"), kfake.User("PLAIN", "guest", "new"))
	must(t, err)
	t.Cleanup(cluster.Close)
	login := func(user, password string) kgo.Opt {
		return kgo.SASL(plain.Auth{User: user, Pass: password}.AsMechanism())
	}
	var cases sync.WaitGroup
	for want, client := range map[string][]kgo.Opt{
		"password":         {login("billing", "old")},
		"SASL":             {},
		"TLS":              {kgo.DialTLSConfig(&tls.Config{}), kgo.DialTimeout(time.Second)},
		"grant the user":   {login("guest", "new")},
		"create the topic": {login("billing", "new"), kgo.ConsumeTopics(topic, "misspelt")},
	} {
		logged, metrics := make(diagnoses, 1), new(franz.Metrics)
		startConsumer(t, franz.ConsumeOptions{Brokers: cluster.ListenAddrs(), Group: want, Topics: []string{topic}, Metrics: metrics,
			Client: append(client, kgo.RequestRetries(0)), Logger: slog.New(slog.NewTextHandler(logged, nil))}, nil)
		cases.Go(func() {
			line := <-logged
			if _, fix, _ := strings.Cut(line, "fix="); !strings.Contains(fix, want) {
				t.Errorf("want %q in the remedy of %s", want, line)
			}
			if lag := metrics.Collect(t.Context())[0].Series[0].Value; !math.IsInf(lag, 1) {
				t.Errorf("%s: the lag is %v", want, lag)
			}
		})
	}
	cases.Wait()
}

func TestAConsumerSaysThatTheBrokersAreMute(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		logged := make(diagnoses, 1)
		startConsumer(t, franz.ConsumeOptions{Brokers: []string{"127.0.0.1:9092"}, Group: "billing", Topics: []string{topic},
			Client: []kgo.Opt{muteDialer(t)}, Logger: slog.New(slog.NewTextHandler(logged, nil))}, nil)
		select {
		case line := <-logged:
			if !strings.Contains(line, "did not answer") {
				t.Errorf("got %s", line)
			}
		case <-time.After(40 * time.Second):
			t.Error("nothing is logged")
		}
	})
}

func muteDialer(t *testing.T) kgo.Opt {
	return kgo.Dialer(func(context.Context, string, string) (net.Conn, error) {
		<-t.Context().Done()
		return nil, net.ErrClosed
	})
}

func TestAHangingDeliveryIsMeasuredAndEnds(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	for _, value := range []string{"before", "hangs", "after"} {
		b.produce(0, []byte(value))
	}
	metrics, ended := new(franz.Metrics), make(chan error, 1)
	options := franz.ConsumeOptions{Brokers: b.seeds, Group: "billing", Topics: []string{topic}, Timeout: 10 * time.Millisecond, Metrics: metrics}
	startConsumer(t, options, func(ctx context.Context, value []byte) error {
		if string(value) == "hangs" {
			<-ctx.Done()
			ended <- ctx.Err()
			<-t.Context().Done()
		}
		return nil
	})
	if err := <-ended; !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the context ended with %v", err)
	}
	b.awaitOffsets("billing", [partitions]int64{1})
	got := metrics.Collect(t.Context())
	if lag, age := got[0].Series[0].Value, got[1].Series[0].Value; lag != 2 || age == 0 {
		t.Errorf("the lag is %v, and the delivery's age %v", lag, age)
	}
}

func TestAMuteBrokerDoesNotHoldUpTheMetrics(t *testing.T) {
	t.Parallel()
	b, metrics := newBroker(t), new(franz.Metrics)
	b.produce(0, []byte("first"))
	options := franz.ConsumeOptions{Brokers: b.seeds, Group: "healthy", Topics: []string{topic}, Metrics: metrics}
	startConsumer(t, options, func(context.Context, []byte) error { return nil })
	options.Group = "mute"
	options.Client = []kgo.Opt{muteDialer(t)}
	startConsumer(t, options, nil)
	b.awaitOffsets("healthy", [partitions]int64{1})
	lag := map[string]float64{}
	for _, series := range metrics.Collect(t.Context())[0].Series {
		lag[series.Labels[0]] = series.Value
	}
	if len(lag) != 2 || lag["healthy"] != 0 || !math.IsInf(lag["mute"], 1) {
		t.Errorf("the lag is %v", lag)
	}
}
