package validate

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/prommetrics"
	"github.com/evctl/evctl/envelope/serve"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/tlsfiles"
	"github.com/evctl/evctl/internal/app/usage"
)

// A Service configures the validation server.
type Service struct {
	Role         envelope.Role
	Address      string // see serve.Listen
	Users        []int  // see serve.Options
	TLS          tlsfiles.Files
	Grace        time.Duration   // see serve.Options
	Bundle       string          // if set, the file that gives the schemas and settings
	Topics       []string        // TOPIC=SUBJECT, in addition to the topics of the bundle or the configuration
	Unchecked    []string        // topics with envelope.TopicOptions.Unchecked
	AnyPlain     bool            // a topic that is not listed may hold plain records with a schema id
	Refresh      time.Duration   // interval between reloads of the schemas; 0 loads them once
	FetchTimeout time.Duration   // see envelope.Options
	RequireAll   bool            // see envelope.Options
	Ready        func(at string) // called when clients can connect
	Failed       func(error)     // called for a schema that cannot be loaded, a failed reload, and the warnings of records

	ignoresIDs bool // the serializer's registry is a mock
}

// ParseRegistry reads the value of --registry. Beside a bundle, an empty address and Confluent's
// mock:// name no registry, and give the zero value.
func (s *Service) ParseRegistry(address string) (sources.Address, error) {
	s.ignoresIDs = strings.HasPrefix(address, "mock://")
	switch {
	case s.Bundle != "" && (s.ignoresIDs || strings.TrimSpace(address) == ""):
		return sources.Address{}, nil
	case s.ignoresIDs:
		return sources.Address{}, usage.Errorf("add a bundle, which evctl bundle writes", "a mock:// registry has no schemas")
	}
	return sources.ParseAddress(address)
}

// UseRegistryDefaults sets the defaults of --registry. isSet reports whether a flag was given.
func (s *Service) UseRegistryDefaults(isSet func(flag string) bool) {
	if !isSet("fetch-timeout") {
		s.FetchTimeout = 2 * time.Second
	}
	if s.Bundle != "" { // the bundle has the settings, and the registry only resolves ids
		return
	}
	s.AnyPlain = true
	if !isSet("refresh") {
		s.Refresh = 5 * time.Minute
	}
}

// Serve validates the records that clients send, until ctx is done. With a bundle, cfg
// only names the registry that resolves ids, and may be nil.
func Serve(ctx context.Context, cfg *config.Config, s Service) (err error) {
	schemas, err := s.openSchemas(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, schemas.close()) }()
	registry := prometheus.NewRegistry()
	metrics, err := prommetrics.New(registry)
	if err != nil {
		return err
	}
	v, err := s.validator(ctx, schemas, metrics)
	if err != nil {
		return err
	}
	options := serve.Options{
		MaxBytes: v.MaxBytes(), Users: s.Users, Grace: s.Grace,
		Metrics: promhttp.HandlerFor(registry, promhttp.HandlerOpts{}),
	}
	if options.TLS, err = s.TLS.Config(tls.RequireAndVerifyClientCert, s.Failed); err != nil {
		return usage.Wrap(err, "")
	}
	listener, err := serve.Listen(s.Address, options)
	if err != nil {
		return usage.Wrap(err, "")
	}
	s.Ready(listener.Addr().String())
	validate := func(topic string, headers []envelope.Header, value []byte) error {
		return v.ValidateForTopic(s.Role, topic, headers, value)
	}
	options.Keyed = func(topic string, key []byte, headers []envelope.Header, value []byte) error {
		return v.ValidateKafkaRecord(s.Role, topic, key, headers, value)
	}
	return serve.Records(ctx, listener, validate, options)
}

// An observer is told about each record, and about each attempt to load schemas.
type observer interface {
	Observe(envelope.Judgement)
	ObserveLoad(envelope.LoadReport)
}

