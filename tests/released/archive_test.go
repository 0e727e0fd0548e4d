package released

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The files of archive.txtar, besides the archive and its configuration.
const (
	earlyRecords  = "early.jsonl"   // the source's records up to the end of the archive
	laterRecords  = "later.jsonl"   // the source's further records
	stoppedTarget = "stopped.jsonl" // the target, with checkpoints, after a replay of the early records stopped
	wholeTarget   = "whole.jsonl"   // the target after the release resumed that replay
	resumedReport = "resumed.json"  // the report of the resumed replay
)

// An archiveSite is a cluster, and a folder with the archive of the source topic.
type archiveSite struct {
	*cluster
	dir string
}

// openArchive unpacks an archive beside a topic whose early records have expired.
func openArchive(t *testing.T, file, topicID string) archiveSite {
	s := archiveSite{newCluster(t, topicID), t.TempDir()}
	check(t, unpack(file, s.dir))
	s.produce(sourceTopic, s.records(earlyRecords))
	s.expireSource()
	s.produce(sourceTopic, s.records(laterRecords))
	return s
}

func (s archiveSite) records(name string) []record {
	return readRecords(s.T, filepath.Join(s.dir, name))
}

// exits runs evctl, which must exit with the code, and returns its JSON report.
func (s archiveSite) exits(code int, args ...string) []byte {
	s.Helper()
	var stderr bytes.Buffer
	cmd := command(s.dir, append([]string{binary}, append(args, "--format=json")...)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if cmd.ProcessState.ExitCode() != code {
		s.Fatalf("%v: %v, want exit code %d\n%s%s", args, err, code, out, &stderr)
	}
	return out
}

func (s archiveSite) archive(code int, flags ...string) []byte {
	s.Helper()
	return s.exits(code, append([]string{"archive", "kafka://" + s.address + "/" + sourceTopic, "archive"}, flags...)...)
}

func (s archiveSite) replay(code int, flags ...string) []byte {
	s.Helper()
	return s.exits(code, append([]string{"replay", "request.json", "--brokers", s.address, "--archive", "archive"}, flags...)...)
}

func (s archiveSite) wantIncluded(report []byte, part string) {
	s.Helper()
	var got, want any
	check(s.T, json.Unmarshal(report, &got))
	check(s.T, json.Unmarshal([]byte(part), &want))
	if err := include(got, want, "", false); err != nil {
		s.Errorf("%v:\n%s", err, report)
	}
}

// wantWholeTarget compares the target with the one that the release wrote, byte for byte.
func (s archiveSite) wantWholeTarget() {
	s.Helper()
	want := withoutCheckpoints(s.records(wholeTarget))
	if diff := cmp.Diff(want, withoutCheckpoints(s.readTarget())); diff != "" {
		s.Errorf("the target differs (-release +now):\n%s", diff)
	}
}

func withoutCheckpoints(records []record) []record {
	for i, r := range records {
		records[i].Headers = slices.DeleteFunc(r.Headers, func(h kgo.RecordHeader) bool { return h.Key == "evctl-replay" })
	}
	return records
}

func TestArchiveIsContinuedValidatedAndReplayed(t *testing.T) {
	eachRelease(t, "archive.txtar", func(t *testing.T, file string) {
		s := openArchive(t, file, sourceTopicID)
		s.archive(0, "--verify")
		s.wantIncluded(s.exits(0, "validate", "archive/"+sourceTopic), `{"families": [{"counts": {"events": 10}}]}`)
		s.replay(0, "--archive-only")
		s.wantWholeTarget()
	})
}

func TestArchiveMarksShowADeletedFile(t *testing.T) {
	eachRelease(t, "archive.txtar", func(t *testing.T, file string) {
		s := openArchive(t, file, sourceTopicID)
		files := must(filepath.Glob(filepath.Join(s.dir, "archive", sourceTopic, "partition=1", "*.parquet")))
		s.replay(0, "--archive-only", "--dry-run")
		check(t, os.Remove(files[len(files)-1]))
		s.replay(1, "--archive-only", "--dry-run")
	})
}

func TestArchiveRefusesAnotherTopic(t *testing.T) {
	eachRelease(t, "archive.txtar", func(t *testing.T, file string) {
		s := openArchive(t, file, "YW5vdGhlci10b3BpYy1pZA==")
		s.wantIncluded(s.archive(1), `{"findings": [{"kind": "recreated-topic"}]}`)
	})
}

func TestReplayResumesAtItsCheckpoints(t *testing.T) {
	eachRelease(t, "archive.txtar", func(t *testing.T, file string) {
		s := openArchive(t, file, sourceTopicID)
		s.produce(targetTopic, s.records(stoppedTarget))
		s.wantIncluded(s.replay(0), string(must(os.ReadFile(filepath.Join(s.dir, resumedReport)))))
		s.wantWholeTarget()
	})
}
