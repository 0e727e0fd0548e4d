package validate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/app/dump"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/kafka"
)

// A Topic is a time range of a Kafka topic. A zero From is the start of the topic,
// a zero To its current end.
type Topic struct {
	Brokers  []string // host:port
	Name     string
	Group    string                   // consumer group; if empty, no offsets are committed
	From, To time.Time                // record timestamps: From is inclusive, To exclusive
	Environ  func(name string) string // looks up TLS and SASL settings; see package kafka
}

// ParseTopic parses kafka://HOST:PORT,…/TOPIC. isTopic is false if the text does not
// start with kafka://.
func ParseTopic(text string) (t Topic, isTopic bool, err error) {
	rest, isTopic := strings.CutPrefix(text, "kafka://")
	if !isTopic {
		return Topic{}, false, nil
	}
	if strings.Contains(rest, "@") { // no topic name has one
		return Topic{}, true, usage.Wrap(errors.New("the address must not contain credentials"), "set "+kafka.EnvUser+" and "+kafka.EnvPassword)
	}
	brokers, name, ok := strings.Cut(rest, "/")
	if name, err = url.PathUnescape(name); err != nil || !ok || brokers == "" || name == "" || strings.ContainsAny(name, "/?") {
		return Topic{}, true, usage.Wrap(fmt.Errorf("%s is not a valid topic address", text), "want kafka://HOST:PORT,HOST:PORT/TOPIC")
	}
	return Topic{Brokers: strings.Split(brokers, ","), Name: name}, true, nil
}

// Partitions checks the partitions of a topic concurrently, each as a separate
// stream. Options.Limit applies to each partition.
func Partitions(ctx context.Context, cfg *config.Config, topic Topic, o Options) (report.Report, error) {
	client, err := kafka.Dial(topic.Brokers, brokerSettings(cfg), topic.Environ)
	if err != nil {
		return report.Report{}, usage.Wrap(err, "see kafka in evctl.yaml and EVCTL_KAFKA_… in the environment")
	}
	defer client.Close()
	ranges, err := client.Ranges(ctx, topic.Name, topic.From, topic.To)
	if errors.Is(err, kafka.ErrUnknownTopic) {
		return report.Report{}, usage.Wrap(err, "brokers also report this when the user has no access to the topic")
	}
	if err != nil {
		return report.Report{}, err
	}
	return execute(ctx, cfg, o, len(ranges), func(ctx context.Context, r *run) error {
		t := &topicRun{run: r, topic: topic, workers: max(1, runtime.GOMAXPROCS(0)/len(ranges))}
		read := func() error { return client.Read(ctx, topic.Name, ranges, t.checkPartition) }
		if topic.Group != "" {
			read = func() error { return client.Share(ctx, topic.Group, topic.Name, ranges, t.checkPartition) }
		}
		err := read()
		t.merge()
		if err != nil && len(t.found.findings) > 0 { // no report follows, and a group has committed these records
			first := t.found.findings[0]
			err = fmt.Errorf("%w; findings before the failure: %d, the first at %s [%s]", err, len(t.found.findings)+t.found.omitted, first.Position.File, first.Rule)
		}
		return err
	})
}

// brokerSettings returns the Kafka settings of the configuration, which may be nil.
func brokerSettings(cfg *config.Config) kafka.Settings {
	if cfg == nil {
		return kafka.Settings{}
	}
	t, s := cfg.Kafka.TLS, cfg.Kafka.SASL
	return kafka.Settings{
		Properties: cfg.Path(cfg.Kafka.Properties),
		TLS:        t.Enabled, CA: cfg.Path(t.CA), Cert: cfg.Path(t.Cert), Key: cfg.Path(t.Key),
		Mechanism: s.Mechanism, User: s.User, Extensions: s.Extensions,
		Password: kafka.Secret{Env: s.PasswordEnv, File: cfg.Path(s.PasswordFile)},
		Token:    kafka.Secret{Env: s.TokenEnv, File: cfg.Path(s.TokenFile)},
	}
}

// A topicRun is a run over the partitions of a topic.
type topicRun struct {
	*run
	topic      Topic
	workers    int         // per partition
	stop       atomic.Bool // set by FailFast
	mu         sync.Mutex
	partitions []*partition
}

// A partition holds the results of one assignment of a partition.
type partition struct {
	*kafka.Reader
	name  string
	found collector
	sum   envelope.Summary
}

