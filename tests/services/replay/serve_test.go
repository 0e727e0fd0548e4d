package replay

import (
	"bufio"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// serve starts a server, and returns its URL and a function that kills it.
func (s *site) serve(args ...string) (url string, kill func()) {
	cmd := s.command(append([]string{"replay", "--serve", "--brokers", s.brokers, "--topic", s.source, "--listen", "127.0.0.1:0"}, args...)...)
	stderr, err := cmd.StderrPipe()
	s.must(err)
	s.must(cmd.Start())
	kill = func() { cmd.Process.Kill(); cmd.Wait() }
	s.Cleanup(kill)
	line, _ := bufio.NewReader(stderr).ReadString('\n')
	url, ok := strings.CutPrefix(strings.TrimSpace(line), "serving at ")
	if !ok {
		s.Fatalf("the server said %q", line)
	}
	go io.Copy(io.Discard, stderr)
	return url + "/v1/replays", kill
}

// call sends a POST if there is a body, and checks the status.
func (s *site) call(url, token, body string, status int) map[string]any {
	s.Helper()
	request, err := http.NewRequest(map[bool]string{true: "GET", false: "POST"}[body == ""], url, strings.NewReader(body))
	s.must(err)
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := http.DefaultClient.Do(request)
	s.must(err)
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	if response.StatusCode != status {
		s.Fatalf("%s %s: status %d, want %d: %s", url, body, response.StatusCode, status, text)
	}
	return s.decode(text)
}

func (s *site) hasStatus(url, want string) {
	s.Helper()
	if got := s.call(url+"/"+s.target, "", "", 200); got["status"] != want {
		s.Errorf("want %s: %v", want, got)
	}
}

func TestStatusSurvivesARestart(t *testing.T) {
	s := newSite(t, 1)
	s.fill(1000)
	url, kill := s.serve()
	s.call(url+"/replay.orders", "", "", 404)
	for range 2 {
		if got := s.call(url, "", s.request("", 4), 202); got["replay_id"] != s.target || got["status"] != "RUNNING" || got["estimated_events"] != 1000.0 {
			t.Fatalf("POST: %v", got)
		}
	}
	s.call(url, "", s.request(days(1, 2), 4), 422)
	s.await("a transaction is open", s.open)
	kill()

	url, kill = s.serve()
	if got := s.call(url+"/replay.orders", "", "", 200); got["status"] != "STOPPED" || got["replayed_events"] == 0.0 || got["estimated_events"] != 1000.0 {
		t.Fatalf("after a kill: %v", got)
	}
	s.call(url, "", s.request("", 1_000_000), 202)
	s.await("the replay has ended", func() bool { return s.call(url+"/replay.orders", "", "", 200)["status"] != "RUNNING" })
	kill()

	url, _ = s.serve()
	if got := s.call(url+"/replay.orders", "", "", 200); got["status"] != "COMPLETED" || got["replayed_events"] != 1000.0 {
		t.Fatalf("at the end: %v", got)
	}
	s.holds(s.read(s.source))
}

// The request is the first example of docs/operations/replay.md.
func TestRequestWithEveryField(t *testing.T) {
	const request = `{
  "source": { "topic": "ledger.entries", "region": "us-east-1", "from": "2026-08-01T00:00:00Z", "to": "2026-09-27T00:00:00Z" },
  "target_topic": "replay.billing-rebuild-20260927",
  "start_from_snapshot": "billing-projection@2026-08-01",
  "max_events_per_second": 200000,
  "honor_quarantine_list": true
}`
	s := siteAt(t, newSite(t, 1).brokers, "ledger.entries", 1)
	s.target = "replay.billing-rebuild-20260927"
	before, after := day(-1), day(90)
	s.produce(kgo.Record{Timestamp: before}, kgo.Record{Timestamp: day(2)}, kgo.Record{Timestamp: day(40)}, kgo.Record{Timestamp: after})
	url, _ := s.serve("--region", "us-east-1")
	s.call(url, "", request, 202)
	s.await("the replay has ended", func() bool { return s.call(url+"/"+s.target, "", "", 200)["status"] != "RUNNING" })
	if got := s.call(url+"/"+s.target, "", "", 200); got["status"] != "COMPLETED" || got["replayed_events"] != 2.0 {
		t.Errorf("want the two events of the range: %v", got)
	}
}

func TestStatusOfPartitionsWithoutRecords(t *testing.T) {
	s := newSite(t, 3)
	s.width = 2 // the third stays empty
	s.fill(3)
	url, _ := s.serve()
	for _, step := range [][2]string{{"0", "STOPPED"}, {"1", "COMPLETED"}} {
		s.replay(0, "completed", "--partitions", step[0])
		s.hasStatus(url, step[1])
	}
}

// Retention takes the records of partition 1 before its job begins.
func TestStatusOfAPartitionWithAHole(t *testing.T) {
	s := newSite(t, 2)
	s.fill(3)
	s.request(`, "from": "2001-01-01T00:00:00Z"`, 1000)
	s.replay(0, "completed", "--partitions", "0")
	s.expire(s.source, 3)
	s.replay(1, "orders/1: offsets 0 to 2 are missing")
	url, _ := s.serve()
	s.hasStatus(url, "STOPPED")
}

func TestStatusOfAPartitionWithALateRecord(t *testing.T) {
	s := newSite(t, 2)
	s.request(days(1, 5), 1000)
	s.produce(kgo.Record{Timestamp: day(2)}, kgo.Record{Partition: 1, Timestamp: day(9)}, kgo.Record{Partition: 1, Timestamp: day(2)})
	s.replay(0, "completed: 1 event", "--partitions", "0")
	url, _ := s.serve()
	s.hasStatus(url, "STOPPED")
}

func TestStatusOfAnAddedPartition(t *testing.T) {
	s := newSite(t, 1)
	s.fill(1)
	s.replay(0, "completed")
	request := kmsg.NewPtrCreatePartitionsRequest()
	request.Topics = []kmsg.CreatePartitionsRequestTopic{{Topic: s.source, Count: 2}, {Topic: s.target, Count: 2}}
	_, err := request.RequestWith(s.Context(), s.producer)
	s.must(err)
	s.producer.PurgeTopicsFromClient(s.source)
	for n := range 60 {
		s.produce(awkward(1, n))
	}
	s.interrupt(1)
	url, _ := s.serve()
	s.hasStatus(url, "STOPPED")
}

func TestStatusOfARepeatedRequestThatFails(t *testing.T) {
	s := newSite(t, 1)
	s.grow(0, 3)
	s.replay(0, "completed")
	s.grow(3, 8)
	s.expire(s.source, 5)
	url, _ := s.serve()
	own, other := s.request("", 1000), s.request(days(1, 2), 1000) // the other has no say in this replay's status
	for _, step := range [][2]string{{other, "COMPLETED"}, {own, "FAILED"}, {other, "FAILED"}} {
		s.call(url, "", step[0], 422)
		s.hasStatus(url, step[1])
	}
}

// The first partition could not go on, but it has nothing left.
func TestStatusOutlastsRetention(t *testing.T) {
	s := newSite(t, 2)
	s.width = 1 // the second stays empty
	s.grow(0, 4)
	s.replay(0, "completed")
	s.confluent(s.grow(4, 8)...)
	s.expire(s.source, 6)
	url, _ := s.serve(withArchive)
	s.hasStatus(url, "COMPLETED")
}

func TestStatusOfADeletedSource(t *testing.T) {
	s := newSite(t, 2)
	s.fill(3)
	s.replay(0, "completed", "--partitions=0")
	url, _ := s.serve()
	s.remove(s.source)
	s.hasStatus(url, "STOPPED")
	s.create(s.source, 2)
	s.hasStatus(url, "STOPPED")
}

func TestStatusOfAReplayThatCannotGoOn(t *testing.T) {
	s := newSite(t, 1)
	s.confluentIn("hour=09", s.grow(0, 60)...)
	s.interrupt(1, withArchive)
	s.expire(s.source, 59)
	url, _ := s.serve(withArchive)
	s.hasStatus(url, "STOPPED")
}

func TestWhoMayReplayWhat(t *testing.T) {
	s := newSite(t, 1)
	s.create("secrets", 1)
	user := func(args ...string) string {
		token, err := s.command(append([]string{"registry", "add-user", "--users", "users.yaml"}, args...)...).Output()
		s.must(err)
		return strings.TrimSpace(string(token))
	}
	reader, writer := user("reader", "--read", "*"), user("writer", "--read", "*", "--write", "replay.*")
	url, _ := s.serve("--users", "users.yaml", "--region", "eu")
	body := s.request(`, "region": "eu"`, 10)
	s.call(url, "", body, 401)
	s.call(url, reader, body, 403)
	s.call(url, writer, strings.Replace(body, `"orders"`, `"secrets"`, 1), 403)
	s.call(url, writer, strings.Replace(body, `"eu"`, `"us"`, 1), 403)
	s.call(url, writer, strings.Replace(body, `"region"`, `"archive"`, 1), 400)
	s.call(url, writer, strings.Replace(body, "true", "false", 1), 422)
	s.call(url, writer, body, 202)
	s.call(url+"/replay.orders", reader, "", 200)
	s.call(url+"/orders", reader, "", 404)
}
