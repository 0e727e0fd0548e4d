package replay

import (
	"path"
	"testing"

	"github.com/evctl/evctl/internal/kafka"
)

const assumeOrdered = "--assume-ordered"

// A layout has the offsets of one file for each folder.
type layout map[string][]int

// grow produces the records from offset from up to to, and returns all records of the source.
func (s *site) grow(from, to int) []kafka.Record {
	for n := from; n < to; n++ {
		s.produce(numbered(n))
	}
	return s.read(s.source)[0]
}

// confluentFiles stores records in files without offsets.
func (s *site) confluentFiles(all []kafka.Record, files layout) {
	for folder, offsets := range files {
		var records []kafka.Record
		for _, offset := range offsets {
			records = append(records, all[offset])
		}
		s.confluentIn(folder, records...)
	}
}

// A late record takes the place of an absent file's in the count of rows.
func TestAbsentFileAmongFilesWithoutOffsets(t *testing.T) {
	for name, c := range map[string]struct {
		files  layout
		absent int64
	}{
		"between folders":     {layout{"hour=09": {0, 1, 7}, "hour=10": {3, 4, 5, 6, 8, 12}, "hour=11": {9, 10, 11, 13}}, 2},
		"behind the last":     {layout{"hour=09": {0, 1, 2, 3}, "hour=10": {4, 5, 8}}, 6},
		"beside a lone time":  {layout{"2026-03-01/partition=0": {0, 1, 7}}, 2},
		"beside a lone field": {layout{"country=de": {0, 1, 7}}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			all := s.grow(0, 15)
			s.confluentFiles(all, c.files)
			s.refused(1, assumeOrdered, withArchive, "--archive-only", assumeComplete)
			s.refused(1, assumeOrdered, withArchive, "--archive-only", assumeComplete, "--skip-holes")
			s.replay(0, "completed: 15 events", withArchive)
			s.hasValues(all)
			s.remove(s.target)
			s.expire(s.source, c.absent+1)
			s.refused(1, assumeOrdered, withArchive)
		})
	}
}

func TestFoldersThatMayHoldALateRecord(t *testing.T) {
	for _, c := range []struct {
		archive, folder string
		code            int
	}{
		{"topics/orders/hour=09", "", 1},
		{"topics/orders/2026-03-01", "partition=0", 1},
		{"topics/orders", "00", 1},
		{".", "topic=orders/partition=0", 0},
		{".", "orders/partition=0000000000", 0},
		{".", "env=prod/topics/orders/partition=0", 0},
		{"2026-03-01", "topics/orders/partition=0", 0},
	} {
		t.Run(c.archive+" "+c.folder, func(t *testing.T) {
			s := newSite(t, 1)
			name := path.Join("archive", c.archive, c.folder, "orders+0+0")
			s.write(name+".json", "{}\n")
			s.write(name+".keys.json", "null\n")
			s.refused(c.code, []string{"about 1 events", assumeOrdered}[c.code], "--archive=archive/"+c.archive, "--archive-only", assumeComplete, "--dry-run")
		})
	}
}

func TestCompactedTopicDoesNotReplaceFolders(t *testing.T) {
	s := newSite(t, 1)
	s.confluentFiles(s.grow(0, 8), layout{"hour=09": {0, 1, 7}})
	s.compact()
	s.refused(1, assumeOrdered, withArchive, assumeComplete)
}

func TestAssumedOrderKeepsOtherChecks(t *testing.T) {
	s := newSite(t, 1)
	all := s.grow(0, 10)
	s.expire(s.source, 7)
	s.confluentFiles(all, layout{"hour=09": {0, 1}, "hour=11": {5, 6, 7, 8}})
	s.refused(1, "offsets 2 to 4 are missing", withArchive, assumeOrdered)
	s.confluentFiles(all, layout{"hour=10": {2, 3, 4, 9}})
	s.refused(1, "their order is lost", withArchive, assumeOrdered)
	s.confluentFiles(all, layout{"hour=10": {2, 3, 4}})
	s.replay(0, "completed: 10 events", withArchive, assumeOrdered)
	s.hasValues(all)
}

// The sink has no record for offset 2, so the late record 7 makes the first file look whole.
func TestResumingBeforeALateRecordWithoutOffsets(t *testing.T) {
	s := newSite(t, 1)
	s.grow(0, 5)
	s.replay(0, "completed: 5 events")
	s.confluentFiles(s.grow(5, 10), layout{"hour=09": {0, 1, 7}, "hour=10": {3, 4}, "hour=11": {5, 6, 8, 9}})
	s.expire(s.source, 5)
	s.replay(0, "about 5 events", withArchive, "--dry-run")
	s.expire(s.source, 9)
	s.replay(1, "that place is unknown", withArchive)
}
