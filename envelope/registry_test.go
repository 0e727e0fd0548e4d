package envelope_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/wire"
)

// A memoryRegistry is a remote registry for tests with a fake clock. Change its fields only
// while no request runs.
type memoryRegistry struct {
	schemas  []*evctl.Schema
	deleted  *evctl.Schema
	denied   string // a subject
	down     bool
	delay    time.Duration
	requests atomic.Int64
}

func (r *memoryRegistry) register(subject string, format evctl.Format, text string) *evctl.Schema {
	s := &evctl.Schema{Format: format, File: subject + format.Ext(), Text: []byte(text), ID: uint32(len(r.schemas) + 1)}
	s.SchemaRef = evctl.SchemaRef{Registry: "events", Subject: subject}
	r.schemas = append(r.schemas, s)
	for _, other := range r.schemas {
		if other.Subject == subject {
			s.Version++
		}
	}
	return s
}

func (r *memoryRegistry) query(matches func(*evctl.Schema) bool) ([]*evctl.Schema, error) {
	r.requests.Add(1)
	time.Sleep(r.delay)
	if r.down {
		return nil, errors.New("connection refused")
	}
	return slices.DeleteFunc(slices.Clone(r.schemas), func(s *evctl.Schema) bool { return s == r.deleted || !matches(s) }), nil
}

func (r *memoryRegistry) Subjects(context.Context) (subjects []string, err error) {
	first, err := r.query(func(s *evctl.Schema) bool { return s.Version == 1 })
	for _, s := range first {
		subjects = append(subjects, s.Subject)
	}
	return subjects, err
}

func (r *memoryRegistry) Versions(_ context.Context, subject string) ([]*evctl.Schema, error) {
	if subject == r.denied {
		return nil, errors.New("forbidden")
	}
	return r.query(func(s *evctl.Schema) bool { return s.Subject == subject })
}

func (r *memoryRegistry) Get(ctx context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	versions, err := r.Versions(ctx, ref.Subject)
	if err != nil {
		return nil, err
	}
	for _, s := range slices.Backward(versions) {
		if slices.Contains([]int{0, s.Version}, ref.Version) && slices.Contains([]string{"", s.Registry}, ref.Registry) {
			return s, nil
		}
	}
	return nil, evctl.ErrNotFound
}

func (r *memoryRegistry) Called(_ context.Context, name wire.Name) ([]*evctl.Schema, error) {
	return r.query(func(s *evctl.Schema) bool { return s.ID == name.ID })
}

// listed has a registry's schemas and ids, as a bundle does, and cannot be asked for more.
type listed struct{ evctl.Source }

func (l listed) Subjects() []string {
	subjects, _ := l.Source.(*memoryRegistry).Subjects(context.Background())
	return subjects
}

// A loadLog collects what a validator says about loading.
type loadLog struct {
	text    bytes.Buffer
	mu      sync.Mutex
	results []string
}

func (l *loadLog) watch(o envelope.Options) envelope.Options {
	o.Logger = slog.New(slog.NewTextHandler(&l.text, nil))
	o.LoadObserver = func(r envelope.LoadReport) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.results = append(l.results, fmt.Sprint(r.Result(), len(r.Problems)))
	}
	return o
}

func wantRule(t *testing.T, v *envelope.Validator, value, want string) {
	t.Helper()
	err := v.ValidateForTopic(envelope.Writer(), "plain.a", nil, []byte(value))
	if strings.TrimPrefix(brokenRule(err), "envelope/") != want {
		t.Errorf("%q: got %v, want %q", value, err, want)
	}
}

