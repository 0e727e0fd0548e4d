package propose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/rfc/contracttext"
	"github.com/evctl/evctl/internal/rfc/debezium"
	"github.com/evctl/evctl/internal/rfc/mesh"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// addCode adds routes and topics. A topic is tied to an outbox or inbox only if the code or a
// connector ties them; other such tables are offered in a comment.
func (d *draft) addCode(code []codefacts.Interaction) {
	for _, i := range code {
		if i.Kind == codefacts.Serves {
			d.Routes = append(d.Routes, i.Name)
		}
	}
	if d.API == nil && len(d.Routes) > 0 {
		d.Comments = append(d.Comments, "No OpenAPI document was found. The operations are the code's routes, without the prefixes of route groups.")
	}
	outboxes := slices.DeleteFunc(d.tablesThat(table.isOutbox), d.addConnector)
	d.Publishes = append(d.Publishes, d.topicEntries(code, codefacts.Publishes, outboxes, ", via: outbox, %s")...)
	dedupe := ", dedupe: {mode: inbox, %s}"
	if retention := d.keeps("inbox"); retention != "" {
		dedupe = ", dedupe: {mode: inbox, %s, retention: " + retention + "}"
	}
	d.Consumes = d.topicEntries(code, codefacts.Consumes, d.tablesThat(table.isInbox), dedupe)
	d.addReads()
}

// withKafkaTopics returns the interactions, with the Kafka topics of a call in place of its unnamed topic.
// The call's tables belong to a topic only if the call has no other topic.
func withKafkaTopics(facts codefacts.Facts) []codefacts.Interaction {
	var all []codefacts.Interaction
	for _, i := range facts.Interactions {
		var topics []string
		for _, t := range facts.KafkaTopics {
			if t.Position == i.Position && t.Kind == i.Kind && !slices.Contains(topics, t.Name) {
				topics = append(topics, t.Name)
			}
		}
		if i.Name != "" || len(topics) == 0 {
			all = append(all, i)
		} else if len(topics) == 1 {
			i.Name = topics[0]
			all = append(all, i)
		}
	}
	return append(all, facts.KafkaTopics...)
}

// addBuild adds what the manifest and the text of a service in another language show. Only an API
// document or a complete analysis settles a list: unread code may serve, publish, consume or call.
func (d *draft) addBuild() {
	if d.build == nil && d.isRead[d.moduleOf(d.root)] {
		return
	}
	if d.API == nil {
		d.Incomplete = []string{"operations"}
	}
	d.Incomplete = append(d.Incomplete, "publishes", "consumes", "calls")
	if d.build == nil {
		return
	}
	if d.API == nil {
		d.Routes = d.routesOf(d.root)
	}
	if d.API == nil && d.build.uses(webFrameworks) != "" {
		d.Comments = append(d.Comments, "No OpenAPI document was found; save the framework's, and name it in openapi. Routes in the source may be missing below, or lack a prefix.")
	}
	if len(d.Publishes) == 0 {
		d.Publishes = d.unreadOutbox()
	}
	d.addChannels()
	d.addClasses()
	client := d.build.uses(brokerClients)
	if d.hasOperationsOrTopics() { // a general client alone is no sign of a topic
		client = cmp.Or(client, d.build.uses(generalClients))
	}
	for _, list := range []*[]contracttext.Entry{&d.Publishes, &d.Consumes} {
		if client != "" && len(*list) == 0 {
			*list = []contracttext.Entry{{Text: "- {topic: TOPIC}", Comment: "the service depends on " + client + "; name its topics, if any", Open: true}}
		}
	}
}

// unreadOutbox offers an entry if no outbox table was read, but a connector or the source points to one.
// A connector that belongs to no service counts for each service whose tables are not known.
func (d *draft) unreadOutbox() []contracttext.Entry {
	connectors := d.own(d.connectors)
	if len(connectors) == 0 && len(d.tables) == 0 {
		connectors = slices.DeleteFunc(slices.Clone(d.connectors), func(file string) bool { return d.builtBy(file) != nil || d.ownerOf(d.roots, file) != "" })
	}
	const entry = "- {topic: TOPIC, via: %s, store: STORE, table: TABLE%s}"
	for i, file := range connectors {
		connectors[i] = d.relative(file)
	}
	switch {
	case len(connectors) == 1:
		return []contracttext.Entry{{Text: fmt.Sprintf(entry, "cdc", fmt.Sprintf(", connector: %q", connectors[0])), Comment: "if the connector captures a table of the service", Open: true}}
	case len(connectors) > 1:
		return []contracttext.Entry{{Text: fmt.Sprintf(entry, "cdc", ", connector: FILE"), Comment: "if one of these captures a table of the service: " + strings.Join(connectors, ", "), Open: true}}
	case slices.ContainsFunc(d.build.parts, func(part string) bool { return d.builds[part].hasOutbox }):
		return []contracttext.Entry{{Text: fmt.Sprintf(entry, "outbox", ""), Comment: "the source names an outbox; name its topics, if any", Open: true}}
	}
	return nil
}

