package decide

import (
	"fmt"
	"maps"
	"slices"

	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/internal/consumergroups"
	"github.com/evctl/evctl/registry/dir"
)

// undeclared returns, by subject, a note for each of its topics with consumer groups that no
// declared consumer accounts for. A subject without a known topic gets a note that says so.
func undeclared(declared *consumers.Declared, carried map[string][]string, registry *dir.Registry) map[string][]string {
	var declarations []consumergroups.Declaration
	for _, c := range declared.Consumers {
		declarations = append(declarations, consumergroups.Declaration{Service: c.Service, Group: c.Group, Topic: c.Topic})
	}
	groups := consumergroups.Undeclared(declared.Groups, declarations)
	notes := map[string][]string{}
	for _, topic := range slices.Sorted(maps.Keys(groups)) {
		for _, subject := range carried[topic] {
			note := fmt.Sprintf("a break of %s may also hit readers of %s that no contract declares: %s", subject, topic, consumergroups.Describe(groups[topic]))
			notes[subject] = append(notes[subject], note)
		}
	}
	for _, subject := range registry.Subjects() {
		isUnexplained := len(groups) > 0 && len(notes[subject]) == 0 && declared.Unjoined[subject] == ""
		if isUnexplained && !hasKnownTopic(declared, carried, registry, subject) {
			notes[subject] = []string{unknownTopicNote(subject, "consumer groups that no contract declares")}
		}
	}
	return notes
}
