package debezium

import (
	"regexp"
	"slices"
	"strings"
)

// A Query reads settings of a connector. Its answers count only while Unknown is nil.
type Query struct {
	*Connector
	Unknown *Setting // the first setting that could not be evaluated
	Why     string   // completes a sentence that begins with its key
}

func (q *Query) unknown(s Setting, why string) {
	if q.Unknown == nil {
		q.Unknown, q.Why = &s, why
	}
}

// Get returns a setting, or the default that Debezium or Kafka Connect documents for it.
func (q *Query) Get(key string) Setting {
	s, set := q.settings[key]
	if !set {
		return Setting{Key: key, Value: defaultOf(key), Position: q.Position}
	}
	value := s.Value
	if prefix, ok := strings.CutSuffix(key, ".replacement"); ok { // ${name} may be a group of the expression
		for _, group := range regexp.MustCompile(`\(\?<(\w+)>`).FindAllStringSubmatch(q.Get(prefix+".regex").Value, 20) {
			value = strings.ReplaceAll(value, "${"+group[1]+"}", "")
		}
	}
	switch {
	case s.composite:
		q.unknown(s, "is a list or a mapping; write it as one string")
	case strings.Contains(value, "${"):
		q.unknown(s, "has a placeholder; write its value in the file")
	}
	return s
}

const anyRoute = "(?<routedByValue>.*)"

func defaultOf(key string) string {
	if rest, ok := strings.CutPrefix(key, "transforms."); ok {
		_, key, _ = strings.Cut(rest, ".")
	}
	return map[string]string{
		"plugin.name":                            "decoderbufs",
		"tasks.max":                              "1",
		"slot.name":                              "debezium",
		"snapshot.mode":                          "initial",
		"publication.name":                       "dbz_publication",
		"publication.autocreate.mode":            "all_tables",
		"heartbeat.interval.ms":                  "0",
		"errors.tolerance":                       "none",
		"event.processing.failure.handling.mode": "fail",
		"topic.delimiter":                        ".",
		"flush.lsn.source":                       "true",
		"producer.override.acks":                 "all",

		"table.field.event.id":      "id",
		"table.field.event.key":     "aggregateid",
		"table.field.event.payload": "payload",
		"table.op.invalid.behavior": "warn",
		"route.by.field":            "aggregatetype",
		"route.topic.regex":         anyRoute,
		"route.topic.replacement":   "outbox.event.${routedByValue}",
	}[key]
}

// List returns the items of a setting. A comma after a backslash does not separate.
func (s Setting) List() []string {
	var out []string
	for item := range strings.SplitSeq(strings.ReplaceAll(s.Value, `\,`, "\x00"), ",") {
		if item = strings.TrimSpace(item); item != "" {
			out = append(out, strings.ReplaceAll(item, "\x00", ","))
		}
	}
	return out
}

// anchored compiles an expression of a setting to match whole names, or returns nil.
func (q *Query) anchored(s Setting, expression string) *regexp.Regexp {
	re, err := regexp.Compile("^(?:" + expression + ")$")
	if err != nil {
		q.unknown(s, "is invalid, or uses a feature of Java's regular expressions that RE2 lacks")
	}
	return re
}

// Excludes returns the list that keeps a table, or one of its columns, from being captured.
// The names are those of the schema, the table and optionally the column.
func (q *Query) Excludes(names ...string) (Setting, bool) {
	for i, level := range []string{"schema", "table", "column"}[:len(names)] {
		for _, kind := range []string{"include", "exclude"} {
			list := q.Get(level + "." + kind + ".list")
			matches := slices.ContainsFunc(list.List(), func(expression string) bool {
				re := q.anchored(list, "(?i)"+expression)
				return re != nil && re.MatchString(strings.Join(names[:i+1], "."))
			})
			if list.Value != "" && matches == (kind == "exclude") {
				return list, true
			}
		}
	}
	return Setting{}, false
}

// A Path is what the transforms do with the changes of a table.
type Path struct {
	Router  string // the prefix of the keys of the outbox router that receives them, or ""
	Topic   string
	Dropped bool
}

// AnyValue stands for an unknown value of the routing column, also in [Path.Topic].
const AnyValue = "*"

// Router returns the prefix of the keys of the first outbox router that receives a table's changes, or "".
func (q *Query) Router(schema, table string) string { return q.follow(schema, table, "").Router }

// Follow takes a row through all transforms. route is the value of its routing column.
func (q *Query) Follow(schema, table, route string) Path {
	if route == "" {
		route = AnyValue
	}
	return q.follow(schema, table, route)
}

