package dashboard

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/internal/output/escape"
)

// A flow is a topic between its producers and its consumers.
type flow struct {
	Topic                string
	Producers, Consumers []string
	Groups               []string // consumer groups that no contract declares
}

// knownEnds counts the sides of the topic on which a service or a group is known.
func (f flow) knownEnds() int {
	return min(1, len(f.Producers)) + min(1, len(f.Consumers)+len(f.Groups))
}

// flows returns the topics by name, those with a producer and a consumer first.
func (p page) flows() (flows []flow) {
	producers, consumers := map[string][]string{}, map[string][]string{}
	for _, s := range p.Services {
		for _, topic := range s.Publishes {
			producers[topic] = append(producers[topic], s.Name)
		}
		for _, topic := range s.Consumes {
			consumers[topic] = append(consumers[topic], s.Name)
		}
	}
	for _, c := range p.Consumers { // these include the last known ones of a repository that cannot be read
		if c.Topic != "" && !slices.Contains(consumers[c.Topic], c.Service) {
			consumers[c.Topic] = append(consumers[c.Topic], c.Service)
		}
	}
	groups := p.undeclaredGroups()
	topics := slices.Collect(maps.Keys(groups))
	topics = slices.AppendSeq(topics, maps.Keys(producers))
	topics = slices.AppendSeq(topics, maps.Keys(consumers))
	slices.Sort(topics)
	for _, topic := range slices.Compact(topics) {
		f := flow{Topic: topic, Producers: producers[topic], Consumers: consumers[topic]}
		for _, g := range groups[topic] {
			f.Groups = append(f.Groups, escape.Line(g.Name))
		}
		flows = append(flows, f)
	}
	slices.SortStableFunc(flows, func(a, b flow) int { return b.knownEnds() - a.knownEnds() })
	return flows
}

// topicReaders returns the services and consumer groups that read a repository's topics.
func (p page) topicReaders(repository string) (names []string) {
	for _, s := range p.Services {
		if s.Repository != repository {
			continue
		}
		for _, f := range p.Flows {
			if slices.Contains(s.Publishes, f.Topic) {
				names = slices.Concat(names, f.Consumers, f.Groups)
			}
		}
	}
	return names
}
