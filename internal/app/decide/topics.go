package decide

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/registry/dir"
)

// SubjectsByTopic returns the subjects that each topic carries, as contracts, settings and names
// tell. If nothing tells what a topic of the repository carries, it may carry any subject
// without a known topic; see likelyEvents.
func SubjectsByTopic(ctx context.Context, declared *consumers.Declared, registries ...*dir.Registry) map[string][]string {
	carried := map[string][]string{}
	for _, c := range declared.Contracts {
		for _, p := range c.Spec.Publishes {
			carried[p.Topic] = append(carried[p.Topic], p.Events...)
		}
	}
	unplaced := map[*dir.Registry][]string{}
	for _, registry := range registries {
		for _, subject := range registry.Subjects() {
			topic := topicOf(registry, subject)
			if topic == "" && len(declared.Publications(subject)) == 0 {
				topic = subject
				unplaced[registry] = append(unplaced[registry], subject)
			}
			if topic != "" {
				carried[topic] = append(carried[topic], subject)
			}
		}
	}
	guess := sync.OnceValue(func() []string { return likelyEvents(ctx, unplaced) }) // compiles schemas
	for _, p := range declared.Published {
		if len(carried[p.Topic]) == 0 {
			carried[p.Topic] = guess()
		}
	}
	for topic, subjects := range carried {
		carried[topic] = slices.Compact(slices.Sorted(slices.Values(subjects)))
	}
	return carried
}

// unjoined returns a note for each subject without a known topic, if other repositories consume
// topics without a known subject, or if anybody consumes a topic whose subjects are guessed.
func unjoined(declared *consumers.Declared, carried map[string][]string, registry *dir.Registry) map[string]string {
	var topics []string
	for _, c := range declared.Of("") {
		isUnknown := !c.Own && len(carried[c.Topic]) == 0
		if (isUnknown || isGuessed(declared, carried, registry, c.Topic)) && !slices.Contains(topics, c.Topic) {
			topics = append(topics, c.Topic)
		}
	}
	if len(topics) == 0 {
		return nil
	}
	const maxListed = 3
	if len(topics) > maxListed {
		topics = append(topics[:maxListed], "other topics")
	}
	notes := map[string]string{}
	for _, subject := range registry.Subjects() {
		if !hasKnownTopic(declared, carried, registry, subject) {
			notes[subject] = unknownTopicNote(subject, "the consumers of "+strings.Join(topics, ", "))
		}
	}
	return notes
}

// isGuessed reports whether the repository publishes to a topic, and nothing tells what the topic carries.
func isGuessed(declared *consumers.Declared, carried map[string][]string, registry *dir.Registry, topic string) bool {
	isPublished := slices.ContainsFunc(declared.Published, func(p service.Publication) bool { return p.Topic == topic })
	isGuess := func(subject string) bool {
		return subject != topic && topicOf(registry, subject) == "" && len(declared.Publications(subject)) == 0
	}
	return isPublished && slices.ContainsFunc(carried[topic], isGuess)
}

func hasKnownTopic(declared *consumers.Declared, carried map[string][]string, registry *dir.Registry, subject string) bool {
	carriesSubject := func(p service.Publication) bool { return slices.Contains(carried[p.Topic], subject) }
	isPublished := len(declared.Publications(subject)) > 0 || slices.ContainsFunc(declared.Published, carriesSubject)
	return isPublished || topicOf(registry, subject) != ""
}

func unknownTopicNote(subject, readers string) string {
	return fmt.Sprintf("the topic of %[1]s is unknown, so a break may hit %[2]s; "+
		"add to the spec of the producer's contract: publishes: [{topic: TOPIC, events: [%[1]s]}]", subject, readers)
}

// ForgetMisses changes "hits no declared consumer" to "unknown" in the findings about a
// subject without a known topic. It reports whether any finding was compared with consumers.
func ForgetMisses(findings []evctl.Finding) (compared bool) {
	for i, f := range findings {
		compared = compared || f.Consumers != nil
		if len(f.Consumers) == 0 {
			findings[i].Consumers = nil
		}
	}
	return compared
}

// topicOf returns the topic in a subject's settings, or in a name such as TOPIC-value; or "".
func topicOf(registry *dir.Registry, subject string) string {
	if topic := registry.Topic(subject); topic != "" {
		return topic
	}
	for _, name := range []string{registry.Settings(subject).RemoteName, subject} {
		for _, suffix := range []string{"-value", "-key"} {
			if topic, ok := strings.CutSuffix(name, suffix); ok {
				return topic
			}
		}
	}
	return ""
}