func (t *topicRun) checkPartition(ctx context.Context, r *kafka.Reader) error {
	p := &partition{Reader: r, name: fmt.Sprintf("%s/%d", t.topic.Name, r.Partition)}
	t.mu.Lock()
	t.partitions = append(t.partitions, p)
	t.mu.Unlock()
	var headers []envelope.Header // of the last record
	stream := envelope.Stream{
		Name: p.name, Workers: t.workers, Limit: t.Limit, Sample: t.Sample, Unordered: t.Unordered, FailFast: t.FailFast,
		Framed: true,
		Records: func() (envelope.Record, error) {
			record, err := r.Next()
			if err == nil && t.stop.Load() {
				err = errStopped
			}
			t.bytesRead.Add(int64(len(record.Value)))
			headers = headers[:0]
			for key, value := range record.Headers() {
				headers = append(headers, envelope.Header{Key: key, Value: value})
			}
			return envelope.Record{Text: record.Value, Header: record.Header(wire.Header), Headers: headers, Line: int(record.Offset) + 1,
				Offset: record.Offset, Next: record.Offset + 1, Last: record.Last}, err
		},
		Place:    func(line int) (string, int) { return fmt.Sprintf("%s@%d", p.name, line-1), 1 },
		Progress: func(sum envelope.Summary, next int64) { t.advance(p, sum, next) },
	}
	wrappers := dump.Counts{}
	stream.Records = dump.Unwrap(stream.Records, wrappers)
	t.configure(&stream, wrappers)
	sum, err := t.checker.Read(ctx, stream, p.found.add)
	t.mu.Lock()
	p.sum = sum
	t.mu.Unlock()
	switch stopped := t.FailFast && sum.Invalid > 0; {
	case errors.Is(err, errStopped):
		return nil
	case err != nil:
		return fmt.Errorf("validate %s: %w", t.topic.Name, err)
	case stopped:
		t.stop.Store(true)
	case t.Limit == 0 || sum.Events < t.Limit:
		r.Done(r.Reached())
	}
	return nil
}

// errStopped ends the other partitions when FailFast stops one.
var errStopped = errors.New("an invalid event was found in another partition")

// advance records the offset up to which a partition has been checked.
func (t *topicRun) advance(p *partition, sum envelope.Summary, next int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p.sum = sum
	if next > 0 {
		p.Done(next)
	}
	if t.Progress == nil {
		return
	}
	progress := Progress{Bytes: t.bytesRead.Load()}
	for _, p := range t.partitions {
		progress.Events += p.sum.Events
		progress.Invalid += p.sum.Invalid
	}
	t.Progress(progress)
}

// merge combines the results in partition order.
func (t *topicRun) merge() {
	t.noteSkippedOrder()
	slices.SortStableFunc(t.partitions, func(a, b *partition) int {
		return cmp.Or(cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.From, b.From))
	})
	for _, p := range t.partitions {
		t.sum.Add(p.sum)
		t.found.omitted += p.found.omitted
		for _, f := range p.found.findings {
			t.found.add(f)
		}
		if n := p.Silent(); n > 0 {
			t.notes = append(t.notes, fmt.Sprintf("%s: the last %d offsets before %d have no records, because the topic is compacted", p.name, n, p.To))
		}
		if p.Skipped > 0 {
			t.notes = append(t.notes, fmt.Sprintf("%s: group %s skips %d offsets before %d, because of --from or retention", p.name, t.topic.Group, p.Skipped, p.From))
		}
		if p.Reached() < p.To {
			t.notes = append(t.notes, fmt.Sprintf("%s was not read up to its end offset %d", p.name, p.To))
		}
	}
}

// ParseTime parses an RFC 3339 time, a date, or a duration before now such as 24h.
// Empty text is the zero time.
func ParseTime(text string, now time.Time) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	if ago, err := time.ParseDuration(text); err == nil && ago >= 0 {
		return now.Add(-ago), nil
	}
	for _, layout := range []string{time.RFC3339, time.DateOnly} {
		if t, err := time.Parse(layout, text); err == nil {
			return t, nil
		}
	}
	return time.Time{}, usage.Wrap(errors.New(text+" is not a valid time"), "want 2026-03-01T09:30:00Z, 2026-03-01, or a duration before now such as 24h")
}
