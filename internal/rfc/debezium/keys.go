package debezium

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Patterns of keys; a * stands for any text.
const (
	// judged are the keys that the rules evaluate.
	judged = `connector.class plugin.name tasks.max slot.name slot.drop.on.stop snapshot.mode publication.name publication.autocreate.mode
		topic.prefix topic.delimiter topic.naming.strategy errors.tolerance event.processing.failure.handling.mode skipped.operations
		flush.lsn.source heartbeat.interval.ms heartbeat.action.query producer.override.acks signal.data.collection
		schema.include.list schema.exclude.list table.include.list table.exclude.list column.include.list column.exclude.list
		transforms transforms.* predicates predicates.* value.converter value.converter.schemas.enable`
	// harmless are the keys that neither drop nor change an inserted row: connections, buffers,
	// retries, monitoring, the creation of topics, and snapshots and deletions, which no outbox has.
	harmless = `name database.hostname database.port database.user database.password database.dbname database.ssl* database.tcpKeepAlive
		database.query.timeout.ms driver.* slot.max.retries slot.retry.delay.ms slot.failover status.update.interval.ms xmin.fetch.interval.ms
		max.batch.size max.queue.size max.queue.size.in.bytes poll.interval.ms retriable.restart.connector.wait.ms errors.max.retries
		errors.retry.* errors.log.* custom.metric.tags notification.* signal.enabled.channels signal.kafka.* signal.consumer.*
		topic.creation.* topic.heartbeat.prefix topic.transaction topic.cache.size heartbeat.topics.prefix provide.transaction.metadata
		snapshot.* incremental.snapshot.* tombstones.on.delete include.schema.changes include.schema.comments schema.refresh.mode
		schema.name.adjustment.mode schema.history.internal* config.action.reload exactly.once.support transaction.boundary*
		offsets.storage.topic key.converter key.converter.* header.converter header.converter.* value.converter.delegate.converter.type*
		value.converter.schema.registry.* value.converter.basic.auth.* value.converter.apicurio.* value.converter.auto.register.schemas
		producer.override.enable.idempotence producer.override.compression.type producer.override.linger.ms producer.override.batch.size
		producer.override.buffer.memory producer.override.max.request.size producer.override.client.id producer.override.bootstrap.servers
		producer.override.sasl.* producer.override.ssl.* producer.override.security.protocol producer.override.*timeout.ms`
	// routerOptions are the judged or harmless options of the outbox router.
	routerOptions = `type predicate negate table.field.event.id table.field.event.key table.field.event.payload table.field.event.timestamp
		table.field.event.schema.version table.field.event.type table.fields.additional.placement table.fields.additional.error.on.missing
		table.expand.json.payload table.json.payload.null.behavior table.op.invalid.behavior
		route.by.field route.topic.regex route.topic.replacement route.tombstone.on.empty.payload tracing.*`
	// converters are the classes that write a value whole.
	converters = `org.apache.kafka.connect.*Converter io.debezium.converters.B*Converter io.confluent.connect.*Converter io.apicurio.registry.*Converter`
)

const routerClass = "io.debezium.transforms.outbox.EventRouter"

// Raw returns a setting as the file has it, without a default and with its placeholders.
func (c *Connector) Raw(key string) Setting {
	if s, set := c.settings[key]; set {
		return s
	}
	return Setting{Key: key, Position: c.Position}
}

// Unread returns the settings that are neither judged nor known to be harmless, sorted by key.
func (c *Connector) Unread() (unread []Setting) {
	known, option, converter := anyOf(judged+" "+harmless), anyOf(routerOptions), anyOf(converters)
	for _, key := range slices.Sorted(maps.Keys(c.settings)) {
		parts := strings.SplitN(key, ".", 3)
		ofRouter := len(parts) == 3 && parts[0] == "transforms" && c.Raw("transforms."+parts[1]+".type").Value == routerClass
		if !known.MatchString(key) || c.dropsEvents(c.settings[key]) || key == "value.converter" && !converter.MatchString(c.settings[key].Value) || ofRouter && !option.MatchString(parts[2]) {
			unread = append(unread, c.settings[key])
		}
	}
	return unread
}

// dropsEvents reports whether a setting may create topics that keep less than Kafka does by default.
func (c *Connector) dropsEvents(s Setting) bool {
	const week = 7 * 24 * 60 * 60 * 1000
	m := regexp.MustCompile(`^topic\.creation\.(.+)\.(cleanup\.policy|retention\.bytes|retention\.ms)$`).FindStringSubmatch(s.Key)
	if m == nil {
		return false
	}
	// The name of a group may have dots, and delete.retention.ms and local.retention.* are other options.
	group, option := m[1], m[2]
	if (strings.HasSuffix(group, ".delete") || strings.HasSuffix(group, ".local")) && !strings.Contains(c.Raw("topic.creation.groups").Value, group) {
		return false
	}
	n, _ := strconv.ParseInt(s.Value, 10, 64)
	return option == "cleanup.policy" && s.Value != "delete" || option == "retention.bytes" && n != -1 || option == "retention.ms" && n != -1 && n < week
}

func anyOf(patterns string) *regexp.Regexp {
	return regexp.MustCompile("^(" + strings.NewReplacer(".", `\.`, "*", ".*").Replace(strings.Join(strings.Fields(patterns), "|")) + ")$")
}
