package validate

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/syntax/frames"
)

const (
	nullField    = -1
	unknownField = -2
	pipeEvent    = `{"event_id":"01938c1f-5a20-7d11-8c3e-000000000000","event_type":"order.paid","schema_version":1,"aggregate_type":"order",` +
		`"aggregate_id":"o","aggregate_version":1,"occurred_at":"2026-03-01T09:30:00.125Z","producer":"p","correlation_id":"r","payload":{}}`
)

// requestFrame takes a string for a field, and an int for a length without bytes.
func requestFrame(fields ...any) []byte {
	var body []byte
	for _, field := range fields {
		text, isText := field.(string)
		size := len(text)
		if !isText {
			size = field.(int)
		}
		body = append(binary.BigEndian.AppendUint32(body, uint32(size)), text...)
	}
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...)
}

// pipeAnswer returns the fields of the next frame, each followed by a bar.
func pipeAnswer(t *testing.T, r *frames.Reader) (answer string) {
	t.Helper()
	frame, _, err := r.Next()
	if err != nil {
		t.Fatal(err)
	}
	fields, err := frames.Split(nil, frame)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range fields {
		answer += string(f.Bytes) + "|"
	}
	return answer
}

func pipeService(t testing.TB) Service {
	schemas := fstest.MapFS{"shop/order.paid/1.json": {Data: []byte(`{"type":"object","properties":{"o":{"type":"object","required":["id"]},"n":{"type":"array","items":{"type":"integer"}}}}`)}}
	topics := map[string]envelope.TopicOptions{"listed": {Subject: "order.paid"}, "compacted": {Tombstones: true}}
	data, err := envelope.WriteBundle(schemas, envelope.Options{Registry: "shop", Topics: topics})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "contracts.zip")
	if err := os.WriteFile(file, data, 0o644); err != nil {
		t.Fatal(err)
	}
	return Service{Bundle: file, Topics: []string{"added=order.paid", "compacted=order.paid"}, Unchecked: []string{"a*"}, Failed: func(error) {}}
}

