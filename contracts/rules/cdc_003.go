package rules

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/debezium"
	"github.com/evctl/evctl/internal/rfc/sqlschema"
)

var cdc003 = evctl.Rule{
	ID:       "rfc/cdc-003",
	Severity: evctl.Error,
	Aliases:  []string{"CDC-003", "CDC-001", "CDC-002", "CDC-004", "CDC-005", "CDC-006", "CDC-010", "CDC-011", "CDC-012", "CDC-013", "OBX-002"},
	Doc: `The Debezium connector, the publication and the outbox disagree, or a setting lets the connector lose rows.

A committed row then never reaches its topic, often without an error.

Create the publication in a migration, for the outbox and the heartbeat table only, and publish a partitioned outbox by
its root. Capture the same tables. Give the outbox the columns that the outbox router reads, and route to the declared
topic; ` + "`route`" + ` in the contract is the value of the routing column. Use pgoutput, a named slot that outlives the connector,
and no snapshot. Let a bad record stop the connector.

An absent setting has Debezium's default. A check that needs the value of a placeholder is inconclusive, and so is a
setting or transform that evctl neither evaluates nor knows to be harmless, a slot that a migration creates without pgoutput, and
a topic that the connector creates with compaction, a limit in bytes or a retention under Kafka's 7 days. Keys are those of Debezium 2 and later. The types of
columns and the worker's own configuration are not checked.

- Clause: CDC-003, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#publishing-events))
- Inputs: contract, connector, migrations
- Confidence: exact`,
}

func checkCdc003(s *target, v *verdict.Sheet) {
	judgeCaptures(s, v, "connector, publication and outbox agree", []func(*capture){
		requireSetting("plugin.name", "which uses no publication", "pgoutput"),
		requireSetting("tasks.max", "but a slot has one reader", "1"),
		requireSetting("publication.autocreate.mode", "so the connector may create a publication that no migration describes", "disabled"),
		requireSetting("snapshot.mode", "so a snapshot can publish the outbox again", "no_data", "never"),
		requireSetting("slot.drop.on.stop", "so rows written while the connector is stopped are lost", "false", ""),
		requireSetting("errors.tolerance", "so a record that cannot be converted is lost", "none"),
		requireSetting("event.processing.failure.handling.mode", "so a change that cannot be read is lost", "fail"),
		requireSetting("flush.lsn.source", "so the slot keeps the write-ahead log until the disk is full", "true"),
		(*capture).checkSlot, (*capture).checkAcks, (*capture).checkStart, (*capture).checkKeys,
	}, []func(*capture){
		(*capture).checkSlotPlugin, (*capture).checkPublication, (*capture).checkOtherTables, (*capture).checkColumns, (*capture).checkTopic, (*capture).checkRouterOptions,
	})
}

// requireSetting returns a check that a setting has one of some values; the first is recommended.
func requireSetting(key, consequence string, values ...string) func(*capture) {
	return func(c *capture) {
		if s := c.Get(key); !s.Is(values...) {
			c.fail(s, "%s is %s, %s; set it to %s", key, s.Value, consequence, values[0])
		}
	}
}

func (c *capture) checkSlot() {
	if s := c.Get("slot.name"); s.Is("debezium") {
		c.fail(s, "slot.name is debezium, the default, which another connector may use too; name the slot")
	} else if !regexp.MustCompile(`^[a-z0-9_]{1,63}$`).MatchString(s.Value) {
		c.fail(s, "PostgreSQL refuses the slot name %.100q; use at most 63 lower-case letters, digits and underscores", s.Value)
	}
}

func (c *capture) checkSlotPlugin() {
	s := c.Get("slot.name")
	if at, found := c.schema.OtherSlot(s.Value); found {
		c.unsettled(debezium.Setting{Key: s.Key, Position: at}, "this may create slot %s without pgoutput, and the connector cannot read such a slot; create it with 'pgoutput', or name another slot", s.Value)
	}
}

// checkStart fails a connector that does not run.
func (c *capture) checkStart() {
	if c.State.Key != "" {
		c.fail(c.State, "%s is %s, so the connector publishes nothing; let it run", c.State.Key, c.State.Value)
	}
	if s := c.Raw("topic.prefix"); s.Value == "" {
		c.fail(s, "topic.prefix is not set, and Debezium 2 and later do not start without it")
	}
	for _, level := range []string{"schema", "table", "column"} {
		if s := c.Raw(level + ".exclude.list"); s.Value != "" && c.Raw(level+".include.list").Value != "" {
			c.fail(s, "Debezium refuses %s beside %s.include.list; keep one", s.Key, level)
		}
	}
}

func (c *capture) checkKeys() {
	for _, s := range c.Unread() {
		c.unsettled(s, "evctl does not know whether %.100s can lose or change events; remove it, or review it and file an exception", s.Key)
	}
}

func (c *capture) checkAcks() {
	if s := c.Get("producer.override.acks"); !s.Is("all", "-1") {
		c.warn(s, "%s is %s, so a broker's failure can lose events; set it to all", s.Key, s.Value)
	}
}

