//go:build broker && unix

package clients

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/tests/validation/clients/drivers"
)

const kills, recordsPerKill = 20, 50

// TestBrokerKills needs peers.sh and tests/validation/kafka/broker.sh: make test-packages.
func TestBrokerKills(t *testing.T) {
	bundle := writeBundle(t)
	for _, language := range drivers.Languages() {
		driver := language.FromRelease(t, os.Getenv("EVCTL_DIST"))
		if language.Name != "node" {
			t.Run(language.Name, func(t *testing.T) { checkKills(t, driver, bundle) })
			continue
		}
		for _, client := range []string{"kafkajs", "confluent"} {
			t.Run("node-"+client, func(t *testing.T) { checkKills(t, driver, bundle, client) })
		}
	}
}

func checkKills(t *testing.T, driver drivers.Driver, bundle string, client ...string) {
	broker, topic := os.Getenv("EVCTL_BROKER"), strings.ReplaceAll(t.Name(), "/", ".")
	kafka, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.AllowAutoTopicCreation(), kgo.DefaultProduceTopic(topic), kgo.ConsumeTopics(topic))
	must(t, err)
	defer kafka.Close()
	must(t, kafka.ProduceSync(t.Context(), kgo.StringRecord("first")).FirstErr())

	p := startProducer(t, driver.Command(append([]string{"send", bundle, broker}, client...)...), topic)
	p.await(p.send(3))
	for kill := range kills {
		child := p.child()
		if kill%2 == 0 { // the child dies with a request that it has not answered
			must(t, syscall.Kill(child, syscall.SIGSTOP))
		}
		pending := p.send(recordsPerKill)
		time.Sleep(time.Duration(kill) * time.Millisecond)
		must(t, syscall.Kill(child, syscall.SIGKILL))
		p.await(pending)
		p.await(p.send(3)) // the next child has started by now
	}
	last := p.child()
	must(t, p.in.Close())
	must(t, p.cmd.Wait())
	if syscall.Kill(last, 0) == nil {
		t.Errorf("the child %d outlives the producer", last)
	}

	must(t, kafka.ProduceSync(t.Context(), kgo.StringRecord("last")).FirstErr())
	if stored := consume(t, kafka); !slices.Equal(stored, p.sent) {
		t.Errorf("the topic's %d records differ from the %d that were reported as sent", len(stored), len(p.sent))
	}
	if p.unchecked > kills {
		t.Errorf("%d kills left %d records without a verdict", kills, p.unchecked)
	}
	t.Logf("%d kills, %d records: %d sent, %d refused, %d without a verdict", kills, p.count, len(p.sent), p.refused, p.unchecked)
}

// consume returns the values between the marks "first" and "last" of a topic with one partition.
func consume(t *testing.T, kafka *kgo.Client) []string {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var values []string
	for !slices.Contains(values, "last") {
		fetches := kafka.PollFetches(ctx)
		must(t, fetches.Err())
		fetches.EachRecord(func(r *kgo.Record) { values = append(values, string(r.Value)) })
	}
	return values[1 : len(values)-1]
}

// A producer is a driver that runs the command send.
type producer struct {
	t     *testing.T
	cmd   *exec.Cmd
	in    io.WriteCloser
	out   *bufio.Reader
	topic string

	sent                      []string
	count, refused, unchecked int
}

func startProducer(t *testing.T, cmd *exec.Cmd, topic string) *producer {
	cmd.Stderr = t.Output()
	in, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
	return &producer{t: t, cmd: cmd, in: in, out: bufio.NewReader(out), topic: topic}
}

// send writes distinct events, of which every third is broken.
func (p *producer) send(n int) (pending []example) {
	for range n {
		p.count++
		amount, want := p.count, "sent"
		if p.count%3 == 0 {
			amount, want = -amount, "invalid envelope/payload-valid /payload/amount_minor"
		}
		value := strings.Replace(event, `"amount_minor":7`, fmt.Sprint(`"amount_minor":`, amount), 1)
		e := example{fmt.Sprint("record ", p.count), on(p.topic, value).withKey([]byte("o_1")), want}
		_, err := io.WriteString(p.in, e.record.line())
		must(p.t, err)
		pending = append(pending, e)
	}
	return pending
}

func (p *producer) await(pending []example) {
	for _, e := range pending {
		line, err := p.out.ReadString('\n')
		must(p.t, err)
		switch line {
		case "unchecked\n":
			p.unchecked++
			continue
		case "sent\n":
			p.sent = append(p.sent, string(e.record.value))
		default:
			p.refused++
		}
		e.check(p.t, line)
	}
}

// child returns the process id of the driver's only child.
func (p *producer) child() int {
	out := output(p.t, exec.Command("pgrep", "-P", strconv.Itoa(p.cmd.Process.Pid)))
	id, err := strconv.Atoi(strings.TrimSpace(out))
	must(p.t, err)
	return id
}