func TestPipeAnswersInOrder(t *testing.T) {
	cases := []struct {
		request []any
		want    string // the start of the answer; empty for an empty one
	}{
		{[]any{"t", pipeEvent, "o", "trace", "1", "empty", nullField}, ""},
		{[]any{"", pipeEvent, unknownField}, ""},
		{[]any{"t", pipeEvent, nullField}, "warning|envelope/record-key|||"},
		{[]any{"t", pipeEvent, "other"}, "warning|envelope/record-key|||"},
		{[]any{"t", pipeEvent, "o", "__value_schema_id", "\x09"}, "invalid|envelope/header-"},
		{[]any{"listed", "{}", nullField}, ""},
		{[]any{"added", "{}", nullField}, ""},
		{[]any{"audit", "text", nullField}, "warning|envelope/payload-unchecked|||"},
		{[]any{"audit", nullField, "k"}, "warning|envelope/payload-unchecked|||"},
		{[]any{"audit", strings.Replace(pipeEvent, "{}", `{"n":1}`, 1), "o"}, "invalid|envelope/payload-valid|/payload/n|"},
		{[]any{"other", "text", nullField, "kafka_dlt-original-topic", "t"}, "warning|envelope/payload-unchecked|||"},
		{[]any{"listed", "\x00\x00\x00\x00\x07{}", nullField}, "warning|envelope/header-known|||"},
		{[]any{"listed", `{"o":{}}`, nullField}, "invalid|envelope/payload-valid|/o/id|"},
		{[]any{"other", "{}", nullField}, "invalid|"},
		{[]any{"added", `{"n":["x"]}`, nullField}, "invalid|envelope/payload-valid|/n/0|shop/order.paid@1: found"},
		{[]any{"added", `{"n":[` + strings.Repeat(`"x",`, 30) + `1]}`, nullField}, "invalid|envelope/payload-valid|/n/0|"},
		{[]any{"compacted", nullField, "k"}, ""},
		{[]any{"compacted", "", "k"}, "invalid|"},
		{[]any{"added", nullField, "k"}, "invalid|envelope/event-json|"},
		{[]any{"added", "{}" + strings.Repeat(" ", envelope.DefaultMaxBytes-2), "k"}, ""},
		{[]any{"added", "{}" + strings.Repeat(" ", envelope.DefaultMaxBytes-1), "k"}, "invalid|envelope/event-size||event size"},
		{[]any{"added", strings.Repeat(" ", 3<<20), "k"}, "invalid|envelope/event-size||event size"},
		{[]any{"audit", strings.Repeat("x", 3<<20), "k"}, "warning|envelope/payload-unchecked|||"},
		{[]any{"other", strings.Repeat("x", 3<<20), "k", "__connect.errors.topic", "t"}, "warning|envelope/payload-unchecked|||"},
		{nil, "error|malformed request: want a topic"},
		{[]any{"t", pipeEvent, "o", "name"}, "error|malformed request: want a topic"},
		{[]any{"t", unknownField, "o"}, "error|malformed request: only the key"},
		{[]any{"t", 9}, "error|malformed request: field 2 has the length 9"},
		{[]any{"t", pipeEvent, "o"}, ""},
	}
	var in, out bytes.Buffer
	for _, c := range cases {
		in.Write(requestFrame(c.request...))
	}
	if err := ServePipe(t.Context(), nil, pipeService(t), &in, &out); err != nil {
		t.Fatal(err)
	}
	answers := &frames.Reader{From: bufio.NewReader(&out), Limit: 1 << 20}
	if got := pipeAnswer(t, answers); got != "ready|shop|" {
		t.Fatalf("the first frame is %q", got)
	}
	for i, c := range cases {
		got := pipeAnswer(t, answers)
		isBounded := strings.Count(got, "|") <= 1+3*maxViolations
		if !strings.HasPrefix(got, c.want) || c.want == "" && got != "" || !isBounded {
			t.Errorf("request %d: got %q, want %q", i, got, c.want)
		}
	}
	if _, _, err := answers.Next(); err != io.EOF {
		t.Errorf("after the last answer: got %v", err)
	}
}