func (c *capture) checkPublication() {
	p, name, missing := c.publication()
	if missing {
		c.fail(name, "no migration creates publication %s; create it for the outbox and the heartbeat table", name.Value)
	}
	c.reaches(p, c.outbox, "insert")
}

// checkOtherTables fails the capture of business tables, whose rows have no envelope.
func (c *capture) checkOtherTables() {
	names := append(c.Get("signal.data.collection").List(), c.Heartbeat().Table)
	for _, p := range c.service.Spec.Publishes {
		if p.Connector == c.declared.Connector {
			names = append(names, cmp.Or(p.Table, "outbox"))
		}
	}
	var allowed []*sqlschema.Table
	for _, name := range names {
		t, _ := c.schema.Table(name)
		allowed = append(allowed, t)
	}
	p, _, _ := c.publication()
	var captured, published []string
	for _, t := range c.schema.Tables {
		if t.Root() != t || slices.Contains(allowed, t) || strings.Contains(t.Name, "heartbeat") {
			continue
		}
		if _, excluded := c.Excludes(t.Schema, t.Name); !excluded {
			captured = append(captured, t.Name)
		}
		if p != nil && p.Covers(t) {
			published = append(published, t.Name)
		}
	}
	if len(captured) > 0 {
		c.fail(c.Get("table.include.list"), "the connector also captures table %s; list only the outbox and the heartbeat table in table.include.list", captured[0])
	}
	if len(published) > 0 {
		c.fail(debezium.Setting{Key: p.Name, Position: p.Position}, "publication %s also includes table %s; publish only the outbox and the heartbeat table", p.Name, published[0])
	}
}

func (c *capture) checkColumns() {
	t := c.outbox
	router := c.Router(t.Schema, t.Name)
	if router == "" {
		c.fail(c.Get("transforms"), "no outbox router receives the rows of %s; add the transform io.debezium.transforms.outbox.EventRouter, or correct its predicate", t.Name)
		return
	}
	for _, key := range []string{"table.field.event.id", "table.field.event.key", "table.field.event.payload", "table.field.event.timestamp",
		"table.field.event.schema.version", "route.by.field", "table.fields.additional.placement"} {
		s := c.Get(router + key)
		for _, item := range s.List() {
			column, _, _ := strings.Cut(item, ":")
			if t.Column(column) == nil {
				c.fail(s, "the router reads column %s, which table %s does not have; add it, or set %s", column, t.Name, s.Key)
			} else if read := t.Column(column); read.Generated {
				c.unsettled(debezium.Setting{Key: s.Key, Position: read.Position}, "the router reads column %s, which is generated, and PostgreSQL does not publish such a column by default; make it an ordinary column", column)
			} else if list, excluded := c.Excludes(t.Schema, t.Name, column); excluded && strings.HasPrefix(list.Key, "column.") {
				c.fail(list, "%s leaves out column %s, which the router reads", list.Key, column)
			}
		}
	}
}

func (c *capture) checkTopic() {
	want, got := c.declared.Topic, c.Follow(c.outbox.Schema, c.outbox.Name, c.declared.Route)
	if got.Router == "" {
		return // checkColumns reports it
	}
	at := debezium.Setting{Key: want, Position: c.Get(got.Router + "route.topic.replacement").Position}
	switch possible, _ := path.Match(got.Topic, want); {
	case got.Dropped:
		c.fail(c.Get("transforms"), "a Filter transform drops the events of %s", want)
	case !possible:
		c.fail(at, "the connector routes to %s, but the contract declares %s; set %sroute.topic.replacement", got.Topic, want, got.Router)
	case got.Topic != want:
		at.Position = c.at
		c.unsettled(at, "the connector routes to %s; set route to the value of the routing column for %s", got.Topic, want)
	}
}

func (c *capture) checkRouterOptions() {
	router := c.Router(c.outbox.Schema, c.outbox.Name)
	if router == "" {
		return
	}
	if s := c.Get(router + "table.op.invalid.behavior"); s.Is("warn") {
		c.warn(s, "an update of the outbox is skipped with only a warning; set %s to fatal", s.Key)
	}
	if s := c.Get(router + "route.tombstone.on.empty.payload"); s.Is("true") {
		c.warn(s, "an empty payload becomes a tombstone; remove %s", s.Key)
	}
	if s := c.Get(router + "table.fields.additional.placement"); strings.Contains(s.Value, ":partition") {
		c.warn(s, "a column chooses the partition, so the events of one aggregate can be reordered; let the key choose it")
	}
	if s := c.Get("value.converter"); strings.HasSuffix(s.Value, ".JsonConverter") &&
		(!c.Get(router+"table.expand.json.payload").Is("true") || !c.Get("value.converter.schemas.enable").Is("false")) {
		c.warn(s, "JsonConverter quotes or wraps the payload; use StringConverter, or set table.expand.json.payload and disable schemas")
	}
}
