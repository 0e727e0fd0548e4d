package dashboard

import "github.com/evctl/evctl/internal/consumergroups"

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
