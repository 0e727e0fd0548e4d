package rules

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/debezium"
	"github.com/evctl/evctl/internal/rfc/sqlschema"
)

// A capture is a topic that a connector publishes from an outbox.
type capture struct {
	debezium.Query
	service  *target
	declared service.Publication
	at       evctl.Position
	schema   *sqlschema.Schema // nil if the migrations do not give the outbox
	outbox   *sqlschema.Table
	found    []captureDefect // by the current check
}

type captureDefect struct {
	add           func(*verdict.Sheet, evctl.Position, string, ...any) *verdict.Verdict
	item, message string
	at            evctl.Position
}

func (c *capture) fail(s debezium.Setting, format string, args ...any) {
	c.found = append(c.found, captureDefect{(*verdict.Sheet).Fail, s.Key, fmt.Sprintf(format, args...), s.Position})
}

func (c *capture) warn(s debezium.Setting, format string, args ...any) {
	c.found = append(c.found, captureDefect{(*verdict.Sheet).Warn, s.Key, fmt.Sprintf(format, args...), s.Position})
}

func (c *capture) unsettled(s debezium.Setting, format string, args ...any) {
	c.found = append(c.found, captureDefect{(*verdict.Sheet).Inconclusive, s.Key, fmt.Sprintf(format, args...), s.Position})
}

// judgeCaptures runs checks on each capture; those in withSchema need the migrations. A check
// that reads a setting with an unknown value is inconclusive, whatever it found.
func judgeCaptures(s *target, v *verdict.Sheet, pass string, checks, withSchema []func(*capture)) {
	reported := map[string]bool{} // topics share connectors
	for i, p := range s.Spec.Publishes {
		if p.Via != "cdc" && p.Connector == "" {
			continue
		}
		c, before := &capture{service: s, declared: p, at: s.Position("spec", "publishes", i)}, len(v.Verdicts)
		if !c.load(v.On(p.Topic, s.MoneyMoving())) {
			continue
		}
		clean, run := len(v.Verdicts) == before, checks
		if c.schema != nil {
			run = slices.Concat(checks, withSchema)
		}
		for _, check := range run {
			c.found, c.Unknown = nil, nil
			if check(c); c.Unknown != nil {
				c.found = nil
				c.unsettled(*c.Unknown, "%s %s", c.Unknown.Key, c.Why)
			}
			for _, d := range c.found {
				clean = false
				if key := d.at.String() + d.message; !reported[key] {
					reported[key] = true
					d.add(v.On(d.item, s.MoneyMoving()), d.at, "%s", d.message).RestsOn(verdict.Read)
				}
			}
		}
		if clean {
			passed := v.PassRead(c.Position, "%s", pass)
			if c.outbox != nil {
				passed.Because(c.outbox.Position, "the outbox")
			}
		}
	}
	if len(v.Verdicts) == 0 {
		v.NotApplicable(s.Position("spec", "publishes"), "no topic is published by change data capture")
	}
}

// load finds the outbox and its connector. The sheet says what is missing.
func (c *capture) load(v *verdict.Sheet) bool {
	p := c.declared
	all := c.service.read.Connectors[p.Connector]
	switch {
	case p.Connector == "":
		v.NotConfigured(c.at, "the contract names no connector for %s; set connector in spec.publishes", p.Topic)
		return false
	case len(all) == 0:
		v.Inconclusive(c.at, "%s cannot be read", p.Connector)
		return false
	}
	c.Connector = all[0]
	if c.outbox = storeTable(c.service, v, c.at, p.Store, cmp.Or(p.Table, "outbox")); c.outbox == nil {
		return len(all) == 1
	}
	c.schema = schemaOfStore(c.service, v, c.at, p.Store)
	// Of several connectors, the one that comes closest to publishing the topic is judged.
	best := -1
	for _, candidate := range all {
		q, score := debezium.Query{Connector: candidate}, 0
		if _, excluded := q.Excludes(c.outbox.Schema, c.outbox.Name); !excluded {
			score++
			if path := q.Follow(c.outbox.Schema, c.outbox.Name, p.Route); path.Topic == p.Topic {
				score += 2
			} else if path.Router != "" {
				score++
			}
		}
		if score > best {
			best, c.Connector = score, candidate
		}
	}
	return true
}

// publication returns the connector's publication, or nil if the migrations do not settle or create it.
func (c *capture) publication() (p *sqlschema.Publication, name debezium.Setting, missing bool) {
	name = c.Get("publication.name")
	p, problem := c.schema.Publication(name.Value)
	if problem != nil {
		name.Position = problem.Position
		c.unsettled(name, "publication %s cannot be worked out: %s", name.Value, problem.Message)
		return nil, name, false
	}
	return p, name, p == nil
}

// reaches fails unless an action on a table passes the publication, if there is one, and the connector's lists.
func (c *capture) reaches(p *sqlschema.Publication, t *sqlschema.Table, action string) {
	if list, excluded := c.Excludes(t.Schema, t.Name); excluded {
		c.fail(list, "%s leaves out %s.%s; its entries are regular expressions for the whole name", list.Key, t.Schema, t.Name)
	}
	if skipped := c.Get("skipped.operations"); slices.Contains(skipped.List(), map[string]string{"insert": "c", "update": "u"}[action]) {
		c.fail(skipped, "skipped.operations drops each %s on %s", action, t.Name)
	}
	if problem := c.schema.Diversion(t, action); problem != nil {
		c.unsettled(debezium.Setting{Key: t.Name, Position: problem.Position}, "%s of table %s; let its function always return NEW", problem.Message, t.Name)
	}
	if p == nil {
		return
	}
	switch at := (debezium.Setting{Key: p.Name + " " + t.Name, Position: p.Position}); {
	case t.Unlogged:
		c.fail(debezium.Setting{Key: t.Name, Position: t.Position}, "table %s is unlogged, and PostgreSQL publishes no change of it; make it logged", t.Name)
	case !p.Covers(t):
		c.fail(at, "publication %s does not include table %s; add it", p.Name, t.Name)
	case !slices.Contains(p.Actions, action):
		c.fail(at, "publication %s does not publish an %s on %s, so the connector never sees it", p.Name, action, t.Name)
	case action == "update" && !t.HasIdentity():
		c.fail(at, "PostgreSQL refuses an update of table %s, which publication %s publishes, since it has no replica identity; give it a primary key", t.Name, p.Name)
	case t.Partitioned && !p.ViaRoot:
		c.fail(at, "publication %s publishes the rows of %s under the names of its partitions; set publish_via_partition_root = true", p.Name, t.Name)
	case slices.Contains(p.Filtered, t):
		c.unsettled(at, "publication %s has a row filter or a column list for %s, which evctl does not evaluate", p.Name, t.Name)
	}
}
