package envelope_test

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

// reviewedSources returns a bundle of the ids 1 to 8, and a registry that also has the serializers' looser schemas.
func reviewedSources(t testing.TB, options envelope.Options) (*envelope.Files, *memoryRegistry) {
	refund := func(fields string) string {
		return `{"title":"Refund","type":"object","required":["id"],"properties":{"id":{"type":"string"},` + fields + `}}`
	}
	r := &memoryRegistry{}
	r.register("refund", evctl.JSON, refund(`"retired":{}`)).Retired = true
	r.register("refund", evctl.JSON, refund(`"amount":{"type":"integer"},"note":{}`))
	r.register("refund", evctl.JSON, refund(`"amount":{"type":"integer","minimum":1},"added":{}`))
	r.register("paid", evctl.Avro, avroPaidWithNote)
	r.register("paid", evctl.Avro, avroPaid)
	r.register("closed", evctl.JSON, `{"title":"Closed","properties":{"id":{},"reason":{"type":"string"}}}`)
	r.register("events", evctl.Protobuf, twoMessages)
	r.register("count", evctl.Avro, `{"type":"record","name":"Count","fields":[{"name":"a","type":"int"},{"name":"b","type":"int"},{"name":"c","type":"boolean"}]}`)
	if options.Topics == nil {
		options.Topics = map[string]envelope.TopicOptions{"json": {Subject: "refund"}, "avro": {Subject: "paid"}}
	}
	data, err := envelope.BundleSchemas(r.schemas, options)
	if err != nil {
		t.Fatal(err)
	}
	files, err := envelope.FromBundle(data)
	if err != nil {
		t.Fatal(err)
	}
	r.register("json-value", evctl.JSON, refund(`"amount":{},"own":{}`))
	r.register("avro-value", evctl.Avro, strings.Replace(avroPaid, `"string"`, `["null","string"]`, 1))
	r.register("both-value", evctl.JSON, refund(`"amount":{}`))
	r.register("elsewhere", evctl.Protobuf, strings.Replace(twoMessages, "string reason", "bytes reason", 1))
	return files, r
}

// versionRecords returns valid records by topic and version.
func versionRecords() [][3]string {
	const order = `{"id":"019b68a0-0000-7000-8000-000000000001","amount":4599,`
	return [][3]string{
		{"json", "latest", order + `"added":"web"}`}, {"json", "latest with id", prefix(3) + order + `"added":"web"}`},
		{"json", "earlier", order + `"note":"web"}`}, {"json", "unbundled", prefix(9) + order + `"own":"web"}`},
		{"avro", "latest", avroText(someID)}, {"avro", "latest with id", prefix(5) + avroText(someID)},
		{"avro", "earlier", avroText(someID) + "\x00"}, {"avro", "unbundled", prefix(10) + "\x02" + avroText(someID)},
	}
}

func BenchmarkVersions(b *testing.B) {
	files, registry := reviewedSources(b, envelope.Options{})
	v := newValidator(b, files.WithRegistry(registry), files.Options())
	for _, c := range versionRecords() {
		b.Run(c[0]+"/"+c[1], func(b *testing.B) {
			b.ReportAllocs()
			value := []byte(c[2])
			for b.Loop() {
				if err := v.ValidateForTopic(envelope.Writer(), c[0], nil, value); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
