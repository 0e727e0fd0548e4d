//go:build debezium

// Package debezium_test runs the connector file of examples/ledger in Kafka Connect.
// It needs PostgreSQL, Java 17 and Maven. The jars stay in DEBEZIUM_JARS, if that names a folder.
package debezium_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/envelope"
)

const (
	ledger    = "../../../examples/ledger"
	topic     = "ledger.entries"
	transfers = 20
)

func TestLedgerConnector(t *testing.T) {
	s := newSystem(t)
	api, broker, evctl, dir := s.primary.api, s.broker, s.evctl, s.dir
	post(t, api+"/accounts", envelope.NewEventID(), `{"kind":"SYSTEM","currency":"USD"}`, 201)
	post(t, api+"/accounts", envelope.NewEventID(), `{"kind":"USER","currency":"USD"}`, 201)
	post(t, api+"/transfers", envelope.NewEventID(), `{"from_account_id":2,"to_account_id":1,"amount_minor":5,"currency":"USD"}`, 422)
	for range transfers {
		key := envelope.NewEventID()
		for range 2 {
			post(t, api+"/transfers", key, `{"from_account_id":1,"to_account_id":2,"amount_minor":5,"currency":"USD"}`, 201)
		}
	}

	for _, record := range consume(t, broker, 2*transfers) {
		var event envelope.Envelope
		check(t, json.Unmarshal(record.Value, &event))
		if string(record.Key) != event.AggregateID || event.Version() != 2 {
			t.Errorf("record with key %q: %s", record.Key, record.Value)
		}
	}
	t.Log(run(t, evctl, "validate", "-C", ledger, "--fail-on", "warning", "--summary", dir+"/summary.json", "kafka://"+broker+"/"+topic))
	text, err := os.ReadFile(dir + "/summary.json")
	check(t, err)
	var summary struct{ Types []struct{ Events int } }
	check(t, json.Unmarshal(text, &summary))
	if len(summary.Types) != 1 || summary.Types[0].Events != 2*transfers {
		t.Errorf("want %d events, got %s", 2*transfers, text)
	}
}

func post(t *testing.T, url, key, body string, want int) {
	t.Helper()
	if status, text := send(t, "POST", url, key, body); status != want {
		t.Fatalf("POST %s %s: %d %s, want %d", url, body, status, text, want)
	}
}

// send returns status 0 if there is no response.
func send(t *testing.T, method, url, key, body string) (status int, text string) {
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+url, strings.NewReader(body))
	if err != nil {
		return 0, err.Error()
	}
	request.Header = http.Header{"Authorization": {"Bearer secret"}, "Idempotency-Key": {key}, "Content-Type": {"application/json"}}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(answer)
}

// consume waits for the first n records of the topic.
func consume(t *testing.T, broker string, n int) (records []*kgo.Record) {
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics(topic), kgo.MetadataMinAge(time.Second))
	check(t, err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for len(records) < n {
		records = append(records, client.PollFetches(ctx).Records()...)
		if ctx.Err() != nil {
			t.Fatalf("got %d records, want %d", len(records), n)
		}
	}
	return records
}

func run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command(args[0], args[1:]...).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return string(out)
}

// start runs a program until the test ends, and shows the end of its log if the test fails.
func start(t *testing.T, args ...string) {
	var log strings.Builder
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Stdout, cmd.Stderr = &log, &log
	check(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Wait()
		if t.Failed() {
			fmt.Fprintf(t.Output(), "%v:\n%s\n", args, log.String()[max(0, log.Len()-6000):])
		}
	})
}

func await(t *testing.T, what string, ready func() bool) {
	t.Helper()
	for deadline := time.Now().Add(5 * time.Minute); !ready(); time.Sleep(250 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

func listens(address string) func() bool {
	return func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
