package replay

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/rfc/input"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// A Source says which events a replay holds. A target keeps to one Source.
type Source struct {
	Topic  string    `json:"topic"`
	Region string    `json:"region,omitempty"`
	From   time.Time `json:"from,omitzero"` // inclusive; zero is no bound
	To     time.Time `json:"to,omitzero"`   // exclusive; zero is no bound
}

func (s Source) holds(t time.Time) bool { return kafka.Period{From: s.From, To: s.To}.Holds(t) }

func (s Source) String() string {
	text := s.Topic
	if s.Region != "" {
		text += " in " + s.Region
	}
	if !s.From.IsZero() {
		text += " from " + s.From.Format(time.RFC3339Nano)
	}
	if !s.To.IsZero() {
		text += " to " + s.To.Format(time.RFC3339Nano)
	}
	return text
}

// A Request is a replay request that is well formed, but not judged yet.
type Request struct {
	Source Source
	Target string

	clause input.ReplayRequest
	doc    *yamldoc.Document
}

// ReadRequest refuses unknown keys. The error is a usage error.
func ReadRequest(file string, in io.Reader) (Request, error) {
	text, err := io.ReadAll(io.LimitReader(in, yamldoc.MaxBytes+1))
	if err != nil {
		return Request{}, usage.Errorf("", "read %s: %w", file, err)
	}
	r, err := parseRequest(file, text)
	if err != nil {
		return r, usage.Wrap(err, "evctl replay --help shows a request")
	}
	return r, nil
}

func parseRequest(file string, text []byte) (Request, error) {
	var body struct {
		Source struct {
			Topic  string `yaml:"topic"`
			Region string `yaml:"region"`
			From   string `yaml:"from"`
			To     string `yaml:"to"`
		} `yaml:"source"`
		Target     string `yaml:"target_topic"`
		Snapshot   string `yaml:"start_from_snapshot"`
		Rate       int    `yaml:"max_events_per_second"`
		Quarantine bool   `yaml:"honor_quarantine_list"`
	}
	doc, err := yamldoc.Parse(file, text)
	if err == nil {
		err = doc.Decode(&body)
	}
	if err != nil {
		return Request{}, err
	}
	r := Request{Source: Source{Topic: body.Source.Topic, Region: body.Source.Region}, Target: body.Target, doc: doc}
	r.clause = input.ReplayRequest{
		Source: body.Source.Topic, Target: input.Setting[string]{Value: body.Target},
		Rate: input.Setting[int]{Value: body.Rate}, HonorsQuarantine: input.Setting[bool]{Value: body.Quarantine},
	}
	from, fromOK := parseTime(body.Source.From)
	to, toOK := parseTime(body.Source.To)
	name, date, _ := strings.Cut(body.Snapshot, "@")
	taken, takenOK := parseTime(date)
	r.Source.From, r.Source.To = cmp.Or(from, taken), to
	const names, times = "want a topic name: 1 to 249 of a-z, A-Z, 0-9, '.', '_' and '-'", "want 2026-08-01T00:00:00Z or 2026-08-01"
	fail := func(key, format string, args ...any) (Request, error) {
		return r, &yamldoc.Error{Position: r.position(key), Message: key + " " + fmt.Sprintf(format, args...)}
	}
	switch {
	case r.Source.Topic == "":
		return fail("source.topic", "is missing: name the topic whose events are replayed")
	case !isTopic(r.Source.Topic):
		return fail("source.topic", "is %.60q, %s", r.Source.Topic, names)
	case r.Target != "" && !isTopic(r.Target):
		return fail("target_topic", "is %.60q, %s", r.Target, names)
	case !fromOK:
		return fail("source.from", "is %.60q, %s", body.Source.From, times)
	case !toOK:
		return fail("source.to", "is %.60q, %s", body.Source.To, times)
	case body.Snapshot != "" && (name == "" || date == "" || !takenOK):
		return fail("start_from_snapshot", "is %.60q, want NAME@DATE, such as billing@2026-08-01", body.Snapshot)
	case body.Snapshot != "" && from.After(taken):
		return fail("source.from", "is later than the snapshot, so the events between them would be missing: use %s or earlier", date)
	case !to.IsZero() && !to.After(r.Source.From):
		return fail("source.to", "is not later than the start of the replay")
	}
	return r, nil
}

// position locates a key with dots, such as source.topic.
func (r Request) position(key string) evctl.Position {
	var path []any
	for part := range strings.SplitSeq(key, ".") {
		path = append(path, part)
	}
	return r.doc.Position(path...)
}

// parseTime takes no duration before now: a run that resumes must mean the same range.
func parseTime(text string) (time.Time, bool) {
	for _, layout := range []string{time.RFC3339, time.DateOnly} {
		if t, err := time.Parse(layout, text); err == nil {
			return t.UTC().Truncate(time.Millisecond), t.UnixMilli() >= 0 && t.UTC().Year() <= 9999
		}
	}
	return time.Time{}, text == ""
}

func isTopic(name string) bool {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
	return name != "" && name != "." && name != ".." && len(name) <= 249 && strings.Trim(name, allowed) == ""
}