// validator loads the schemas, and refreshes them until ctx is done. The ids of local schemas are
// a second step, so that the server starts while the remote registry is down.
func (s Service) validator(ctx context.Context, schemas *servedSchemas, metrics observer) (*envelope.Validator, error) {
	if err := requireSchema(ctx, schemas.source, s.Role.Schema()); err != nil {
		return nil, err
	}
	problems := problemLog{failed: s.Failed}
	options := schemas.options
	var err error
	if options.Topics, err = s.topics(options.Topics); err != nil {
		return nil, err
	}
	options.FetchTimeout = s.FetchTimeout
	options.RequireAll = s.RequireAll
	options.Logger = slog.New(warningHandler{slog.DiscardHandler, s.Failed})
	options.Observer = metrics.Observe
	options.LoadObserver = func(r envelope.LoadReport) {
		metrics.ObserveLoad(r)
		problems.report(r.Problems)
		if r.UnenforcedRules != "" {
			s.Failed(errors.New(r.UnenforcedRules))
		}
		if len(r.Superseded) > 0 {
			problems.superseded.Do(func() { s.Failed(errors.New(supersededNote(r.Superseded))) })
		}
	}
	v, err := envelope.NewValidator(ctx, schemas.source, options)
	if err != nil {
		return nil, err
	}
	if schemas.withIDs != nil {
		if err := v.Refresh(ctx, schemas.withIDs); err != nil {
			s.Failed(err)
		}
	}
	if s.Refresh > 0 {
		go v.RefreshEvery(ctx, s.Refresh, schemas.reopen, s.Failed)
	}
	return v, nil
}

// topics returns the listed topics together with those of the flags.
func (s Service) topics(listed map[string]envelope.TopicOptions) (map[string]envelope.TopicOptions, error) {
	topics := map[string]envelope.TopicOptions{}
	if s.AnyPlain {
		topics["*"] = envelope.TopicOptions{Plain: true}
	}
	maps.Copy(topics, listed)
	for _, topic := range s.Unchecked {
		if topic == "" || strings.ContainsAny(strings.TrimSuffix(topic, "*"), "*=, ") {
			return nil, usage.Errorf("want one topic, a prefix that ends in *, or *", "invalid value %q for --unchecked", topic)
		}
		topics[topic] = envelope.TopicOptions{Unchecked: true}
	}
	subjects := map[string][]string{}
	for _, pair := range s.Topics {
		topic, subject, _ := strings.Cut(pair, "=")
		if topic == "" || subject == "" {
			return nil, usage.Errorf("want TOPIC=SUBJECT, such as orders=order.paid", "invalid value %q for --topic", pair)
		}
		if slices.Contains(s.Unchecked, topic) {
			return nil, usage.Errorf("remove one of the two", "the topic %q has a subject and is also unchecked", topic)
		}
		if !slices.Contains(subjects[topic], subject) {
			subjects[topic] = append(subjects[topic], subject)
		}
		topics[topic] = envelope.TopicOptions{Subject: strings.Join(subjects[topic], ","), Tombstones: topics[topic].Tombstones}
	}
	return topics, nil
}

// A warningHandler passes on the log entries about the warnings of records, which name a rule, those
// about unchecked topics, and the one entry of an outage, which names a retry.
// It drops the others, since the problems of schemas come through the LoadObserver.
type warningHandler struct {
	slog.Handler
	failed func(error)
}

func (warningHandler) Enabled(context.Context, slog.Level) bool { return true }

func (h warningHandler) Handle(_ context.Context, entry slog.Record) error {
	attrs := map[string]slog.Value{}
	for attr := range entry.Attrs {
		attrs[attr.Key] = attr.Value
	}
	if rule, ok := attrs["rule"]; ok {
		h.failed(fmt.Errorf("warning: %s Records since the last warning: %s, the last of subject %q [%s]", attrs["problem"], attrs["records"], attrs["last_subject"], rule))
	}
	if configured, ok := attrs["configured_topics"]; ok {
		h.failed(fmt.Errorf("warning: topic %q: %s; configured topics: %s", attrs["topic"], strings.TrimPrefix(entry.Message, "evctl: "), configured))
	}
	if _, ok := attrs["retry_after"]; ok {
		h.failed(fmt.Errorf("warning: cannot fetch %s: %s", attrs["schema"], attrs["error"]))
	}
	return nil
}

// A problemLog reports a schema's problem once, and not again at every refresh.
type problemLog struct {
	failed func(error)
	last   sync.Map // the message, by evctl.SchemaRef

	superseded sync.Once
}

func (l *problemLog) report(problems []envelope.LoadProblem) {
	for _, p := range problems {
		if last, _ := l.last.Swap(p.Ref, p.Error()); last != p.Error() {
			l.failed(p)
		}
	}
}
