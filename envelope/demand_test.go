package envelope_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

// demandOptions name one subject.
func demandOptions() envelope.Options {
	options := fetchOptions()
	options.FetchTimeout = time.Minute
	options.Topics = map[string]envelope.TopicOptions{"plain.*": {Plain: true}, "plain.avro": {Subject: "paid.avro"}}
	return options
}

func TestRequestsDoNotGrowWithOtherSubjects(t *testing.T) {
	registry := recordRegistry()
	for i := range 100 {
		registry.register(fmt.Sprint("other.t", i), evctl.JSON, `{}`)
	}
	wantRequests := func(step string, want int64) {
		t.Helper()
		if got := registry.requests.Swap(0); got != want {
			t.Errorf("%s: %d requests, want %d", step, got, want)
		}
	}
	v, err := envelope.NewValidator(t.Context(), registry, demandOptions(), "paid.proto")
	if err != nil {
		t.Fatal(err)
	}
	wantRequests("start-up", 2)
	wantRule(t, v, jsonEvent("paid.json", `{"id":"a"}`), "")
	wantRule(t, v, jsonEvent("paid.json", `{}`), "payload-valid")
	wantRequests("another type", 1)
	wantRule(t, v, jsonEvent("no.such", `{}`), "schema-known")
	wantRequests("an unknown type", 1)
	if err := v.Refresh(t.Context(), registry); err != nil {
		t.Fatal(err)
	}
	wantRequests("refresh", 3)

	options := demandOptions()
	options.RequireAll = true
	newValidator(t, registry, options)
	wantRequests("RequireAll", int64(1+len(registry.schemas)))
}

func TestABurstOfNewSubjectsWaitsForItsTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := recordRegistry()
		for i := range 100 {
			registry.register(fmt.Sprint("other.t", i), evctl.JSON, `{}`)
		}
		registry.delay = 50 * time.Millisecond
		v := newValidator(t, registry, demandOptions())
		var senders sync.WaitGroup
		for i := range 100 {
			senders.Go(func() { wantRule(t, v, jsonEvent(fmt.Sprint("other.t", i), `{}`), "") })
		}
		senders.Wait()
	})
}

func TestVerdictsOnDemandAreThoseOfAFullLoad(t *testing.T) {
	registry := recordRegistry()
	registry.register("OrderShipped", evctl.JSON, `{"$id":"https://example.com/shipped","required":["id"]}`)
	registry.register("OrderLost", evctl.JSON, `{}`)
	registry.register("order-lost", evctl.JSON, `{}`)
	registry.register("order.denied", evctl.JSON, `{}`)
	registry.denied = "order.denied"
	cloud := func(kind, attributes string) string {
		return `{"specversion":"1.0","id":"1","source":"s","type":"` + kind + `",` + attributes + `"data":{"id":"a"}}`
	}
	records := map[string]recordCase{}
	for _, name := range []string{"Avro record", "Avro record, renamed", "Avro bytes", "Avro text"} {
		records[name] = recordCases()[name]
	}
	for _, value := range []string{
		jsonEvent("order.shipped", `{}`), jsonEvent("order.lost", `{}`), jsonEvent("order.denied", `{}`),
		jsonEvent("listed.type", `{"id":"a"}`), jsonEvent("paid.json", `{"id":"a"}`), jsonEvent("paid.json", `{}`),
		strings.Replace(jsonEvent("paid.json", `{"id":"a"}`), `"event_id":"`, `"event_id":"x`, 1),
		cloud("paid.json", ""), cloud("no.such", ""), prefix(1) + cloud("order.shipped", ""),
		cloud("no.such", `"dataschema":"https://example.com/shipped",`),
		cloud("order.shipped", `"dataschema":"events/paid.json@1",`),
	} {
		records[value] = recordCase{value: value}
	}
	roles := []envelope.Role{envelope.Writer(), envelope.Reader(evctl.SchemaRef{Subject: "paid.json"}), envelope.Reader(evctl.SchemaRef{Subject: "renamed.avro"})}
	for name, change := range map[string]func(*envelope.Options){
		"default": func(*envelope.Options) {},
		"joined": func(o *envelope.Options) {
			o.MatchEventTypes, o.EventTypes = true, map[string]string{"listed.type": "paid.json", "paid.json": "OrderLost"}
		},
		"lowered": func(o *envelope.Options) {
			o.Rules = map[string]evctl.Severity{"envelope/schema-known": evctl.Off, "envelope/header-known": evctl.Warning}
		},
	} {
		options := demandOptions()
		options.CloudEvents.Accept = true
		change(&options)
		full := newValidator(t, fullyListed{registry}, options)
		for record, test := range records {
			for _, role := range roles {
				verdict := func(v *envelope.Validator) (rules []string) {
					err := v.ValidateForTopic(role, test.topic, nil, []byte(test.value))
					if invalid, ok := errors.AsType[*envelope.InvalidError](err); ok {
						for _, f := range invalid.Findings() {
							rules = append(rules, f.Rule)
						}
					}
					return rules
				}
				if got, want := verdict(newValidator(t, registry, options)), verdict(full); !slices.Equal(got, want) {
					t.Errorf("%s, %s %s, %q: got %v, want %v", name, role, role.Schema(), record, got, want)
				}
			}
		}
	}
}

