package entrypoints

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/registry/confluent"
	"github.com/evctl/evctl/tests/schemas/server/servertest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// A shared type gains a field, so the registry gives its users new ids. Producers that still
// run with the old ids must pass.
func TestBundleKeepsEarlierIDs(t *testing.T) {
	p := project{evctltest.Path(t), t.TempDir(), layouts()[2], formats()[1]}
	url := servertest.Start(t, p.evctl, "--data", t.TempDir())
	schemas := p.format.schemas(p.file)
	p.create(t, schemas, "url: '"+url+"'")
	p.run(t, 0, p.evctl, "registry", "push")
	registry := must(confluent.Open(confluent.Config{URLs: []string{url}}))
	first := must(registry.Get(t.Context(), evctl.SchemaRef{Subject: paid}))

	schemas[money] = strings.Replace(schemas[money], "}]}", `},{"name":"cents","type":"long","default":0}]}`, 1)
	p.create(t, schemas, "url: '"+url+"'")
	p.run(t, 0, p.evctl, "registry", "push")
	second := must(registry.Get(t.Context(), evctl.SchemaRef{Subject: paid}))
	bundle := must(envelope.FromBundle(p.run(t, 0, p.evctl, "bundle", "-o", "-")))
	v := must(envelope.NewValidator(t.Context(), bundle, bundle.Options()))

	bodies := []string{"\x06EUR", "\x06EUR\x02"}
	for i, schema := range []*evctl.Schema{first, second} {
		for j, body := range bodies {
			_, value := confluentForms()["prefix"](schema, nil, []byte(body))
			if err := v.ValidateForTopic(envelope.Writer(), plainTopic, nil, value); (err == nil) != (i == j) {
				t.Errorf("the id of version %d before a datum of version %d: %v", i+1, j+1, err)
			}
		}
	}
}

// Git has the payload's schema, and the serializer registers the whole event for its topic.
func TestBundleHasTheSchemasOfListedTopics(t *testing.T) {
	p := project{evctltest.Path(t), t.TempDir(), layouts()[0], formats()[1]}
	url := servertest.Start(t, p.evctl, "--data", t.TempDir())
	schemas := p.format.schemas(nil)
	p.create(t, map[string]string{paid: schemas[paid]}, "url: '"+url+"'")
	p.write(t, "evctl.yaml", "version: 1\nregistry: {name: events, dir: schemas, url: '"+url+"'}\nenvelope: {topics: {events: {}}}\n")
	registered := must(must(sr.NewClient(sr.URLs(url))).CreateSchema(t.Context(), "events-value", sr.Schema{Schema: schemas[whole]}))

	bundle := must(envelope.FromBundle(p.run(t, 0, p.evctl, "bundle", "-o", "-")))
	v := must(envelope.NewValidator(t.Context(), bundle, bundle.Options()))
	_, value := confluentForms()["prefix"](&evctl.Schema{ID: uint32(registered.ID)}, nil, p.format.encode(t, whole, event(nil)))
	if err := v.ValidateForTopic(envelope.Writer(), eventTopic, nil, value); err != nil {
		t.Error(err)
	}
}

// Git calls the schema order.paid, and serializers register it under the topic's name.
func TestTopicSubjectIsKnownByContent(t *testing.T) {
	p := project{evctltest.Path(t), t.TempDir(), layouts()[2], formats()[1]}
	url := servertest.Start(t, p.evctl, "--data", t.TempDir())
	schema := p.format.schemas(nil)[paid]
	p.create(t, map[string]string{paid: schema}, "url: '"+url+"'")
	config := string(must(os.ReadFile(filepath.Join(p.dir, "evctl.yaml"))))
	p.write(t, "evctl.yaml", strings.Replace(config, "pay*", plainTopic, 1))

	client := must(sr.NewClient(sr.URLs(url)))
	register := func(name string, schema sr.Schema, valid bool) record {
		registered := must(client.CreateSchema(t.Context(), plainTopic+"-value", schema))
		_, value := confluentForms()["prefix"](&evctl.Schema{ID: uint32(registered.ID)}, nil, []byte("\x06EUR"))
		return record{name: name, topic: plainTopic, value: value, valid: valid}
	}
	metadata := &sr.SchemaMetadata{Properties: map[string]string{"owner": "shop"}}
	records := []record{
		register("as in git", sr.Schema{Schema: schema}, true),
		register("with a second id", sr.Schema{Schema: schema, SchemaMetadata: metadata}, true),
		register("not in git", sr.Schema{Schema: strings.Replace(schema, `"string"`, `"bytes"`, 1)}, false),
	}
	if bytes.Equal(records[0].value, records[1].value) {
		t.Fatal("the metadata gave no second id")
	}
	p.run(t, 0, p.evctl, "bundle", "-o", "contracts.zip")
	p.run(t, 0, p.evctl, "bundle", "-o", "contracts.zip", "--check")
	bundle := must(envelope.FromBundle(must(os.ReadFile(filepath.Join(p.dir, "contracts.zip")))))
	entries := entryPoints(t, must(envelope.NewValidator(t.Context(), bundle, bundle.Options())), records)
	entries["command"] = command(t, p, records)
	for name, entry := range entries {
		for _, r := range records {
			if err := entry(r); (err == nil) != r.valid {
				t.Errorf("%s: %s: got %v, want valid = %t", name, r.name, err, r.valid)
			}
		}
	}
}