// topicEntries returns an entry for each topic of one kind. Format adds a table to an entry.
func (d *draft) topicEntries(code []codefacts.Interaction, kind codefacts.InteractionKind, tables []table, format string) []contracttext.Entry {
	var entries []contracttext.Entry
	var unnamed string // a file in which a topic is not a constant
	seen, unused := map[string]bool{}, slices.Clone(tables)
	for _, i := range code {
		if i.Kind != kind || seen[i.Name] {
			continue
		}
		if seen[i.Name] = true; i.Name == "" {
			unnamed = d.relative(i.Position.File)
			continue
		}
		keys := ""
		if at := slices.IndexFunc(tables, func(t table) bool { return t.isAmong(i.Tables) }); at >= 0 {
			keys = fmt.Sprintf(format, tables[at].reference())
			unused = slices.DeleteFunc(unused, func(t table) bool { return t == tables[at] })
		}
		entries = append(entries, contracttext.Entry{Text: fmt.Sprintf("- {topic: %q%s}", i.Name, keys), Comment: d.relative(i.Position.File)})
	}
	for _, t := range unused {
		entries = append(entries, contracttext.Entry{Text: "- {topic: TOPIC" + fmt.Sprintf(format, t.reference()) + "}", Comment: "name the topic", Open: true})
	}
	if unnamed != "" && len(unused) == 0 {
		entries = append(entries, contracttext.Entry{Text: "- {topic: TOPIC}", Comment: "name the topic of " + unnamed, Open: true})
	}
	return entries
}

// addConnector adds the Debezium connector that captures an outbox, and reports whether there is one.
func (d *draft) addConnector(outbox table) bool {
	for _, file := range d.own(d.connectors) {
		connectors, _ := debezium.Parse(file, []byte(head(d.files, file, yamldoc.MaxBytes+1))) // a template is skipped
		for _, c := range connectors {
			q := debezium.Query{Connector: c}
			if _, excluded := q.Excludes(outbox.Schema, outbox.Name); excluded || q.Unknown != nil {
				continue
			}
			entry, topic := contracttext.Entry{Comment: "name the topic", Open: true}, "TOPIC"
			if path := q.Follow(outbox.Schema, outbox.Name, ""); q.Unknown == nil && path.Topic != "" && !strings.Contains(path.Topic, debezium.AnyValue) {
				entry, topic = contracttext.Entry{}, fmt.Sprintf("%q", path.Topic)
			}
			entry.Text = fmt.Sprintf("- {topic: %s, via: cdc, %s, connector: %q}", topic, outbox.reference(), d.relative(file))
			d.Publishes = append(d.Publishes, entry)
			return true
		}
	}
	return false
}

// addMesh lists the mesh files that have a route to the service.
func (d *draft) addMesh() {
	var sources []mesh.Source
	for _, file := range d.mesh {
		sources = append(sources, mesh.Source{Name: file, Text: []byte(head(d.files, file, yamldoc.MaxBytes+1))})
	}
	lists := map[string][]string{}
	for i, file := range mesh.Read(d.Name, sources) {
		at := slices.IndexFunc(file.Routes, func(r mesh.Route) bool { return r.Host == mesh.Host(d.Name) })
		if at < 0 {
			continue
		}
		key := "gatewayApi"
		if product, _, _ := strings.Cut(strings.ToLower(file.Routes[at].Layer), " "); product == "istio" || product == "envoy" {
			key = product
		}
		lists[key] = append(lists[key], fmt.Sprintf("%q", d.relative(sources[i].Name)))
	}
	for _, key := range []string{"istio", "envoy", "gatewayApi"} {
		if len(lists[key]) > 0 {
			d.Retries = append(d.Retries, contracttext.Entry{Text: key + ": [" + strings.Join(lists[key], ", ") + "]", Comment: "add the layers that are configured elsewhere"})
		}
	}
}
