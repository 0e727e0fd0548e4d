package rules

import (
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/debezium"
)

var cdc007 = evctl.Rule{
	ID:       "rfc/cdc-007",
	Severity: evctl.Error,
	Aliases:  []string{"CDC-007", "CDC-008", "CDC-009"},
	Doc: `The connector has no heartbeat, its heartbeat is not published, or the outbox router receives it.

While the outbox is idle, only a heartbeat advances the replication slot. Without one, PostgreSQL keeps its write-ahead
log until the disk is full. A publication of inserts does not publish an upsert after its first run. A heartbeat row
that reaches the outbox router stops the connector.

Set ` + "`heartbeat.interval.ms`" + ` to at most 10000, and ` + "`heartbeat.action.query`" + ` to an INSERT into a table that the publication and
the connector include, or to a call of ` + "`pg_logical_emit_message`" + `. Restrict the router to the outbox with a TopicNameMatches predicate.

- Clause: CDC-007, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#publishing-events))
- Inputs: contract, connector, migrations
- Confidence: exact`,
}

func checkCdc007(s *target, v *verdict.Sheet) {
	judgeCaptures(s, v, "a heartbeat advances the slot and is kept from the router",
		[]func(*capture){(*capture).checkInterval, (*capture).checkStatement},
		[]func(*capture){(*capture).checkHeartbeatTable, (*capture).checkHeartbeatRoute})
}

func (c *capture) checkInterval() {
	s := c.Get("heartbeat.interval.ms")
	if ms, err := strconv.Atoi(s.Value); err != nil || ms < 1 || ms > 10000 {
		c.fail(s, "heartbeat.interval.ms is %s, so an idle slot keeps the write-ahead log; set it to between 1 and 10000", s.Value)
	}
}

func (c *capture) checkStatement() {
	if h := c.Heartbeat(); h.Action == "" {
		c.fail(h.Setting, "no heartbeat writes to the database; set heartbeat.action.query to an INSERT into a published table")
	}
}

func (c *capture) checkHeartbeatTable() {
	h := c.Heartbeat()
	if h.Table == "" {
		c.rehearse(h)
		return
	}
	switch t, problem := c.schema.Table(h.Table); {
	case problem != nil:
		h.Position = problem.Position
		c.unsettled(h.Setting, "table %s cannot be worked out: %s", h.Table, problem.Message)
	case t == nil:
		c.fail(h.Setting, "the heartbeat writes to table %s, which no migration creates", h.Table)
	default:
		p, name, missing := c.publication()
		if missing {
			c.unsettled(name, "no migration creates publication %s, so it is not known whether the heartbeat is published", name.Value)
		}
		c.reaches(p, t, h.Action)
		for _, action := range h.Also {
			if p != nil && action != h.Action && p.Covers(t) && slices.Contains(p.Actions, action) && !t.HasIdentity() {
				c.fail(h.Setting, "PostgreSQL refuses the heartbeat's %s: table %s is published and has no replica identity; give it a primary key", action, t.Name)
			}
		}
		c.rehearse(h)
	}
}

// rehearse checks the statement of a heartbeat in which nothing else is wrong.
func (c *capture) rehearse(h debezium.Heartbeat) {
	if h.Action == "" || len(c.found) > 0 || c.Unknown != nil {
		return
	}
	if r := c.schema.Rehearse(h.Value); r.Refused != "" {
		c.fail(h.Setting, "PostgreSQL refuses the heartbeat: %s; correct %s", r.Refused, h.Key)
	} else if r.Doubt != "" {
		c.unsettled(h.Setting, "it is not known whether each heartbeat writes a row: %s; insert one row of defaults or plain values", r.Doubt)
	}
}

func (c *capture) checkHeartbeatRoute() {
	t, _ := c.schema.Table(c.Heartbeat().Table)
	if t == nil || t == c.outbox {
		return
	}
	if router := c.Router(t.Schema, t.Name); router != "" {
		c.fail(c.Get(router+"predicate"), "the outbox router receives the rows of %s and fails on them; set %spredicate to match only the outbox", t.Name, router)
	}
}
