package replay

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/internal/kafka"
)

const withArchive = "--archive=archive"

func TestArchiveThenTopic(t *testing.T) {
	s := newSite(t, 3)
	s.fill(20)
	want := s.read(s.source)
	s.archive(0, 5, 12)
	s.archive(3, 8) // of a second writer
	s.expire(s.source, 10)
	s.refused(0, "about 60 events to replay", withArchive, "--dry-run")
	s.replay(0, "completed: 60 events, 60 of them by this run", withArchive)
	s.holds(want)
	s.replay(0, "completed: 60 events, 0 of them by this run", withArchive)
	s.fill(1)
	s.replay(0, "completed: 63 events, 3 of them by this run", withArchive)
}

func TestTimeRangeHoldsLateRecords(t *testing.T) {
	s := newSite(t, 1)
	for i, d := range []int{1, 2, 5, 3, 9, 9, 9, 4, 9, 9, 9, 5, 9} {
		s.produce(kgo.Record{Value: fmt.Append(nil, i), Timestamp: day(d)})
	}
	all := s.read(s.source)[0]
	s.archive(0, 2, 5, 7, 9)
	s.request(days(4, 6), 1000)
	s.replay(0, "completed: 3 events", withArchive)
	s.holds([][]kafka.Record{{all[2], all[7], all[11]}})
}

func TestHoles(t *testing.T) {
	s := newSite(t, 2)
	s.fill(20)
	s.archive(0, 4, 8, 12)
	s.expire(s.source, 14)
	s.refused(1, "orders/1: offsets 12 to 13 are missing between the archive and the topic", withArchive)
	s.must(os.Remove(s.file(1, 4)))
	s.refused(1, "orders/1: offsets 4 to 7 are missing in the archive", withArchive, "--dry-run")
	for _, c := range []struct {
		from, to, code int
		want           string
	}{
		{1, 3, 0, "outside the time range"}, {10, 12, 0, "outside the time range"}, {16, 18, 0, "about 4 events"},
		{1, 6, 1, "offsets 4 to 7"}, {6, 7, 1, "offsets 4 to 7"}, {7, 11, 1, "offsets 4 to 7"}, {10, 14, 1, "offsets 12 to 13"},
	} {
		s.request(days(c.from, c.to), 1000)
		s.refused(c.code, c.want, withArchive, "--dry-run")
	}
	s.refused(1, "offsets 0 to 13 are missing in the topic, and there is no --archive")
	s.request("", 1000)
	s.must(os.RemoveAll(s.dir + "/archive/orders/partition=0"))
	s.refused(1, "orders/0: offsets 0 to 13 are missing", withArchive)
	s.replay(0, "completed: 20 events", withArchive, "--skip-holes")
}

func TestFileWithoutRecordsDoesNotDateAHole(t *testing.T) {
	s := newSite(t, 1)
	s.fill(6)
	s.archive(4, 6)
	s.write(fmt.Sprintf("archive/orders/partition=0/%020d-%020d-%013d-%013d.parquet", 3, 4, 0, 0), "")
	s.expire(s.source, 6)
	s.request(days(2, 9), 1000)
	s.refused(1, "offsets 0 to 2 are missing", withArchive)
}

func TestDamagedFileStopsItsPartition(t *testing.T) {
	s := newSite(t, 2)
	s.fill(12)
	s.archive(0, 4, 8, 12)
	file := s.file(1, 4)
	whole, err := os.ReadFile(file)
	s.must(err)
	s.must(os.WriteFile(file, whole[:len(whole)/2], 0o666))
	s.replay(3, "partition=1/00000000000000000004-", withArchive)
	if got := s.read(s.target); len(got[0]) != 12 || len(got[1]) > 4 {
		t.Fatalf("the partitions have %d and %d records", len(got[0]), len(got[1]))
	}
	s.must(os.WriteFile(file, whole, 0o666))
	s.replay(0, "completed: 24 events", withArchive)
	s.holds(s.read(s.source))
}

