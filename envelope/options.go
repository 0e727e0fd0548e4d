package envelope

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/evctl/evctl"
)

// DefaultMaxBytes is the default for Options.MaxBytes. It is below the 1 MiB that
// brokers accept by default.
const DefaultMaxBytes = 900_000

// Options configure a Checker or a Validator. With the zero value, events are
// validated for a producer under the lenient policy, the envelope version is detected
// per event, and a stream may contain redeliveries.
type Options struct {
	Semantics evctl.Semantics // must match those of the compatibility check
	// Policies overrides the policy for individual subjects.
	Policies map[string]evctl.Policy
	// Modes holds the compatibility modes by subject; no entry means FULL. A writer's record under
	// an id that the bundle lacks must be readable with the latest bundled version. If the mode
	// does not promise that, an unreadable record passes with a warning.
	Modes map[string]evctl.Mode
	// RegistryContext is the Confluent context that a bundle stores for [Files.WithRegistry].
	RegistryContext string

	Registry string // first part of each schema_ref; empty accepts any
	Version  int    // 2: every event must use envelope version 2
	// MaxBytes is the largest event, in bytes as written. A larger one is
	// reported and not parsed. 0 means DefaultMaxBytes.
	MaxBytes int
	// CloudEvents says whether CloudEvents are valid too, and how they are ordered.
	CloudEvents CloudEvents
	Role        Role
	Origin      Origin
	// Topics allows records without an envelope, and tombstones, by topic. A key that ends
	// in * is a prefix, and the longest match applies. The key "*" also matches records
	// whose topic is not known.
	Topics map[string]TopicOptions
	// EventTypes holds the subject of each event type that is not a subject's name.
	EventTypes map[string]string
	// MatchEventTypes lets any other type find the only subject with the same words: order.shipped
	// finds OrderShipped or order-shipped. A bundle's EventTypes and MatchEventTypes always apply.
	MatchEventTypes bool
	// Rules changes severities, by rule id. Off drops the finding.
	Rules map[string]evctl.Severity
	// Mode selects what a Validator does with an invalid event.
	Mode Mode
	// Rate is the fraction of events that mode Sample validates, greater than 0 and at
	// most 1. The choice depends only on the event id, so a retry, a relay and a consumer
	// with the same rate validate the same events.
	Rate float64
	// Observer, if set, is called for each event that a Validator validates. It runs on
	// the validating goroutine, so it must be fast and safe for concurrent use. Packages
	// envelope/prommetrics and envelope/otelmetrics provide observers.
	Observer func(Judgement)
	// LoadObserver, if set, is called after each attempt of a Validator to load schemas.
	// It must be safe for concurrent use.
	LoadObserver func(LoadReport)
	// Logger receives a warning for each schema that a Validator cannot load. It also receives
	// the [Warnings] of records, at most once a minute for each rule, without keys or
	// values, and names once each subject with protovalidate rules or Confluent rule sets, and
	// the first 100 topics that only "*" leaves unchecked. nil means slog.Default().
	Logger *slog.Logger
	// RequireAll makes NewValidator fail on any [LoadProblem]. Nothing is then left to be
	// loaded on demand.
	RequireAll bool
	// FetchTimeout, if positive, lets a Validator ask the source of NewValidator for a
	// schema id or version that is not loaded. In mode Enforce, a record waits at most this
	// long. In the other modes no record waits: it is unchecked until the schema arrives.
	// The Validator asks for the same id at most every 5 seconds. After 32 fetches in a
	// burst have found nothing, it allows 2 such fetches a second.
	//
	// With a remote registry, only the subjects that Topics or the caller of NewValidator names
	// are loaded at start-up, and any other when a record needs it.
	FetchTimeout time.Duration
	// Redact omits the values of events from messages. Types and member names remain.
	Redact bool
	// Window is the number of recent events that a stream remembers, to distinguish
	// redeliveries from conflicts. Each takes at most 150 bytes. 0 means DefaultWindow.
	Window int
	// Aggregates is the number of aggregates that a stream tracks. Each takes at most 85
	// bytes. 0 means DefaultAggregates.
	Aggregates int
}

func (o Options) withDefaults() Options {
	for _, n := range []struct {
		value *int
		unset int
	}{{&o.MaxBytes, DefaultMaxBytes}, {&o.Window, DefaultWindow}, {&o.Aggregates, DefaultAggregates}} {
		if *n.value <= 0 {
			*n.value = n.unset
		}
	}
	return o
}

// semantics returns those that hold for the payloads of a subject.
func (o Options) semantics(subject string) evctl.Semantics {
	s := o.Semantics
	if policy, ok := o.Policies[subject]; ok {
		s.Policy = policy
	}
	return s
}

// A Role selects whether an event is validated for its producer or for a consumer. The
// zero value is Writer().
type Role struct {
	reads bool
	with  evctl.SchemaRef
}

// Writer returns the producer's role. The event must be valid and, under the lenient
// policy, contain only fields that its schema declares.
//
// In a union whose branches a constant tells apart, the declared fields are those of the event's
// own branch. Under both policies, an x-extensible-enum allows only its listed values. The list
// restricts only values of the JSON types that appear in it.
func Writer() Role { return Role{} }

// Reader returns the role of a consumer that reads with the given schema. Under the
// lenient policy, fields that the schema does not declare are ignored. The zero ref
// means the schema that each event names; version 0 means the latest version.
func Reader(with evctl.SchemaRef) Role { return Role{reads: true, with: with} }

// Schema returns the ref that was passed to Reader, or the zero ref.
func (r Role) Schema() evctl.SchemaRef { return r.with }

func (r Role) String() string {
	if r.reads {
		return "reader"
	}
	return "writer"
}

// An Origin is the kind of storage that a stream comes from.
type Origin int

// The origins.
const (
	Topic  Origin = iota // at-least-once delivery: redeliveries are allowed
	Outbox               // a table: duplicates are errors
)

// ParseOrigin parses "topic" or "outbox".
func ParseOrigin(text string) (Origin, error) {
	switch text {
	case "topic":
		return Topic, nil
	case "outbox":
		return Outbox, nil
	}
	return 0, fmt.Errorf("unknown source %q: want outbox or topic", text)
}
