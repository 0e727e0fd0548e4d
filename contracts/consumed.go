package contracts

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/rfc/consumed"
	"github.com/evctl/evctl/internal/schema/eventtype"
)

// A Field says what a schema knows of a field that somebody reads.
type Field struct {
	Known  bool
	Beside []string // pointers of those that stand where it would
}

// checkConsumed judges the versions and fields that a contract reads by those that
// are published. Event types that the registry does not have may be another's,
// unless o.Whole is set.
func checkConsumed(ctx context.Context, c *service.Contract, o Options) ([]evctl.Finding, error) {
	if o.Source == nil {
		return nil, nil
	}
	var found []evctl.Finding
	for i, s := range c.Spec.Consumes {
		if len(s.Events) == 0 && o.Whole {
			found = append(found, silent(c, "consumes", s.Topic, i))
		}
		for _, event := range slices.Sorted(maps.Keys(s.Events)) {
			published, err := o.Source.Versions(ctx, event)
			if err != nil {
				return nil, err
			}
			if len(published) == 0 && o.Whole {
				found = append(found, o.unknown(c, event, []any{"spec", "consumes", i, "events", event}, "consumes"))
			}
			if len(published) > 0 {
				j := &consumption{Contract: c, options: o, entry: i, event: event, published: published}
				found = append(found, j.check(ctx)...)
			}
		}
	}
	if !o.Whole {
		return found, nil
	}
	for i, p := range c.Spec.Publishes {
		if len(p.Events) == 0 {
			found = append(found, silent(c, "publishes", p.Topic, i))
		}
		for k, event := range p.Events {
			published, err := o.Source.Versions(ctx, event)
			if err != nil {
				return nil, err
			}
			if len(published) == 0 {
				found = append(found, o.unknown(c, event, []any{"spec", "publishes", i, "events", k}, "publishes"))
			}
		}
	}
	return found, nil
}

// eventFaults returns a function that lists the errors of compat/ about an event type, and what
// the contracts get wrong about it.
func eventFaults(ctx context.Context, contracts []*service.Contract, o Options) func(string) ([]evctl.Finding, error) {
	types := eventtype.IndexOf(o.Source)
	readers := map[string][]consumption{} // by subject
	for _, c := range contracts {
		for i, s := range c.Spec.Consumes {
			for event := range s.Events {
				subject := types.Subject(event)
				readers[subject] = append(readers[subject], consumption{Contract: c, options: o, entry: i, event: event})
			}
		}
	}
	compat := sync.OnceValues(o.Compat)
	return func(event string) (found []evctl.Finding, err error) {
		subject := types.Subject(event)
		for _, j := range readers[subject] {
			if j.published, err = o.Source.Versions(ctx, event); err != nil {
				return nil, err
			}
			found = append(found, j.check(ctx)...)
		}
		if o.Exceptions != nil {
			found = o.Exceptions.Apply(found, o.Waivers)[:len(found)]
		}
		if o.Compat == nil {
			return found, nil
		}
		breaks, err := compat()
		breaks = slices.DeleteFunc(slices.Clone(breaks), func(f evctl.Finding) bool {
			return f.Subject != subject || f.Severity < evctl.Error || f.Accepted != nil
		})
		return append(breaks, found...), err
	}
}

// silent is an entry that names no event types.
func silent(c *service.Contract, list, topic string, i int) evctl.Finding {
	f := contract.EventUnknown.At(c.Position("spec", list, i), "%s %s topic %s but does not list the event types", c.Metadata.Name, list, topic)
	f.Subject, f.Key = c.Metadata.Name, list+" "+topic
	return f
}

func (o Options) unknown(c *service.Contract, event string, keys []any, verb string) evctl.Finding {
	f := contract.EventUnknown.At(c.Position(keys...), "%s %s %s, which was not found in any registry that was queried", c.Metadata.Name, verb, event)
	f.Message += eventtype.IndexOf(o.Source).Advice(event)
	f.Subject, f.Key = c.Metadata.Name, event
	return f
}

// consumption is one event type of one entry of consumes.
type consumption struct {
	*service.Contract
	options   Options
	entry     int
	event     string
	published []*evctl.Schema
}

func (j *consumption) finding(rule evctl.Rule, fault consumed.Fault, keys ...any) evctl.Finding {
	at := j.Position(slices.Concat([]any{"spec", "consumes", j.entry}, keys, []any{fault.Index})...)
	f := rule.At(at, "%s", fault.Message)
	f.Subject, f.Key = j.Metadata.Name, fault.Key
	return f
}

func (j *consumption) check(ctx context.Context) (found []evctl.Finding) {
	entry := j.Spec.Consumes[j.entry]
	declared := consumed.Declaration{Event: j.event, Versions: entry.Events[j.event], Reads: entry.Reads, Published: j.published}
	for _, fault := range declared.VersionFaults() {
		rule := contract.VersionUnknown
		if fault.Retired {
			rule = contract.VersionRetired
		}
		found = append(found, j.finding(rule, fault, "events", j.event))
	}
	if j.options.Field == nil {
		return found
	}
	lookUp := func(s *evctl.Schema, name string) (bool, []string) {
		field := j.options.Field(ctx, s, name)
		return field.Known, field.Beside
	}
	for _, fault := range declared.FieldFaults(lookUp) {
		found = append(found, j.finding(contract.ReadsUnknown, fault, "reads"))
	}
	return found
}