func TestRecreatedTopic(t *testing.T) {
	s := newSite(t, 1)
	s.fill(5)
	want := s.read(s.source)
	s.archive(0, 5)
	s.replay(0, "completed")
	s.remove(s.source)
	s.replay(2, "--archive-only", withArchive)
	s.create(s.source, 1)
	s.replay(1, "replay.orders/0 holds a replay of another topic named orders")
	s.target = "replay.second"
	s.request("", 1000)
	s.refused(1, "deleted and created again", withArchive)
	s.replay(0, "completed", withArchive, "--archive-only", assumeComplete)
	s.holds(want)
}

func TestTargetWithOtherRecords(t *testing.T) {
	s := newSite(t, 2)
	s.fill(5)
	s.replay(0, "completed: 5 events", "--partitions", "1")
	s.request(days(1, 3), 1000)
	s.replay(1, "replay.orders/1 holds another replay: orders", "--partitions", "0")
	s.request("", 1000)
	s.produce(kgo.Record{Topic: s.target, Value: []byte("foreign")})
	s.replay(1, "replay.orders/0 holds other records")
	s.expire(s.target, -1)
	s.replay(1, "replay.orders/1 held records that have been deleted")
	s.target = "replay.narrow"
	s.request("", 1000)
	s.create(s.target, 1)
	s.replay(1, "replay.narrow has 1 partitions, but orders has 2")
}

func TestTargetThatTheBrokersDoNotShow(t *testing.T) {
	s := newSite(t, 1)
	s.fill(2)
	s.cluster.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
		response := r.ResponseKind().(*kmsg.CreateTopicsResponse)
		response.Topics = []kmsg.CreateTopicsResponseTopic{{Topic: s.target}}
		return response, nil, true
	})
	s.refused(3, "the brokers do not show it yet")
	s.replay(0, "completed: 2 events")
}

func TestOpenTransactionInTheTarget(t *testing.T) {
	s := newSite(t, 1)
	s.fill(2)
	s.create(s.target, 1)
	other, err := kgo.NewClient(kgo.SeedBrokers(s.brokers), kgo.TransactionalID("other"), kgo.TransactionTimeout(10*time.Minute))
	s.must(err)
	defer other.Close()
	s.must(other.BeginTransaction())
	s.must(other.ProduceSync(t.Context(), &kgo.Record{Topic: s.target}).FirstErr())
	s.replay(1, "replay.orders/0 has an open transaction")
	s.must(other.EndTransaction(t.Context(), kgo.TryAbort))
	s.replay(0, "completed: 2 events")
}

func TestDisjointJobsShareTheRate(t *testing.T) {
	s := newSite(t, 4)
	s.fill(5)
	s.request("", 400)
	s.refused(2, "the source has partitions 0 to 3", "--partitions", "2-4")
	for list, rate := range map[string]float64{"0,2-3": 300, "1": 100} {
		if got := s.decode(s.replay(0, "", "--partitions", list, "--format", "json")); got["max_events_per_second"] != rate || got["status"] != "COMPLETED" {
			t.Errorf("--partitions %s: %v", list, got)
		}
	}
	s.holds(s.read(s.source))
}

func TestRateIsNeverExceeded(t *testing.T) {
	s := newSite(t, 3)
	s.fill(21)
	s.request("", 30)
	start := time.Now()
	s.replay(0, "completed")
	if took := time.Since(start); took < 2*time.Second {
		t.Errorf("63 events at 30 a second took %s", took)
	}
}

// The first run is slow, and has an open transaction when the second begins.
func TestSecondRun(t *testing.T) {
	for _, killed := range []bool{true, false} {
		t.Run(fmt.Sprint("killed=", killed), func(t *testing.T) {
			s := newSite(t, 1)
			s.fill(1000)
			s.request("", 4)
			first := s.replayCommand()
			var stderr bytes.Buffer
			first.Stderr = &stderr
			s.must(first.Start())
			s.await("a transaction is open", s.open)
			if killed {
				s.must(first.Process.Kill())
			}
			s.request("", 1_000_000)
			s.replay(0, "completed: 1000 events")
			if err := first.Wait(); err == nil || !killed && !strings.Contains(stderr.String(), "another run has taken over") {
				t.Errorf("the first run: %v: %s", err, &stderr)
			}
			s.holds(s.read(s.source))
		})
	}
}

