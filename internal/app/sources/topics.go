package sources

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope/wire"
)

// A topicRegistry reads the schemas that serializers register, by default, under the name of
// a topic. It covers the topics that envelope.topics lists by their full names.
type topicRegistry struct {
	remote Remote // takes the registry's own names
	// subjects maps each topic's name in the registry to the local subjects of the topic's
	// plain records.
	subjects map[string][]string
}

// topicSuffix returns what a registry's serializers add to a topic to name its schema. Glue's add nothing.
func topicSuffix(c config.Registry) string {
	if c.URL == "" {
		return ""
	}
	return "-value"
}

// TopicSubjects returns the subjects of a topic's plain records, without their versions.
func TopicSubjects(topic config.TopicOptions) []string {
	names := topic.Subjects()
	for i, name := range names {
		names[i], _, _ = strings.Cut(name, "@")
	}
	return slices.Compact(names)
}

// openTopics requires a remote registry.
func openTopics(cfg *config.Config) (topicRegistry, error) {
	suffix := topicSuffix(cfg.Registry)
	subjects := map[string][]string{}
	for topic, options := range cfg.Envelope.Topics {
		if !strings.HasSuffix(topic, "*") {
			subjects[topic+suffix] = TopicSubjects(options)
		}
	}
	remote, err := OpenVerbatim(cfg.Registry)
	return topicRegistry{remote, subjects}, err
}

// versions returns the schemas of the topics whose local subjects pass the filter.
func (t topicRegistry) versions(ctx context.Context, filter func(subjects []string) bool) (all []*evctl.Schema, _ error) {
	for _, name := range slices.Sorted(maps.Keys(t.subjects)) {
		if !filter(t.subjects[name]) {
			continue
		}
		versions, err := t.remote.Versions(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("fetch the schemas of %s: %w", name, WithOfflineHint(err))
		}
		all = append(all, versions...)
	}
	return all, nil
}

// byHeader returns the schemas that a wire header identifies among the topics that have a
// local subject. Each schema is returned under the name of each subject.
func (t topicRegistry) byHeader(ctx context.Context, header wire.Name) (found []*evctl.Schema, _ error) {
	hasSubject := slices.ContainsFunc(slices.Collect(maps.Values(t.subjects)), func(subjects []string) bool { return len(subjects) > 0 })
	if !hasSubject {
		return nil, nil
	}
	versions, err := t.remote.byHeader(ctx, header)
	for _, v := range versions {
		for _, subject := range t.subjects[v.Subject] {
			own := *v
			own.Subject = subject
			found = append(found, &own)
		}
	}
	return found, WithOfflineHint(err)
}

// TopicVersions returns what serializers have registered for the listed topics, such as the
// schema of a whole event. A remote registry must be configured.
func (s *Store) TopicVersions(ctx context.Context) ([]*evctl.Schema, error) {
	return s.topics.versions(ctx, func([]string) bool { return true })
}
