package replay

import (
	"fmt"
	"os"
	"testing"

	"github.com/evctl/evctl/internal/kafka"
)

const assumeComplete = "--assume-complete"

// mark writes the mark that a run of evctl archive leaves at its end.
func (s *site) mark(partition int, offset int64) {
	s.write(fmt.Sprintf("archive/orders/_reached/partition=%d/_%020d-%020[2]d.reached", partition, offset), "")
}

// The topic has had offsets 0 to 7, and the archive has those from first up to next.
func TestFileLostAtAnEnd(t *testing.T) {
	for writer, store := range map[string]func(*site, ...kafka.Record){
		"Aiven": func(s *site, r ...kafka.Record) { s.aiven(".", r...) }, "Confluent": (*site).confluent, "copy without marks": (*site).own,
	} {
		for name, c := range map[string]struct {
			first, next            int
			retained               int64
			compacted, archiveOnly bool
			doubt                  string // empty if nothing can be missing
			events                 int
		}{
			"first":                {first: 2, next: 8, retained: 6, doubt: "a first file", events: 6},
			"first, partly kept":   {first: 4, next: 8, retained: 2, doubt: "a first file", events: 6},
			"first, kept":          {first: 2, next: 8, events: 8},
			"last, without topic":  {next: 6, archiveOnly: true, doubt: "a last file", events: 6},
			"last, compacted":      {next: 6, compacted: true, doubt: "a last file", events: 8},
			"last, kept":           {next: 6, retained: 4, events: 8},
			"none lost, compacted": {next: 8, compacted: true, events: 8},
		} {
			t.Run(writer+" "+name, func(t *testing.T) {
				s, all := newSinkSite(t)
				store(s, all[c.first:c.next]...)
				s.expire(s.source, c.retained)
				if c.compacted {
					s.compact()
				}
				args := []string{withArchive, fmt.Sprint("--archive-only=", c.archiveOnly)}
				if c.doubt != "" {
					s.refused(1, c.doubt, args...)
					args = append(args, assumeComplete)
				}
				s.replay(0, c.doubt, args...)
				s.hasValues(all[min(c.first, int(c.retained)):][:c.events])
			})
		}
	}
}

func TestArchiveThatEndsBeforeTheRange(t *testing.T) {
	s := newSite(t, 1)
	s.own(dated("0@1 1@28 2@3 3@4")...) // one wrong clock does not date the end
	s.mark(0, 4)
	s.refused(0, "about 4 events", withArchive, "--archive-only", "--dry-run")
	s.request(days(1, 4), 1000)
	s.refused(0, "events to replay", withArchive, "--archive-only", "--dry-run")
	s.request(days(1, 7), 1000)
	s.refused(1, "orders/0: the archive may end before source.to", withArchive, "--archive-only")
	s.refused(1, "run evctl archive again", withArchive, "--archive-only")
	s.replay(0, "completed: 3 events", withArchive, "--archive-only", assumeComplete)
}

func TestRangeThatEndsInTheFilesOfACompactedTopic(t *testing.T) {
	s, all := newSinkSite(t)
	s.compact()
	s.aiven(".", all[:6]...)
	s.request(days(2, 8), 1000)
	s.refused(1, assumeComplete, withArchive)
	s.request(days(2, 5), 1000)
	s.replay(0, "completed: 3 events", withArchive)
}

func TestPartitionLostWithItsMarks(t *testing.T) {
	s := newSite(t, 3)
	s.fill(2)
	s.archive(0, 2)
	s.mark(2, 2)
	s.must(os.RemoveAll(s.dir + "/archive/orders/partition=0"))
	s.refused(1, "orders/0,1: nothing shows where the archive ends", withArchive, "--archive-only")
	s.replay(0, "completed: 2 events", withArchive, "--archive-only", "--partitions=2")
}

// Partition 0 has no file.
func TestServerOfAnArchiveWithoutEnds(t *testing.T) {
	s := newSite(t, 2)
	s.write("archive/orders+1+0.json", "{}\n")
	s.write("archive/orders+1+0.keys.json", "null\n")
	s.replay(0, "completed: 1 event", withArchive, "--archive-only", assumeComplete)
	url, _ := s.serve(withArchive, "--archive-only")
	s.hasStatus(url, "STOPPED")
	s.call(url, "", s.request("", 1000), 422)
	url, _ = s.serve(withArchive, "--archive-only", assumeComplete)
	s.hasStatus(url, "COMPLETED")
	s.call(url, "", s.request("", 1000), 202)
}

func TestFirstFileRestoredBeforeItsPartitionBegins(t *testing.T) {
	s := newSite(t, 2)
	all := s.grow(0, 4)
	s.produce(awkward(1, 0))
	s.aiven(".", all[2:]...)
	s.width = 1 // retention spares the second
	s.expire(s.source, 4)
	s.replay(0, "completed: 1 event", withArchive, "--partitions=1")
	s.replay(1, "a first file", withArchive)
	s.aiven(".", all[:2]...)
	s.replay(0, "completed: 5 events, 4 of them", withArchive)
	s.replay(0, "completed: 5 events, 0 of them", withArchive)
	s.hasValues(all)
}

func TestMarkOfTheBeginningShowsTheStart(t *testing.T) {
	s, all := newSinkSite(t)
	s.own(all[5:]...)
	s.expire(s.source, 6)
	s.write(fmt.Sprintf("archive/orders/partition=0/_%020d-%020[1]d.begin", 5), "")
	s.replay(0, "completed: 3 events", withArchive)
}
