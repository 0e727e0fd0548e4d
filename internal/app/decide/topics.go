package decide

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/registry/dir"
)

// SubjectsByTopic returns the subjects that each topic carries, as contracts, settings and names
// tell. If nothing tells what a topic of the repository carries, it may carry any subject
// without a known topic.
func SubjectsByTopic(declared *consumers.Declared, registries ...*dir.Registry) map[string][]string {
	carried := map[string][]string{}
	for _, c := range declared.Contracts {
		for _, p := range c.Spec.Publishes {
			carried[p.Topic] = append(carried[p.Topic], p.Events...)
		}
	}
	var unplaced []string
	for _, registry := range registries {
		for _, subject := range registry.Subjects() {
			topic := topicOf(registry, subject)
			if topic == "" && len(declared.Publications(subject)) == 0 {
				topic = subject
				unplaced = append(unplaced, subject)
			}
			if topic != "" {
				carried[topic] = append(carried[topic], subject)
			}
		}
	}
	for _, p := range declared.Published {
		if len(carried[p.Topic]) == 0 {
			carried[p.Topic] = unplaced
		}
	}
	for topic, subjects := range carried {
		carried[topic] = slices.Compact(slices.Sorted(slices.Values(subjects)))
	}
	return carried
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
