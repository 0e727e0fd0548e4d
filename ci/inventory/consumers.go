package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/text/projectname"
)

// consumers lists who declares to read what, also the subjects of others.
func (s *source) consumers(ctx context.Context) error {
	//lint:ignore SA1019 deprecated only for programs outside evctl
	declared, err := ci.Consumers(ctx, s.config, s.Offline)
	if err != nil {
		return err
	}
	s.knowsConsumers = len(declared.Unread) == 0
	for _, note := range decide.UnreadContracts(declared) {
		if !slices.Contains(s.report.Notes, note) {
			s.notes = append(s.notes, note)
		}
	}
	for _, c := range declared.Consumers {
		if !s.project.Holds(c.Position.File) {
			continue
		}
		joined := c.Subject != "" && len(c.Versions) == 0
		entry := dashboard.Consumer{
			Repository: s.name, Service: c.Service, Owner: c.Owner, Topic: c.Topic, Group: c.Group,
			Subject: c.Subject, EventType: c.EventType, Versions: c.Versions, Reads: c.Reads, Replays: c.Replays, Derived: c.Listed || joined,
			Assumed: slices.Contains(s.assumed, c.Position.File),
		}
		if c.Window.Set {
			entry.ReplayWindow = c.Window.String()
		}
		s.out.Consumers = append(s.out.Consumers, entry)
	}
	return nil
}

// keepLastKnown copies from the last report the consumers of services that cannot be read today.
func keepLastKnown(d, last *dashboard.Dashboard) {
	today := d.Consumers
	kept := make([][]string, len(d.Repositories))
	for _, c := range last.Consumers {
		isCurrent := func(now dashboard.Consumer) bool {
			return now.Service == c.Service && areOfOneRepository(now.Repository, c.Repository)
		}
		if i := unreadEntry(d.Repositories, c.Repository); i >= 0 && !c.Derived && !slices.ContainsFunc(today, isCurrent) {
			d.Consumers = append(d.Consumers, c)
			kept[i] = append(kept[i], c.Service)
		}
	}
	for i, r := range d.Repositories {
		if len(kept[i]) > 0 {
			d.Repositories[i].Notes = append(r.Notes, "keeps its last known consumers: "+strings.Join(distinct(kept[i]), ", "))
		}
	}
}

// unreadEntry returns the index of a project whose consumers cannot be read today, or -1. If the list
// lacks the project, as after a failed clone, any such entry of the same repository stands for it.
func unreadEntry(list []dashboard.Repository, name string) int {
	isListed := slices.ContainsFunc(list, func(r dashboard.Repository) bool { return r.Name == name })
	return slices.IndexFunc(list, func(r dashboard.Repository) bool {
		standsForIt := r.Name == name || !isListed && areOfOneRepository(r.Name, name)
		return standsForIt && r.ConsumersUnread
	})
}

func areOfOneRepository(a, b string) bool {
	return projectname.Repository(a) == projectname.Repository(b)
}

// A producerMatch compares a declaration with the schemas of one repository.
type producerMatch struct {
	services.Match
	repository string
	carried    []string // the subjects of the declared topic
}

// joinConsumers gives the consumers of whole topics their subjects, and notes each mismatch on both sides.
func (f *fleet) joinConsumers(ctx context.Context, d *dashboard.Dashboard) error {
	d.Consumers = slices.DeleteFunc(d.Consumers, func(c dashboard.Consumer) bool { return c.Derived })
	matches := make([][]producerMatch, len(d.Consumers))
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(f.producers)) {
		if err := f.matchAll(ctx, name, d.Consumers, matches); err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", name, err))
		}
	}
	for i, c := range d.Consumers {
		if c.Assumed {
			d.Consumers[i].Derived = true // no team has declared the entry, so it must stop no producer
		} else {
			d.Consumers[i].Mismatches = noteMismatches(d, c, matches[i])
		}
		if c.Subject != "" {
			nameSubject(&d.Consumers[i], matches[i])
			continue
		}
		c.Derived, c.Mismatches = true, nil
		for _, m := range matches[i] {
			for _, c.Subject = range m.carried {
				d.Consumers = append(d.Consumers, c)
			}
		}
	}
	return errors.Join(failures...)
}

// nameSubject gives a consumer the producer's subject for its event type.
func nameSubject(c *dashboard.Consumer, matches []producerMatch) {
	if subject := bestMatch(matches).Subject; subject != "" && subject != c.Subject {
		c.EventType = cmp.Or(c.EventType, c.Subject)
		c.Subject = subject
	}
}

// bestMatch returns the zero match if there is none.
func bestMatch(matches []producerMatch) producerMatch {
	if len(matches) == 0 {
		return producerMatch{}
	}
	return slices.MaxFunc(matches, func(a, b producerMatch) int { return a.rank() - b.rank() })
}

// matchAll adds to matches[i] what one repository says of list[i].
func (f *fleet) matchAll(ctx context.Context, repository string, list []dashboard.Consumer, matches [][]producerMatch) error {
	producer, close, err := services.OpenProducer(ctx, f.producers[repository])
	if err != nil {
		return err
	}
	defer close()
	for i, c := range list {
		m, err := producer.Match(ctx, consumers.Consumer{Topic: c.Topic, Subject: cmp.Or(c.EventType, c.Subject), Versions: c.Versions, Reads: c.Reads})
		if err != nil {
			return err
		}
		if m.Found || len(m.Faults) > 0 {
			matches[i] = append(matches[i], producerMatch{m, repository, producer.Topics[c.Topic]})
		}
	}
	return nil
}

// noteMismatches returns the faults of the best match, and notes them for both repositories.
func noteMismatches(d *dashboard.Dashboard, c dashboard.Consumer, matches []producerMatch) []string {
	messages := []string{}
	best := bestMatch(matches)
	if len(matches) == 0 {
		messages = append(messages, "no repository that the fleet has read has a schema for "+cmp.Or(c.Subject, "that topic"))
	}
	for _, fault := range best.Faults {
		messages = append(messages, fault.Message)
	}
	for i := range d.Repositories {
		r := &d.Repositories[i]
		if r.Name != c.Repository && r.Name != best.repository {
			continue
		}
		for _, message := range messages {
			r.Notes = append(r.Notes, fmt.Sprintf("%s consumes %s, but %s", c.Service, c.Topic, message))
		}
	}
	return messages
}

// rank prefers the repository that publishes a subject to one that holds a copy.
func (m producerMatch) rank() int {
	switch {
	case !m.Found:
		return 0
	case len(m.carried) == 0:
		return 1
	}
	return 2
}