// fullyListed is a registry that counts as local, so all of it is loaded.
type fullyListed struct{ *memoryRegistry }

func (l fullyListed) Subjects() []string { return listed{l.memoryRegistry}.Subjects() }

func TestObservingStartWaitsOnlyWhileTheRegistryAnswers(t *testing.T) {
	for delay, want := range map[time.Duration][]string{
		900 * time.Millisecond: {"", ""},
		20 * time.Second:       {"envelope/payload-unchecked", ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			registry := recordRegistry()
			registry.delay = delay
			var rules []string
			options := fetchOptions()
			options.Topics, options.Mode = nil, envelope.Observe
			options.Observer = func(j envelope.Judgement) { rules = append(rules, j.Rule()) }
			ctx, cancel := context.WithCancel(t.Context())
			start := time.Now()
			v, err := envelope.NewValidator(ctx, registry, options, "paid.json", "paid.avro", "paid.proto", "event.avro", "event.json")
			cancel()
			if waited := time.Since(start); err != nil || waited > 3*time.Second {
				t.Fatalf("waited %s on the fake clock: %v", waited, err)
			}
			wantRule(t, v, jsonEvent("paid.json", `{"id":"a"}`), "")
			time.Sleep(2 * time.Minute)
			wantRule(t, v, jsonEvent("paid.avro", `"AmE="`), "")
			if !slices.Equal(rules, want) {
				t.Errorf("delay %s: observed %q, want %q", delay, rules, want)
			}
		})
	}
}

func TestUnenforcedRulesAreNamedOnce(t *testing.T) {
	registry := recordRegistry()
	registry.schemas[1].HasRuleSet = true
	registry.register("cart.filled", evctl.Protobuf, `syntax = "proto3"; message Cart { uint32 n = 1 [(buf.validate.field).uint32.lte = 20]; }`)
	registry.register("cart.emptied", evctl.Protobuf, `syntax = "proto3"; message Cart { uint32 n = 1; } // see buf.validate.field`)
	var log loadLog
	v := newValidator(t, registry, log.watch(demandOptions()))
	wantRule(t, v, jsonEvent("cart.filled", `"CGM="`), "")
	wantRule(t, v, jsonEvent("cart.emptied", `"CGM="`), "")
	if err := v.Refresh(t.Context(), registry); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{"Confluent rule sets of paid.avro": 1, "protovalidate rules of cart.filled": 1, "cart.emptied": 0} {
		if strings.Count(log.text.String(), text) != want {
			t.Errorf("want %q %d times in\n%s", text, want, &log.text)
		}
	}
}
