package replay

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/evctl/evctl/internal/output/escape"
)

// A Status is the state of a replay.
type Status string

// The states.
const (
	Planned   Status = "PLANNED" // by a dry run
	Running   Status = "RUNNING"
	Completed Status = "COMPLETED"
	Stopped   Status = "STOPPED" // events are left, and this process is not copying them
	Failed    Status = "FAILED"
)

// Counts are those of all runs of a replay.
type Counts struct {
	Events    int64 `json:"replayed_events"`
	Stubs     int64 `json:"quarantine_stubs"`
	Replaced  int64 `json:"quarantine_replaced"`
	Unchecked int64 `json:"events_without_id"` // while the list had entries
}

// A Result describes the partitions of a job.
type Result struct {
	ID        string `json:"replay_id"` // the target
	Status    Status `json:"status"`
	Estimated int64  `json:"estimated_events"`
	Counts
	Source     Source   `json:"source"`
	Partitions []int32  `json:"partitions"`
	Rate       float64  `json:"max_events_per_second,omitempty"`  // of this job
	Seconds    int64    `json:"estimated_seconds_left,omitempty"` // at Rate
	Written    int64    `json:"written_by_this_run"`
	Warnings   []string `json:"warnings,omitempty"`
	Error      string   `json:"error,omitempty"`
}

// Result returns what the target holds so far. It may be called during Run.
func (j *Job) Result(status Status) Result {
	r := Result{ID: j.target, Status: status, Source: j.source, Rate: j.rate}
	j.addTo(&r)
	slices.Sort(r.Partitions)
	slices.Sort(r.Warnings)
	r.Warnings = slices.Compact(r.Warnings)
	if r.Rate > 0 {
		r.Seconds = int64(math.Ceil(float64(r.Estimated-r.Events) / r.Rate))
	}
	if r.Unchecked > 0 {
		r.Warnings = append(r.Warnings, fmt.Sprintf("%d records have no event id that can be read as their own UUID, so a quarantined event may be among them", r.Unchecked))
	}
	return r
}

// addTo counts each partition in the last job that has it.
func (j *Job) addTo(r *Result) {
	j.mu.Lock()
	defer j.mu.Unlock()
	r.Written, r.Warnings = r.Written+j.written, append(r.Warnings, j.warnings...)
	for _, p := range j.parts {
		if j.next != nil && p.overtaken {
			continue
		}
		for id, offset := range p.saved.Mentions {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s/%d, offset %d mentions %s of the quarantine list, has no certain id, and was replayed, like any later such record; "+
				"if it is the listed event, correct any header flag that has removed its id and use a new target, or have the consumer discard it", j.source.Topic, p.number, offset, id))
		}
		if len(p.saved.Mentions) == maxMentions {
			r.Warnings = append(r.Warnings, fmt.Sprintf("%s/%d: only the first %d mentioned ids are named; records that mention others may have been replayed too", j.source.Topic, p.number, maxMentions))
		}
		c := p.saved.Counts
		r.Counts = Counts{r.Events + c.Events, r.Stubs + c.Stubs, r.Replaced + c.Replaced, r.Unchecked + c.Unchecked}
		r.Estimated, r.Partitions = r.Estimated+max(p.estimate, c.Events), append(r.Partitions, p.number)
	}
	if j.next != nil {
		j.next.addTo(r)
	}
}

// Outcome returns the result of a run that has ended with err.
func (j *Job) Outcome(err error) Result {
	if err == nil {
		return j.Result(Completed)
	}
	r := j.Result(Failed)
	r.Error = err.Error()
	return r
}

// Progress describes a run that began some time ago, with the time left at its rate so far.
func (r Result) Progress(elapsed time.Duration) string {
	text := fmt.Sprintf("%s: %d of about %d events", r.ID, r.Events, r.Estimated)
	if r.Written > 0 {
		rate := float64(r.Written) / elapsed.Seconds()
		text += fmt.Sprintf(" (%.0f/s), %s left", rate, seconds(float64(r.Estimated-r.Events)/rate))
	}
	return text
}

func seconds(n float64) time.Duration { return time.Duration(min(n, 1<<32)) * time.Second }

// Text writes the result for people, without its warnings and its error.
func (r Result) Text(w io.Writer) {
	escape.Linef(w, "%s: %s", r.ID, r.Source)
	switch r.Status {
	case Planned:
		escape.Linef(w, "about %d events to replay, %d replayed already; at least %s at %s a second", r.Estimated-r.Events, r.Events, seconds(float64(r.Seconds)),
			strconv.FormatFloat(math.Round(r.Rate*100)/100, 'f', -1, 64))
	case Completed:
		escape.Linef(w, "completed: %d events, %d of them by this run", r.Events, r.Written)
	default:
		escape.Linef(w, "not completed: %d of about %d events, %d of them by this run", r.Events, r.Estimated, r.Written)
	}
	if r.Stubs+r.Replaced > 0 {
		escape.Linef(w, "quarantined: %d replaced by a stub, %d by a correction", r.Stubs, r.Replaced)
	}
}