func TestPipeAllocatesNothingForAValidRecord(t *testing.T) {
	s := pipeService(t)
	schemas, err := s.openSchemas(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	p := &pipe{}
	if p.validator, err = s.validator(t.Context(), schemas, p); err != nil {
		t.Fatal(err)
	}
	const records = 1000
	requests := bytes.Repeat(append(requestFrame("orders", pipeEvent, "o", "trace", "1"), requestFrame("added", "{}", unknownField)...), records/2)
	allocations := testing.AllocsPerRun(3, func() { p.serve(bytes.NewReader(requests), io.Discard, "shop") })
	if allocations > 20 && !raceDetector() {
		t.Errorf("%v allocations for %d records, want only those of the buffers", allocations, records)
	}
}

func TestPipeHasNoVerdictWithoutTheSchema(t *testing.T) {
	_, registry := remoteWithIDs(t)
	cfg := config.Default()
	cfg.Registry.URL = registry.URL
	s := Service{Topics: []string{"orders=order.paid"}, Failed: func(error) {}}
	s.UseRegistryDefaults(func(string) bool { return false })
	in, requests := io.Pipe()
	defer requests.Close()
	replies, out := io.Pipe()
	go func() { out.CloseWithError(ServePipe(t.Context(), cfg, s, in, out)) }()
	answers := &frames.Reader{From: bufio.NewReader(replies)}
	if got := pipeAnswer(t, answers); got != "ready|events|" {
		t.Fatalf("the first frame is %q", got)
	}
	expect := func(value, kind string) {
		t.Helper()
		requests.Write(requestFrame("unlisted", value, nullField))
		if got := pipeAnswer(t, answers); strings.Split(got, "|")[0] != kind {
			t.Errorf("%q: got %q, want the kind %q", value, got, kind)
		}
	}
	expect("\x00\x00\x00\x00\x07{}", "")
	expect("\x00\x00\x00\x00\x07[]", "invalid")
	expect("\x00\x00\x00\x00\x08{}", "invalid")
	expect("{}", "invalid")
	registry.Close()
	expect("\x00\x00\x00\x00\x09{}", "error")
	expect("\x00\x00\x00\x00\x07{}", "")
}

func TestPipeWithARegistry(t *testing.T) {
	const framed = "\x00\x00\x00\x00\x07"
	for name, c := range map[string]struct {
		isDown, noBundle bool
		request          []any
		want             string // the start of the answer, which ends in a full stop
	}{
		"known id":                {request: []any{"listed", framed + "{}", "k"}, want: "."},
		"invalid record":          {request: []any{"listed", framed + "[]", "k"}, want: "invalid|"},
		"unlisted topic":          {request: []any{"other", framed + "{}", "k"}, want: "invalid|"},
		"outage":                  {isDown: true, request: []any{"listed", framed + "{}", "k"}, want: "warning|envelope/header-known|||."},
		"cut record in an outage": {isDown: true, request: []any{"listed", framed + "{", "k"}, want: "invalid|"},
		"dead letter":             {noBundle: true, request: []any{"other", "text", "k", "__connect.errors.topic", "t"}, want: "warning|envelope/payload-unchecked|||."},
	} {
		t.Run(name, func(t *testing.T) {
			_, registry := remoteWithIDs(t)
			cfg, s := config.Default(), pipeService(t)
			cfg.Registry.URL, s.RequireAll = registry.URL, !c.noBundle
			if c.isDown {
				registry.Close()
			}
			if c.noBundle {
				s.Bundle = ""
			}
			s.UseRegistryDefaults(func(string) bool { return false })
			var out bytes.Buffer
			if err := ServePipe(t.Context(), cfg, s, bytes.NewReader(requestFrame(c.request...)), &out); err != nil {
				t.Fatal(err)
			}
			answers := &frames.Reader{From: bufio.NewReader(&out), Limit: 1 << 20}
			pipeAnswer(t, answers)
			if got := pipeAnswer(t, answers) + "."; !strings.HasPrefix(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestPipeLogsAnOutageOnce(t *testing.T) {
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	defer registry.Close()
	t.Setenv("EVCTL_REGISTRY_TOKEN", "s3cret")
	cfg, s, log := config.Default(), pipeService(t), ""
	cfg.Registry.URL, s.Failed = registry.URL, func(err error) { log += err.Error() }
	s.UseRegistryDefaults(func(string) bool { return false })
	requests := append(requestFrame("listed", "\x00\x00\x00\x00\x07{}", "k"), requestFrame("listed", "\x00\x00\x00\x00\x08{}", "k")...)
	if err := ServePipe(t.Context(), cfg, s, bytes.NewReader(requests), io.Discard); err != nil {
		t.Fatal(err)
	}
	if strings.Count(log, "cannot fetch") != 1 || !strings.Contains(log, "401") || strings.Contains(log, "s3cret") {
		t.Errorf("got %q, want the cause once, without the token", log)
	}
}

// raceDetector reports whether the race detector is on, under which pools drop what they hold.
func raceDetector() bool {
	info, _ := debug.ReadBuildInfo()
	return slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

func TestPipeWithAMockLogsOnlyTheUncheckedTopic(t *testing.T) {
	var log []string
	s := pipeService(t)
	s.Unchecked, s.Failed = []string{"*"}, func(err error) { log = append(log, err.Error()) }
	if _, err := s.ParseRegistry("mock://tests"); err != nil {
		t.Fatal(err)
	}
	requests := append(requestFrame("prod.listed", "text", nullField), requestFrame("listed", "\x00\x00\x00\x00\x07{}", nullField)...)
	if err := ServePipe(t.Context(), nil, s, bytes.NewReader(bytes.Repeat(requests, 3)), io.Discard); err != nil {
		t.Fatal(err)
	}
	if len(log) != 1 || !strings.Contains(log[0], `"prod.listed"`) || !strings.HasSuffix(log[0], "added, compacted, listed") {
		t.Errorf("got %q", log)
	}
}
