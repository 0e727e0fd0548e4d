package producer

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/registry/confluent"
	"github.com/evctl/evctl/tests/evctltest"
	"github.com/evctl/evctl/tests/server/servertest"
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
