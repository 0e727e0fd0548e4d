// Package consumergroups holds the Kafka consumer groups that the fleet has seen, in the form
// that its reports store. A group's name is arbitrary text: escape it for output.
package consumergroups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/text"
)

// A List is the last known state of a cluster's consumer groups. List and Group are aliases
// because exported fields have these types, and an exported field must expose no internal type.
type List = struct {
	Day        string   `json:"day,omitempty"` // of the brokers' last answer; empty if there was none
	Groups     []Group  `json:"groups,omitempty"`
	Unanswered bool     `json:"unanswered,omitempty"` // the latest attempt failed
	Denied     []string `json:"denied,omitempty"`     // the groups that the last answer left out
}

// A Group has committed offsets or live members on its topics.
type Group = struct {
	Name   string   `json:"name"`
	Topics []string `json:"topics"`
	Day    string   `json:"day"` // when it was last read
}

// IsZero reports whether no brokers were asked.
func IsZero(l List) bool { return l.Day == "" && !l.Unanswered }

// Updated returns the list after an answer with the topics of each group. A denied group keeps its entry.
func Updated(l List, day string, topics map[string][]string, denied []string) List {
	next := List{Day: day, Denied: denied}
	for name := range topics {
		next.Groups = append(next.Groups, Group{name, topics[name], day})
	}
	for _, g := range l.Groups {
		if slices.Contains(denied, g.Name) {
			next.Groups = append(next.Groups, g)
		}
	}
	slices.SortFunc(next.Groups, func(a, b Group) int { return strings.Compare(a.Name, b.Name) })
	return next
}

// Warning says why the list is not current, or returns "".
func Warning(l List) string {
	switch {
	case l.Unanswered && l.Day == "":
		return "the fleet's job could not read the brokers, so no consumer group is known"
	case l.Unanswered:
		return "the fleet's job could not read the brokers, so the consumer groups are as of " + l.Day
	case len(l.Denied) > 0:
		return "the brokers denied the fleet's job access to " + Describe(deniedGroups(l))
	}
	return ""
}

// deniedGroups returns the last entry of each denied group, or one without a day.
func deniedGroups(l List) (groups []Group) {
	for _, name := range l.Denied {
		group := Group{Name: name}
		if i := slices.IndexFunc(l.Groups, func(g Group) bool { return g.Name == name }); i >= 0 {
			group = l.Groups[i]
		}
		groups = append(groups, group)
	}
	return groups
}

// A Declaration is what a contract says of a consumer. Group and Topic may be empty.
type Declaration struct{ Service, Group, Topic string }

// accountsFor takes the service's name for a group that the contract does not name.
func (d Declaration) accountsFor(group, topic string) bool {
	return cmp.Or(d.Group, d.Service) == group && cmp.Or(d.Topic, topic) == topic
}

// Undeclared returns, by topic, the groups that no declaration accounts for.
func Undeclared(groups []Group, declarations []Declaration) map[string][]Group {
	byTopic := map[string][]Group{}
	for _, g := range groups {
		for _, topic := range g.Topics {
			if !slices.ContainsFunc(declarations, func(d Declaration) bool { return d.accountsFor(g.Name, topic) }) {
				byTopic[topic] = append(byTopic[topic], g)
			}
		}
	}
	return byTopic
}

// Describe names groups with their dates, the latest first.
func Describe(groups []Group) string {
	names := map[string][]string{}
	var days []string
	for _, g := range groups {
		days = append(days, g.Day)
		names[g.Day] = append(names[g.Day], g.Name)
	}
	slices.Sort(days)
	var parts []string
	for _, day := range slices.Backward(slices.Compact(days)) {
		date := "as of " + day
		if day == "" {
			date = "topics unknown"
		}
		parts = append(parts, fmt.Sprintf("%s (%s)", quote(names[day]), date))
	}
	return strings.Join(parts, " and ")
}

// quote lists the names of groups so that no name reads as a part of the sentence.
func quote(names []string) string {
	const maxNames, maxLength = 20, 120
	var quoted []string
	for _, name := range names[:min(len(names), maxNames)] {
		quoted = append(quoted, fmt.Sprintf("%q", text.Clip(name, maxLength)))
	}
	if len(names) > maxNames {
		quoted = append(quoted, fmt.Sprintf("and %d more", len(names)-maxNames))
	}
	return text.Plural(len(names), "the consumer group ", "the consumer groups ") + strings.Join(quoted, ", ")
}
