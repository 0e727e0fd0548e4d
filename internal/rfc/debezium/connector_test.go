package debezium

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

const (
	flat     = `{"connector.class": "` + postgresClass + `",` + "\n" + `"heartbeat.interval.ms": 5000, "slot.drop.on.stop": true, "slot.name": null}`
	resource = "kind: KafkaConnector\nspec:\n  class: " + postgresClass + "\n  config:\n    heartbeat.interval.ms: 5000\n    slot.drop.on.stop: TRUE\n"
	sink     = "kind: KafkaConnector\nspec: {class: S3Sink, config: {a: b}}\n"
	routed   = `"topic.prefix": "db", "transforms": "o", "transforms.o.type": "io.debezium.transforms.outbox.EventRouter"`
	guarded  = routed + `, "predicates": "p", "transforms.o.predicate": "p", "predicates.p.type": "org.apache.kafka.connect.transforms.predicates.TopicNameMatches"`
)

func TestParse(t *testing.T) {
	for name, test := range map[string]struct{ text, want string }{
		"flat.json":      {flat, "line 2"},
		"wrapped.json":   {`{"name": "a", "config": ` + flat + `}`, "line 2"},
		"windows.json":   {"\ufeff" + strings.ReplaceAll(flat, "\n", "\r\n"), "line 2"},
		"strimzi.yaml":   {resource, "line 5"},
		"windows.yaml":   {"\ufeff" + strings.ReplaceAll(resource, "\n", "\r\n"), "line 5"},
		"several.yaml":   {"kind: KafkaConnect\n---\n" + sink + "---\n" + resource, "line 10"},
		"empty.json":     {"", "1:1: the file has no connector"},
		"array.json":     {"[1]", "1:1: the file has no connector"},
		"truncated.json": {flat[:len(flat)-1], "2:76: unexpected EOF"},
		"truncated.yaml": {"kind: KafkaConnector\nspec:\n", "1:1: the KafkaConnector has no spec.config"},
		"helm.yaml":      {"# {{\n" + resource + "    slot.name: {{ .Values.slot }}\n", "8:16: the file is a template"},
		"sink.yaml":      {sink, `2:8: the connector's class is "S3Sink"`},
		"large.json":     {strings.Repeat(" ", 50<<20), "1:1: 52428800 bytes are over the limit"},
	} {
		all, err := Parse(name, []byte(test.text))
		if err != nil {
			if !strings.HasPrefix(err.Error(), name+":"+test.want) {
				t.Errorf("%s: got %v, want %s", name, err, test.want)
			}
			continue
		}
		q := Query{Connector: all[0]}
		interval := q.Get("heartbeat.interval.ms")
		if len(all) != 1 || fmt.Sprint("line ", interval.Position.Line) != test.want || interval.Value != "5000" ||
			!q.Get("slot.drop.on.stop").Is("true") || q.Get("slot.name").Value != "debezium" {
			t.Errorf("%s: got %+v, want %s", name, *all[0], test.want)
		}
	}
}

// The answer is what becomes of a row of public.outbox whose routing column is "order".
func TestQuery(t *testing.T) {
	for settings, want := range map[string]string{
		routed: "outbox.event.order",
		routed + `, "database.password": "${file:/a:b}"`:                                                        "outbox.event.order",
		routed + `, "table.include.list": "a.b, PUBLIC\\.out.{1\\,3}"`:                                          "outbox.event.order",
		routed + `, "table.include.list": "outbox"`:                                                             "excluded",
		routed + `, "schema.exclude.list": "pub.*"`:                                                             "excluded",
		routed + `, "table.include.list": "(?!a).*"`:                                                            "unknown",
		routed + `, "table.include.list": "${TABLES}"`:                                                          "unknown",
		routed + `, "table.include.list": ["public.outbox"]`:                                                    "unknown",
		routed + `, "transforms.o.route.topic.replacement": "${routedByValue}s"`:                                "orders",
		routed + `, "transforms.o.route.topic.replacement": "${env:A}.${routedByValue}"`:                        "unknown",
		routed + `, "transforms.o.route.topic.regex": "(o).*", "transforms.o.route.topic.replacement": "$1_ev"`: "o_ev",
		guarded + `, "predicates.p.pattern": "db\\.public\\.outbox"`:                                            "outbox.event.order",
		guarded + `, "predicates.p.pattern": "outbox"`:                                                          "",
		guarded + `, "predicates.p.pattern": ".*", "transforms.o.negate": true`:                                 "",
		`"transforms": "x", "transforms.x.type": "com.example.Custom"`:                                          "unknown",
	} {
		all, err := Parse("c.json", []byte(`{"connector.class": "PostgresConnector", `+settings+`}`))
		if err != nil {
			t.Fatal(err)
		}
		q := Query{Connector: all[0]}
		got := q.Follow("public", "outbox", "order").Topic
		if _, excluded := q.Excludes("public", "outbox"); q.Unknown != nil {
			got = "unknown"
		} else if excluded {
			got = "excluded"
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", settings, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, seed := range []string{flat, resource, sink, `{"connector.class": "Postgres", "heartbeat.action.query": "UPDATE a SET b = 1", ` + guarded + `}`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		all, err := Parse("c", text)
		if wrong, ok := errors.AsType[*Error](err); len(all) == 0 && (!ok || wrong.Position.File != "c" || wrong.Position.Line < 1) {
			t.Fatalf("no connector, and no error with a position: %v", err)
		}
		for _, c := range all {
			q := Query{Connector: c}
			q.Excludes("public", "outbox", "id")
			q.Follow("public", "outbox", "")
			if q.Heartbeat(); q.Unknown != nil && q.Unknown.Position.Line < 1 {
				t.Errorf("%s has no position", q.Unknown.Key)
			}
		}
	})
}

func TestATopicThatDropsEventsIsNotHarmless(t *testing.T) {
	for setting, want := range map[string]int{
		"cleanup.policy=delete": 0, "cleanup.policy=compact": 1, "cleanup.policy=compact,delete": 1,
		"retention.ms=60000": 1, "retention.ms=${env:KEEP}": 1, "retention.ms=604800000": 0, "retention.ms=-1": 0,
		"retention.bytes=1073741824": 1, "retention.bytes=-1": 0, "delete.retention.ms=1": 0,
	} {
		key, value, _ := strings.Cut(setting, "=")
		for _, group := range []string{"default", "a.b", "a.delete"} {
			all, err := Parse("a.json", []byte(`{"connector.class": "`+postgresClass+`", "topic.creation.groups": "`+group+`", "topic.creation.`+group+`.`+key+`": "`+value+`"}`))
			if err != nil {
				t.Fatal(err)
			}
			if got := all[0].Unread(); len(got) != want {
				t.Errorf("%s in %s: got %v", setting, group, got)
			}
		}
	}
}
