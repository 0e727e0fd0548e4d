package dashboard

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/internal/consumergroups"
	"github.com/evctl/evctl/internal/output/escape"
)

// undeclaredGroups returns, by topic, the consumer groups that no declared consumer accounts for.
func (d *Dashboard) undeclaredGroups() map[string][]consumergroups.Group {
	var declarations []consumergroups.Declaration
	for _, c := range d.Consumers {
		declarations = append(declarations, consumergroups.Declaration{Service: c.Service, Group: c.Group, Topic: c.Topic})
	}
	return consumergroups.Undeclared(d.ConsumerGroups.Groups, declarations)
}

// GroupsWarning says why the consumer groups are not current, or returns "".
func (p page) GroupsWarning() string {
	warning := consumergroups.Warning(p.ConsumerGroups)
	if warning == "" {
		return ""
	}
	if p.ConsumerGroups.Unanswered {
		return "Incomplete: " + warning + ". The job's log has the cause."
	}
	return "Incomplete: " + warning + ". Grant the job's user Describe on all groups and topics."
}

func (b *markdown) consumerGroups(p *page) {
	if consumergroups.IsZero(p.ConsumerGroups) {
		return
	}
	groups := p.undeclaredGroups()
	topics := slices.Sorted(maps.Keys(groups))
	warning := p.GroupsWarning()
	b.line("\n## Consumer groups that no contract declares\n")
	if warning != "" {
		b.line("**%s**\n", escape.Markdown(warning))
	} else if len(topics) == 0 {
		b.line("The brokers list none.")
	}
	b.table([]string{"topic", "read by"}, len(topics), func(i int) []string {
		return []string{escape.Markdown(topics[i]), escape.Markdown(consumergroups.Describe(groups[topics[i]]))}
	})
}
