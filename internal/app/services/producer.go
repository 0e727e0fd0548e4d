package services

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/rfc/consumed"
	"github.com/evctl/evctl/internal/schema/eventtype"
	"github.com/evctl/evctl/registry/dir"
)

// A Producer is what one repository publishes, for a comparison with consumers in other repositories.
type Producer struct {
	Source evctl.Source
	Topics map[string][]string // the subjects of each topic
	field  func(context.Context, *evctl.Schema, string) contracts.Field
	types  *eventtype.Index
}

// NewProducer returns the producer of a registry's subjects.
func NewProducer(ctx context.Context, cfg *config.Config, declared *consumers.Declared, registry *dir.Registry) Producer {
	return Producer{registry, decide.SubjectsByTopic(ctx, declared, registry), fields(cfg.Semantics.Evctl()), sources.EventTypes(cfg, registry)}
}

// OpenProducer reads a work tree that has schemas. The caller must call close.
func OpenProducer(ctx context.Context, cfg *config.Config) (p Producer, close func() error, err error) {
	alone := *cfg
	alone.Consumers = nil
	declared, err := decide.WorkTreeConsumers(ctx, &alone, true)
	if err != nil {
		return p, nil, err
	}
	registry, close, err := sources.OpenLocal(ctx, cfg)
	if err != nil {
		return p, nil, err
	}
	return NewProducer(ctx, cfg, declared, registry), close, nil
}

// A Match is the result of comparing one declaration with a producer.
type Match struct {
	Found  bool // the producer has the subject or, if the declaration names none, the topic
	Faults []consumed.Fault

	Subject string // the producer's name for a declared type that it has
}

// Match compares a declaration with the producer. A declaration about another producer's events has no fault.
func (p Producer) Match(ctx context.Context, c consumers.Consumer) (Match, error) {
	carried := p.Topics[c.Topic]
	if c.Subject == "" {
		return Match{Found: len(carried) > 0}, nil
	}
	name := cmp.Or(c.EventType, c.Subject)
	subject := p.types.Subject(name)
	published, err := p.Source.Versions(ctx, subject)
	if err == nil && len(published) == 0 {
		p.types = p.types.WithRemote(ctx, p.Source)
	}
	if matched := p.types.Subject(name); matched != subject {
		subject = matched
		published, err = p.Source.Versions(ctx, subject)
	}
	if err != nil {
		return Match{}, err
	}
	if len(published) > 0 {
		declared := consumed.Declaration{Event: c.Subject, Versions: c.Versions, Reads: c.Reads, Published: published}
		lookUp := func(s *evctl.Schema, name string) (bool, []string) {
			field := p.field(ctx, s, name)
			return field.Known, field.Beside
		}
		return Match{Found: true, Subject: subject, Faults: append(declared.VersionFaults(), declared.FieldFaults(lookUp)...)}, nil
	}
	if len(p.types.Candidates(name)) > 1 {
		return Match{Faults: []consumed.Fault{{Key: name, Message: name + " is ambiguous" + p.types.Advice(name)}}}, nil
	}
	if len(carried) == 0 || slices.Contains(carried, c.Subject) {
		return Match{}, nil
	}
	message := fmt.Sprintf("%s is no event type of that topic, want one of %s", c.Subject, strings.Join(carried, ", "))
	return Match{Faults: []consumed.Fault{{Key: c.Subject, Message: message + p.types.Advice(name)}}}, nil
}
