//go:build !race

// The race detector sees nothing of other languages, so make race leaves this file out.

package clients

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/tests/validation/clients/drivers"
)

func TestPackages(t *testing.T) {
	t.Parallel()
	bundle := writeBundle(t)
	validator := load(t, bundle)
	t.Run("go", func(t *testing.T) {
		for _, e := range examples() {
			e.check(t, verdictOf(validate(validator, e.record)))
		}
	})
	for _, language := range drivers.Languages() {
		t.Run(language.Name, func(t *testing.T) {
			t.Parallel()
			driver := language.FromSource(t, evctl)
			t.Run("verdicts", func(t *testing.T) { checkExamples(t, driver, bundle, examples()) })
			t.Run("registry", func(t *testing.T) { checkWithRegistry(t, driver, bundle) })
			t.Run("envelopes", func(t *testing.T) { checkEnvelopes(t, driver, bundle, validator) })
		})
	}
}

func TestUnits(t *testing.T) {
	t.Parallel()
	for _, language := range drivers.Languages() {
		t.Run(language.Name, func(t *testing.T) {
			t.Parallel()
			output(t, language.UnitTests(t, evctl))
		})
	}
}

func load(t *testing.T, bundle string) *envelope.Validator {
	data, err := os.ReadFile(bundle)
	must(t, err)
	schemas, err := envelope.FromBundle(data)
	must(t, err)
	validator, err := envelope.NewValidator(t.Context(), schemas, schemas.Options())
	must(t, err)
	return validator
}

func validate(validator *envelope.Validator, r record) error {
	if r.knowsKey {
		return validator.ValidateKafkaRecord(envelope.Writer(), r.topic, r.key, r.headers, r.value)
	}
	return validator.ValidateForTopic(envelope.Writer(), r.topic, r.headers, r.value)
}

// verdictOf prints the library's result as a driver does.
func verdictOf(err error) string {
	if err == nil {
		return "valid"
	}
	invalid, ok := errors.AsType[*envelope.InvalidError](err)
	if !ok {
		return err.Error()
	}
	first := invalid.Violations()[0]
	return "invalid " + first.Rule + " " + first.Field()
}

// checkWithRegistry uses a registry whose id 1 is the Avro schema. In the bundle, that id is the JSON schema.
func checkWithRegistry(t *testing.T, driver drivers.Driver, bundle string) {
	registry, stop := startServer(t, t.TempDir(), "registry", "serve", "--listen", loopback.Addr(t))
	client, err := sr.NewClient(sr.URLs(registry))
	must(t, err)
	avro := registered[1]
	_, err = client.CreateSchema(t.Context(), avro.subject, avro.schema)
	must(t, err)
	driver.Env = append(driver.Env, "DRIVER_REGISTRY="+registry)
	checkExamples(t, driver, bundle, []example{
		{name: "the registry's id", record: on("wire.avro", prefix(1)+"\x0a"), want: "valid"},
		{name: "a truncated record", record: on("wire.avro", prefix(1)+"\x80"), want: "invalid envelope/payload-valid /count"},
		{name: "the bundle's settings", record: record{topic: "plain"}, want: "valid"},
	})
	stop()
	checkExamples(t, driver, bundle, []example{{name: "an outage", record: on("plain", prefix(2)+payload), want: "valid"}})
}

func checkExamples(t *testing.T, driver drivers.Driver, bundle string, all []example) {
	var input strings.Builder
	for _, e := range all {
		input.WriteString(e.record.line())
	}
	verdicts := driver.Lines(t, input.String(), "verdicts", bundle)
	if len(verdicts) != len(all) {
		t.Fatalf("got %d verdicts, want %d: %q", len(verdicts), len(all), verdicts)
	}
	for i, e := range all {
		e.check(t, verdicts[i])
	}
}

func checkEnvelopes(t *testing.T, driver drivers.Driver, bundle string, validator *envelope.Validator) {
	const paid = `{"amount_minor":7,"currency":"EUR","order_id":"o_1 \"é\""}`
	want := []struct {
		schemaRef any
		payload   string
	}{{nil, paid}, {"events/order.paid@1", paid}, {nil, `"Cg=="`}}
	lines := driver.Lines(t, "", "envelopes", bundle)
	if len(lines) != len(want) {
		t.Fatalf("got %d events, want %d", len(lines), len(want))
	}
	ids := map[any]bool{}
	for i, line := range lines {
		built, err := base64.StdEncoding.DecodeString(line)
		must(t, err)
		if err := validator.Validate(built); err != nil {
			t.Errorf("%s: %v", built, err)
		}
		var fields map[string]any
		must(t, json.Unmarshal(built, &fields))
		sorted, err := json.Marshal(fields["payload"])
		must(t, err)
		if fields["schema_ref"] != want[i].schemaRef || string(sorted) != want[i].payload {
			t.Errorf("got %s, want the schema_ref and the payload %v", built, want[i])
		}
		ids[fields["event_id"]] = true
	}
	if len(ids) != len(lines) {
		t.Errorf("the events share an id: %v", ids)
	}
}