// follow stops at the router if route is empty.
func (q *Query) follow(schema, table, route string) (p Path) {
	const kafka = "org.apache.kafka.connect.transforms."
	for _, name := range q.Get("transforms").List() {
		prefix := "transforms." + name + "."
		if !q.applies(prefix, func() string { return q.topic(p, schema, table) }) {
			continue
		}
		switch kind := q.Get(prefix + "type"); {
		case kind.Value == routerClass:
			if p.Router != "" {
				continue // a routed record is no change event, and passes through
			}
			if p.Router = prefix; route == "" {
				return p
			}
			if expression := q.Get(prefix + "route.topic.regex"); route == AnyValue && expression.Value != anyRoute {
				q.unknown(expression, "needs the value of the routing column; set route in spec.publishes")
			}
			p.Topic = q.replace(route, prefix+"route.topic.")
		case kind.Value == kafka+"RegexRouter":
			if p.Router != "" && route == AnyValue {
				q.unknown(kind, "needs the value of the routing column; set route in spec.publishes")
			}
			p.Topic = q.replace(q.topic(p, schema, table), prefix)
		case kind.Value == "io.debezium.transforms.ByLogicalTableRouter":
			p.Topic = q.replace(q.topic(p, schema, table), prefix+"topic.")
		case kind.Value == kafka+"Filter":
			p.Dropped = true
			return p
		case kind.Value != kafka+"InsertHeader":
			q.unknown(kind, "names a transform that evctl does not evaluate")
		}
	}
	return p
}

// topic returns the topic that a record has at a point of its path.
func (q *Query) topic(p Path, schema, table string) string {
	if p.Topic != "" {
		return p.Topic
	}
	if strategy := q.Get("topic.naming.strategy"); strategy.Value != "" && !strings.HasSuffix(strategy.Value, ".SchemaTopicNamingStrategy") {
		q.unknown(strategy, "names a strategy that evctl does not evaluate")
	}
	return strings.Join([]string{q.Get("topic.prefix").Value, schema, table}, q.Get("topic.delimiter").Value)
}

// applies evaluates the predicate of a transform for an inserted row.
func (q *Query) applies(transform string, topic func() string) bool {
	name := q.Get(transform + "predicate")
	if name.Value == "" {
		return true
	}
	holds := false
	switch prefix := "predicates." + name.Value + "."; strings.TrimPrefix(q.Get(prefix+"type").Value, "org.apache.kafka.connect.transforms.predicates.") {
	case "TopicNameMatches":
		pattern := q.Get(prefix + "pattern")
		re := q.anchored(pattern, pattern.Value)
		holds = re != nil && re.MatchString(topic())
	case "RecordIsTombstone":
	default:
		q.unknown(name, "names a predicate that evctl does not evaluate")
	}
	if !slices.Contains(q.Get("predicates").List(), name.Value) {
		q.unknown(name, "names a predicate that the setting predicates does not list")
	}
	return holds != q.Get(transform+"negate").Is("true")
}

// replace renames a topic by the settings regex and replacement below a prefix.
func (q *Query) replace(topic, prefix string) string {
	const maxTopic = 249 // Kafka's limit; it also bounds a chain of replacements
	expression, replacement := q.Get(prefix+"regex"), q.Get(prefix+"replacement")
	re := q.anchored(expression, expression.Value)
	if re == nil || !re.MatchString(topic) {
		return topic
	}
	// Java ends a group's number at the first letter; Go needs braces for that.
	renamed := re.ReplaceAllString(topic, regexp.MustCompile(`\$(\d)`).ReplaceAllString(replacement.Value, "$${$1}"))
	if len(renamed) > maxTopic {
		q.unknown(replacement, "gives a name that is too long for a topic")
		return topic
	}
	return renamed
}

// A Heartbeat is the statement of heartbeat.action.query.
type Heartbeat struct {
	Setting
	Table string
	// Action is the change that each run after the first makes: insert, update, message (written
	// to the log without a table), or "" for none.
	Action string
	Also   []string // update and delete, if any part of the statement does them
}

// Heartbeat returns the statement that the connector runs with each heartbeat.
func (q *Query) Heartbeat() Heartbeat {
	h := Heartbeat{Setting: q.Get("heartbeat.action.query")}
	has := func(pattern string) bool { return regexp.MustCompile(`(?is)` + pattern).MatchString(h.Value) }
	write := regexp.MustCompile(`(?i)\b(insert)\s+into\s+([\w."]+)|\b(update)\s+(?:only\s+)?([\w."]+)`).FindStringSubmatch(h.Value)
	for _, action := range []string{"update", "delete"} {
		if has(`\b` + action + `\b`) {
			h.Also = append(h.Also, action)
		}
	}
	switch {
	case write != nil:
		h.Action, h.Table = strings.ToLower(write[1]+write[3]), write[2]+write[4]
		if has(`\bon\s+conflict\b.*\bdo\s+update\b`) {
			h.Action = "update"
		} else if has(`\bon\s+conflict\b`) {
			q.unknown(h.Setting, "inserts no row on a conflict; remove ON CONFLICT")
		}
	case has(`\bpg_logical_emit_message\s*\(`):
		h.Action = "message"
	case !has(`^(select\s+(\d+|now\(\))\s*;?)?$`):
		q.unknown(h.Setting, "is neither an INSERT nor an UPDATE")
	}
	return h
}