func TestStartUpNamesWhatDoesNotLoad(t *testing.T) {
	registry := recordRegistry()
	registry.register("order.broken", evctl.JSON, `{"$ref":"missing.json"}`)
	registry.register("shared.enums", evctl.Protobuf, `syntax = "proto3"; enum E { A = 0; }`)
	registry.denied = "paid.avro"
	var log loadLog
	options := log.watch(envelope.Options{Topics: map[string]envelope.TopicOptions{"a": {Subject: "order.misspelt"}}})
	v := newValidator(t, registry, options)
	options.RequireAll = true
	_, err := envelope.NewValidator(t.Context(), registry, options)
	for _, name := range []string{"order.broken@1", "paid.avro", "order.misspelt"} {
		if !strings.Contains(log.text.String(), name) || !strings.Contains(fmt.Sprint(err), name) {
			t.Errorf("%s is not named in both\n%s%v", name, &log.text, err)
		}
	}
	if !slices.Equal(log.results, []string{"partial3"}) {
		t.Errorf("observed %v", log.results)
	}
	wantRule(t, v, jsonEvent("paid.json", `{"id":"a"}`), "")
	wantRule(t, v, jsonEvent("order.broken", `{}`), "payload-unchecked")
	wantRule(t, v, jsonEvent("paid.avro", `"AA=="`), "payload-unchecked")
}

func TestRefreshKeepsWhatIsLoaded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := &memoryRegistry{}
		registry.register("order.paid", evctl.JSON, `{"required":["one"]}`)
		second := registry.register("order.paid", evctl.JSON, `{"required":["two"]}`)
		registry.register("order.lost", evctl.JSON, `{}`)
		var log loadLog
		v := newValidator(t, registry, log.watch(envelope.Options{Topics: map[string]envelope.TopicOptions{"*": {Subject: "order.paid"}}}))
		for _, change := range []func(){
			func() { registry.deleted = second },
			func() { registry.down = true },
			func() { registry.down, registry.denied = false, "order.paid" },
			func() { registry.denied = "" },
		} {
			change()
			ctx, stop := context.WithTimeout(t.Context(), 90*time.Second)
			v.RefreshEvery(ctx, time.Minute, nil, nil)
			stop()
			wantRule(t, v, prefix(2)+`{"two":2}`, "")
			wantRule(t, v, `{"one":1}`, "") // a deleted version is not the latest
		}
		if want := []string{"ok0", "partial1", "failed0", "partial1", "partial1"}; !slices.Equal(log.results, want) {
			t.Errorf("observed %v, want %v", log.results, want)
		}
	})
}

func fetchOptions() envelope.Options {
	options := recordOptions()
	options.FetchTimeout, options.Logger = time.Second, slog.New(slog.DiscardHandler)
	return options
}

func TestFetchLearnsNewSchemasOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := recordRegistry()
		v, without := newValidator(t, registry, fetchOptions()), newValidator(t, registry, recordOptions())
		registry.delay = time.Millisecond
		registry.requests.Store(0)
		for range 100 { // more than the limit, which spares fetches that succeed
			record := prefix(registry.register("order.new", evctl.Avro, avroPaid).ID) + "\x02a"
			var senders sync.WaitGroup
			for range 4 {
				senders.Go(func() { wantRule(t, v, record, "") })
			}
			senders.Wait()
			wantRule(t, without, record, "event-json")
		}
		wantRule(t, v, avroEvent("order.new", "\x00\x02a"), "")
		if n := registry.requests.Load(); n != 102 {
			t.Errorf("%d requests, want one for each id, the envelope's too, and one for the subject", n)
		}
	})
}

func TestUnknownIDsDoNotFloodTheRegistry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := recordRegistry()
		v := newValidator(t, registry, fetchOptions())
		registry.requests.Store(0)
		start := time.Now()
		for i := range uint32(5000) {
			time.Sleep(2 * time.Millisecond)
			if v.ValidateForTopic(envelope.Writer(), "plain.a", nil, []byte(prefix(9+i)+"\x02a")) == nil {
				t.Fatalf("id %d is valid", 9+i)
			}
		}
		elapsed := time.Since(start) // includes any wait for a fetch, during which the limiter refills
		if n := registry.requests.Load(); float64(n) > 32+2*elapsed.Seconds() {
			t.Errorf("%d requests in %s", n, elapsed)
		}
		time.Sleep(time.Second)
		wantRule(t, v, prefix(registry.register("order.new", evctl.Avro, avroPaid).ID)+"\x02a", "")
	})
}

func TestSlowRegistryDelaysOneRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := recordRegistry()
		v := newValidator(t, registry, fetchOptions())
		record := prefix(registry.register("order.new", evctl.Avro, avroPaid).ID) + "\x02a"
		registry.delay = 10 * time.Second
		start := time.Now()
		for range 5 {
			wantRule(t, v, record, "payload-unchecked")
		}
		if waited := time.Since(start); waited != time.Second {
			t.Errorf("waited %s on the fake clock, want FetchTimeout", waited)
		}
		time.Sleep(registry.delay)
		wantRule(t, v, record, "")
	})
}

func TestObservingNeverWaitsForTheRegistry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := recordRegistry()
		registry.down = true
		options := fetchOptions()
		if _, err := envelope.NewValidator(t.Context(), registry, options); err == nil {
			t.Error("an enforcing validator starts without schemas")
		}
		var rules []string
		options.Mode = envelope.Observe
		options.Observer = func(j envelope.Judgement) { rules = append(rules, j.Rule()) }
		v := newValidator(t, registry, options)
		registry.down, registry.delay = false, time.Millisecond
		for range 2 {
			start := time.Now()
			wantRule(t, v, prefix(2)+"\x02a", "")
			if time.Since(start) > 0 {
				t.Error("the record waited")
			}
			time.Sleep(time.Second)
		}
		if !slices.Equal(rules, []string{"envelope/payload-unchecked", ""}) {
			t.Errorf("observed %q", rules)
		}
	})
}

func TestStartUpNamesAMisplacedFile(t *testing.T) {
	files, err := envelope.FromFS(fstest.MapFS{"events/order.paid/1.avsc": {Data: []byte(avroPaid)}, "events/order.lost.avsc": {Data: []byte(avroPaid)}})
	if err != nil {
		t.Fatal(err)
	}
	_, err = envelope.NewValidator(t.Context(), files, envelope.Options{RequireAll: true})
	if !strings.Contains(fmt.Sprint(err), "order.lost.avsc") {
		t.Errorf("got %v", err)
	}
}

func TestBrokenHistoryIsNoProblem(t *testing.T) {
	registry := &memoryRegistry{}
	registry.register("order.paid", evctl.JSON, `{"type":`)
	registry.register("order.paid", evctl.JSON, `{}`)
	var log loadLog
	v := newValidator(t, registry, log.watch(envelope.Options{RequireAll: true}))
	if !strings.Contains(log.text.String(), "order.paid@1") || !slices.Equal(log.results, []string{"ok0"}) {
		t.Errorf("observed %v, and logged %s", log.results, &log.text)
	}
	wantRule(t, v, jsonEvent("order.paid", `{}`), "payload-unchecked")
}

// A retry topic gets the schemas of its main topic, with the same ids.
func TestFetchLearnsAnotherSubjectOfAnID(t *testing.T) {
	registry := &memoryRegistry{}
	options := fetchOptions()
	options.FetchTimeout = time.Minute
	options.Topics = map[string]envelope.TopicOptions{"orders": {Subject: "orders-value"}, "retry": {Subject: "retry-value"}}
	v := newValidator(t, registry, options)
	for _, topic := range []string{"orders", "retry"} {
		registry.register(topic+"-value", evctl.Avro, avroPaid).ID = 1
		if err := v.ValidateForTopic(envelope.Writer(), topic, nil, []byte(prefix(1)+"\x02a")); err != nil {
			t.Errorf("%s: %v", topic, err)
		}
	}
}

func TestUnknownIDIsNotReadAsAvro(t *testing.T) {
	registry := &memoryRegistry{}
	registry.register("six", evctl.Avro, `{"type":"fixed","name":"Six","size":6}`)
	registry.register("six", evctl.Avro, `{"type":"fixed","name":"Six","size":6,"doc":"not pushed yet"}`).ID = 0
	v := newValidator(t, registry, envelope.Options{Topics: map[string]envelope.TopicOptions{"*": {Subject: "six"}}})
	wantRule(t, v, "123456", "")
	wantRule(t, v, prefix(2)+"6", "payload-valid")
}
