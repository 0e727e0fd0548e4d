package envelope_test

import (
	"bytes"
	"io"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
)

// keyOf returns the aggregate id of a record of recordCases, or nil for a plain record.
func keyOf(test recordCase) []byte {
	if strings.HasPrefix(test.topic, "plain.") {
		return nil
	}
	if _, rest, isJSON := strings.Cut(test.value, `"aggregate_id":"`); isJSON {
		return []byte(rest[:strings.IndexByte(rest, '"')])
	}
	return []byte("1")
}

// streamRules returns the rules of a stream's findings for one record.
func streamRules(t *testing.T, checker *envelope.Checker, topic string, record envelope.Record) (found []string) {
	var end error
	stream := envelope.Stream{Topic: topic, Framed: true, Workers: 1, Unordered: true, Records: func() (envelope.Record, error) {
		defer func() { end = io.EOF }()
		return record, end
	}}
	if _, err := checker.Read(t.Context(), stream, func(f evctl.Finding) { found = append(found, f.Rule) }); err != nil {
		t.Fatal(err)
	}
	return found
}

func TestKeys(t *testing.T) {
	for _, severity := range []evctl.Severity{evctl.Off, evctl.Warning, evctl.Error} {
		var got envelope.Judgement
		options := recordOptions()
		options.Window, options.Aggregates = 1, 1
		options.Logger, options.Observer = slog.New(slog.DiscardHandler), func(j envelope.Judgement) { got = j }
		if severity != evctl.Warning {
			options.Rules = map[string]evctl.Severity{rules.RecordKey.ID: severity}
		}
		v, checker := newValidator(t, recordRegistry(), options), envelope.NewChecker(listed{recordRegistry()}, options)
		for name, test := range recordCases() {
			value := []byte(test.value)
			for _, key := range [][]byte{keyOf(test), nil, []byte("other")} {
				wrong := test.rule == "" && keyOf(test) != nil && !bytes.Equal(key, keyOf(test))
				wantRule := test.rule
				if wrong && severity == evctl.Error {
					wantRule = "record-key"
				}
				err := v.ValidateKafkaRecord(envelope.Writer(), test.topic, key, nil, value)
				warned := slices.Contains(slices.Collect(got.Warnings.Rules()), rules.RecordKey.ID)
				if strings.TrimPrefix(got.Rule(), "envelope/") != wantRule || warned != (wrong && severity == evctl.Warning) || got.Subject != test.subject {
					t.Errorf("%s, key %q, %s: got %v, %+v", name, key, severity, err, got)
				}
				found := streamRules(t, checker, test.topic, envelope.Record{Text: value, Key: key, Keyed: true})
				if slices.Contains(found, rules.RecordKey.ID) != (wrong && severity != evctl.Off) {
					t.Errorf("%s, key %q, %s: a stream finds %v", name, key, severity, found)
				}
			}
			v.ValidateForTopic(envelope.Writer(), test.topic, nil, value)
			found := streamRules(t, checker, test.topic, envelope.Record{Text: value})
			if got.Warnings != (envelope.Warnings{}) || slices.Contains(append(found, got.Rule()), rules.RecordKey.ID) {
				t.Errorf("%s, %s: without a place for a key, got %+v and %v", name, severity, got, found)
			}
		}
	}
}

func TestTombstoneNeedsNoAggregateID(t *testing.T) {
	v := newValidator(t, recordRegistry(), envelope.Options{
		Topics: map[string]envelope.TopicOptions{"orders": {Tombstones: true}},
		Rules:  map[string]evctl.Severity{rules.RecordKey.ID: evctl.Error},
	})
	if err := v.ValidateKafkaRecord(envelope.Writer(), "orders", []byte("o_1"), nil, nil); err != nil {
		t.Error(err)
	}
}

func TestWarningsAreLoggedAtALimitedRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		registry := recordRegistry()
		registry.register("order.tagged", evctl.Avro, `{"type":"string","logicalType":"uuid"}`)
		v := newValidator(t, registry, envelope.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))})
		event := []byte(avroEvent("order.tagged", "\x02"+avroText(avroText("secret value"))))
		for range 61 {
			if err := v.ValidateKafkaRecord(envelope.Writer(), "orders", []byte("secret key"), nil, event); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
		}
		lines := strings.Split(strings.TrimSpace(log.String()), "\n")
		if len(lines) != 4 || strings.Contains(log.String(), "secret") {
			t.Fatalf("got the log:\n%s", &log)
		}
		for i, line := range lines {
			rule, records := []string{rules.RecordKey.ID, rules.PayloadLogicalValue.ID}[i%2], []string{"1", "60"}[i/2]
			if !strings.Contains(line, "rule="+rule) || !strings.HasSuffix(line, "records="+records+" last_subject=order.tagged") {
				t.Errorf("got %s, want %s records of %s", line, records, rule)
			}
		}
	})
}
