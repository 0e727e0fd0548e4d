//go:build broker

package replay

import (
	"bufio"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/kafka"
)

func (s *site) archiveCommand() *exec.Cmd {
	return s.command("archive", "kafka://"+s.brokers+"/"+s.source, "archive")
}

func (s *site) end(topic string) (sum int64) {
	ranges, _ := s.client.Ranges(s.Context(), topic, time.Time{}, time.Time{}) // 0 while the topic does not exist
	for _, r := range ranges {
		sum += r.To
	}
	return sum
}

// Each record of the topic lies in a segment of its own.
func TestBrokerDeletedRecords(t *testing.T) {
	s := siteAt(t, os.Getenv("EVCTL_BROKER"), "deleted", 1)
	s.configure("segment.ms", "1000")
	s.replayBehindDeletedRecords()
}

func TestBrokerKills(t *testing.T) {
	const kills = 20
	s := siteAt(t, os.Getenv("EVCTL_BROKER"), "kills", 4)
	n := 0 // records of each partition
	grow := func(by int) {
		for end := n + by; n < end; n++ {
			for p := range s.width {
				r := awkward(p, n)
				r.Topic = s.source
				s.producer.Produce(t.Context(), &r, nil)
			}
		}
		s.must(s.producer.Flush(t.Context()))
	}
	grow(100)
	takes := s.run(s.archiveCommand())
	for killed := 0; killed < kills; {
		grow(200)
		if s.kill(s.archiveCommand(), func() { time.Sleep(rand.N(takes)) }) {
			killed++
		}
	}
	s.run(s.archiveCommand())
	seam := n
	grow(4 * seam)
	want := s.read(s.source)
	s.expire(s.source, int64(seam))

	// Half of the kills come in the archive, and half in the topic. A second of the rate is a fortieth of the archive.
	s.request("", 4*seam/40)
	for killed := range kills {
		if killed == kills/2 {
			if got := s.committed(); got >= seam {
				t.Fatalf("the first kills reached offset %d, behind the archive's %d", got, seam)
			}
			s.killAt(func() bool { return s.committed() > seam }, 0, withArchive)
		}
		before := s.end(s.target)
		s.killAt(func() bool { return s.end(s.target) > before+int64(s.width) }, rand.N(1500*time.Millisecond), withArchive)
	}
	t.Logf("%d records, %d of them archived; after the kills: %s", 4*n, 4*seam, s.replay(0, "", withArchive, "--dry-run"))

	s.request("", 4*seam)
	a, b := s.replayCommand(withArchive), s.replayCommand(withArchive)
	s.must(a.Start())
	s.must(b.Start())
	t.Logf("two runs at once: %v, %v", a.Wait(), b.Wait())
	s.replay(0, "completed", withArchive)
	s.holds(want)
}

// ledger fills a new topic through kcat -P, archives it, and returns the time that kcat took.
func ledger(t *testing.T, records int) (*site, time.Duration) {
	s := siteAt(t, os.Getenv("EVCTL_BROKER"), fmt.Sprint("ledger", records), 8)
	file, err := os.Create(s.dir + "/events")
	s.must(err)
	w, random := bufio.NewWriter(file), rand.New(rand.NewPCG(1, 2))
	for i := range records {
		fmt.Fprintf(w, `%d|{"event_id":"0192b3c8-%04x-7e5a-b0c1-%012x","event_type":"ledger.entry_posted","schema_version":3,"schema_ref":"events/ledger.entry_posted@3",`+
			`"aggregate_type":"account","aggregate_id":"%[1]d","aggregate_version":%[4]d,"writer_epoch":1,"origin_region":"us-east-1","occurred_at":"2026-09-27T19:12:40.551Z",`+
			`"producer":"ledger-service","correlation_id":"req_%x","payload":{"transfer_id":%d,"amount_minor":%d,"currency":"USD","balance_after_minor":%d}}`+"\n",
			i%10_000, random.IntN(1<<16), random.Int64N(1<<48), i/10_000+1, random.Uint32(), i, random.IntN(1e5), random.IntN(1e7))
	}
	s.must(w.Flush())
	s.must(file.Close())
	took := s.run(exec.Command("kcat", "-P", "-b", s.brokers, "-t", s.source, "-K", "|", "-l", file.Name()))
	s.must(os.Remove(file.Name()))
	s.run(s.archiveCommand())
	return s, took
}

// measure replays into a new target, and returns the time and the peak resident memory in MiB.
func (s *site) measure(name string, rate int, args ...string) (took time.Duration, peak int) {
	s.target = "replay." + s.source + "." + name
	s.request("", rate)
	cmd, start, ended := s.replayCommand(args...), time.Now(), make(chan error)
	s.must(cmd.Start())
	go func() { ended <- cmd.Wait() }()
	for pattern := regexp.MustCompile(`VmHWM:\s*(\d+)`); ; {
		select {
		case err := <-ended:
			s.must(err)
			return time.Since(start), peak
		case <-time.After(20 * time.Millisecond):
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid))
			if found := pattern.FindSubmatch(status); found != nil {
				kib, _ := strconv.Atoi(string(found[1]))
				peak = kib >> 10
			}
		}
	}
}

// TestBrokerSpeed prints figures, and fails where one misses its target. It needs a quiet machine.
func TestBrokerSpeed(t *testing.T) {
	records, err := strconv.Atoi(os.Getenv("RECORDS"))
	if err != nil {
		records = 2_000_000
	}
	const unlimited = 1_000_000_000
	small, _ := ledger(t, records/10) // warms the broker too
	_, smallPeak := small.measure("archive", unlimited, withArchive)
	s, kcat := ledger(t, records)
	archive, peak := s.measure("archive", unlimited, withArchive)
	topic, _ := s.measure("topic", unlimited)
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	listed, _ := s.measure("listed", unlimited, withArchive)
	rate := func(took time.Duration) float64 { return float64(records) / took.Seconds() }
	t.Logf("records a second: kcat -P %.0f, from the archive %.0f, with a quarantine list %.0f, from the topic %.0f", rate(kcat), rate(archive), rate(listed), rate(topic))
	t.Logf("peak memory: %d MiB for %d records, %d MiB for %d", smallPeak, records/10, peak, records)

	limit := records / 100
	small.measure("limited", limit, withArchive)
	var first, last time.Time
	for _, partition := range small.read(small.target) {
		for _, r := range []kafka.Record{partition[0], partition[len(partition)-1]} {
			if first.IsZero() || r.Time.Before(first) {
				first = r.Time
			}
			if r.Time.After(last) {
				last = r.Time
			}
		}
	}
	off := float64(records/10)/last.Sub(first).Seconds()/float64(limit) - 1
	t.Logf("a limit of %d a second is off by %+.2f %%", limit, 100*off)
	if archive > kcat || math.Abs(off) > 0.05 || peak > 2*smallPeak {
		t.Error("want at least the rate of kcat -P, the limit within 5 %, and less than twice the memory at ten times the records")
	}
}