func TestHeadersAndKeys(t *testing.T) {
	s := newSite(t, 2)
	for p := range s.width {
		s.produce(kgo.Record{Partition: p, Key: []byte("a"), Headers: []kgo.RecordHeader{{Key: "__mskmr", Value: []byte("origin")}}})
	}
	s.replay(0, "a key lies in two partitions")
	if r := s.read(s.target)[0][0]; r.Header("__mskmr") != nil {
		t.Errorf("the replicator's header was kept: %q", r.Headers)
	}
}

func TestRequestsThatDoNotRun(t *testing.T) {
	s := newSite(t, 1)
	s.write("evctl.yaml", "version: 1\ncontracts: [contract.yaml]\n")
	s.write("contract.yaml", "apiVersion: evctl/v1\nkind: Service\nmetadata: {name: shop, owner: \"@shop\"}\nspec:\n  publishes: [{topic: replay.live, events: [order.paid]}]\n")
	good := s.request(`, "region": "eu", "from": "2026-08-02"`, 5)
	for _, c := range []struct {
		old, new string
		code     int
		want     string
	}{
		{"replay.orders", "orders", 1, "target_topic orders is a live topic"},
		{"replay.orders", "replay.live", 1, "target_topic replay.live is a live topic"},
		{"replay.orders", "audit", 1, "consumers in other repositories may read audit"},
		{"true", "false", 1, "honor_quarantine_list is not true"},
		{": 5", ": 0", 1, "max_events_per_second is not a positive number"},
		{`"eu"`, `"us"`, 1, "source.region is us, but the brokers are in eu"},
		{`"from"`, `"form"`, 2, "r.json:1:48:"},
		{"2026-08-02", "24h", 2, "r.json:1:48: source.from"},
		{"true", `true, "start_from_snapshot": "billing@2026-08-01"`, 2, "later than the snapshot"},
	} {
		s.write("r.json", strings.Replace(good, c.old, c.new, 1))
		s.refused(c.code, c.want, "--region", "eu")
	}
}

func TestForeignRecordDuringARun(t *testing.T) {
	s := newSite(t, 1)
	s.fill(1000)
	s.request("", 4)
	first, ended := s.replayCommand(), make(chan error, 1)
	s.must(first.Start())
	go func() { ended <- first.Wait() }()
	s.await("a transaction is open", s.open)
	s.produce(kgo.Record{Topic: s.target, Value: []byte("foreign")})
	s.await("the run has ended", func() bool {
		records := s.read(s.target)[0]
		if i := slices.IndexFunc(records, func(r kafka.Record) bool { return string(r.Value) == "foreign" }); i >= 0 && i+1 < len(records) {
			t.Fatal("a commit has passed the foreign record")
		}
		return len(ended) > 0
	})
	if code := first.ProcessState.ExitCode(); code != 1 {
		t.Errorf("exit code %d, want 1", code)
	}
	s.replay(1, "replay.orders/0 holds other records")
}

func TestTargetThatLostItsOldestRecords(t *testing.T) {
	s := newSite(t, 1)
	s.fill(5)
	s.replay(0, "completed")
	s.expire(s.target, 2)
	s.replay(0, "replay.orders/0 has lost its records before offset 2")
}

func TestTopicFillsWhatTheArchiveLacks(t *testing.T) {
	s := newSite(t, 1)
	s.fill(12)
	s.archive(2, 4)
	s.archive(7, 9)
	s.replay(0, "completed: 12 events", withArchive)
	s.holds(s.read(s.source))
}

func TestAcceptedLoss(t *testing.T) {
	s := newSite(t, 1)
	s.fill(4)
	address := "kafka://" + s.brokers + "/" + s.source
	s.run(s.command("archive", address, "archive"))
	s.fill(4)
	s.expire(s.source, 6)
	s.refused(1, "offsets 4 to 5 are missing", withArchive)
	if out, _ := s.command("archive", address, "archive", "--accept-loss", "INC-1").CombinedOutput(); !bytes.Contains(out, []byte("accepted the loss")) {
		t.Fatalf("%s", out)
	}
	s.refused(0, "offsets 4 to 5 are missing in the archive; the loss was accepted", withArchive, "--dry-run")
	s.must(os.Remove(s.file(0, 0)))
	s.refused(1, "offsets 0 to 5 are missing", withArchive)
}
