package cli

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"

	core "github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/tests/schemas/server/servertest"
)

const (
	jsonEvent  = `{"$schema":"http://json-schema.org/draft-07/schema#","title":"%s","type":"object","properties":{"id":{"type":"string"},"total":{"$ref":"price.json"}},"required":["id"]}`
	jsonPrice  = `{"$schema":"http://json-schema.org/draft-07/schema#","type":"object","properties":{"id":{"type":"string"}}}`
	protoEvent = "syntax = \"proto3\";\npackage acme;\n\nimport \"acme/cost.proto\";\n\nmessage %s {\n  string id = 1;\n  Cost total = 2;\n}\n"
	protoCost  = "syntax = \"proto3\";\npackage acme;\n\nmessage Cost {\n  string id = 1;\n}\n"
)

// TestJourney follows docs/reference/remote-registry.md on evctl registry serve. EVCTL_TEST_REGISTRY
// names another empty registry to use, and EVCTL_TEST_PYTHON a Python that has confluent-kafka.
func TestJourney(t *testing.T) {
	t.Parallel()
	address := os.Getenv("EVCTL_TEST_REGISTRY")
	if address == "" {
		address = serveRegistry(t)
	}
	w := newWorkspace(t, address)
	w.register("money-value", sr.TypeAvro, avroRecord("Money"))
	w.register("money-value", sr.TypeAvro, avroRecord("Money", "currency"))
	w.register("price-value", sr.TypeJSON, jsonPrice)
	w.register("cost", sr.TypeProtobuf, protoCost)
	for _, name := range strings.Fields("Orders Carts Refunds Payments Fees Payouts") {
		w.register(strings.ToLower(name)+"-value", sr.TypeAvro, avroRecord(name, "total:acme.Money"), "acme.Money=money-value@2")
	}
	for _, name := range strings.Fields("invoices quotes credits taxes offers bids") {
		w.register(name+"-value", sr.TypeJSON, fmt.Sprintf(jsonEvent, name), "price.json=price-value@1")
	}
	for _, name := range strings.Fields("Parcels Routes Returns Labels Pickups") {
		w.register(strings.ToLower(name)+"-value", sr.TypeProtobuf, fmt.Sprintf(protoEvent, name), "acme/cost.proto=cost@1")
	}

	w.run(0, "git checkout -qb adopt && evctl registry pull", `pulled 21 versions .* 20 of 20 subjects`)
	w.clean("--all")
	w.commit()
	w.clean("")
	w.run(0, "git checkout -q main && git merge -q adopt && evctl registry push", `nothing to register`)
	w.clean("--all")

	propose := func(branch, avro, jsonID, protoID string) {
		w.run(0, "git checkout -qb "+branch+" main")
		w.write("schemas/events/orders/2.avsc", avro)
		w.write("schemas/events/invoices/2.json", strings.Replace(fmt.Sprintf(jsonEvent, "invoices"), `"id":{"type":"string"}`, jsonID, 1))
		w.write("schemas/events/parcels/2.proto", strings.Replace(w.read("schemas/events/parcels/1.proto"), "string id = 1;", protoID, 1))
		w.commit()
	}
	propose("breaking", avroRecord("Orders", "total:int"), `"id":{"type":"integer"}`, "int64 id = 1;")
	w.run(1, "evctl check", `orders/2.avsc.*error.*compat/`, `invoices/2.json.*error.*compat/`, `parcels/2.proto.*error.*compat/`)
	propose("harmless", avroRecord("Orders", "total:acme.Money", "note"), `"id":{"type":"string","description":"of the invoice"}`, "string id = 1;\n  string note = 3;")
	w.clean("")

	w.run(0, "git checkout -q main && git merge -q --no-ff -m merge harmless && evctl registry push", `registered 3 versions`)
	w.registered("orders-value", 2, "acme.Money=money-value@2")
	w.registered("invoices-value", 2, "price.json=price-value@1")
	w.registered("parcels-value", 2, "acme/cost.proto=cost@1")
	w.run(0, "evctl registry push", `nothing to register`)
	w.clean("--all")

	t.Run("push to an empty registry and pull", func(t *testing.T) { pushAndPull(t, w.dir) })
	t.Run("produce and validate", func(t *testing.T) {
		w.T = t
		produceAndValidate(w)
	})
}

func serveRegistry(t *testing.T) string {
	return servertest.Start(t, filepath.Join(bin, "evctl"), "--data", t.TempDir())
}

// pushAndPull fills a new registry with the schemas of a repository, and reads them back into another.
func pushAndPull(t *testing.T, repository string) {
	address, schemas := serveRegistry(t), filepath.Join(repository, "schemas")
	source, copied := newWorkspace(t, address), newWorkspace(t, address)
	source.must(os.CopyFS(filepath.Join(source.dir, "schemas"), os.DirFS(schemas)))
	source.commit()
	source.run(0, "evctl registry push", `registered 24 versions`)
	source.run(0, "evctl registry push", `nothing to register`)
	copied.run(0, "evctl registry pull", `pulled 24 versions .* 20 of 20 subjects`)
	copied.clean("--all")
	copied.commit()
	copied.run(0, "evctl registry push", `nothing to register`)
	// Second versions were written by hand, and pull has its own layout.
	copied.run(0, fmt.Sprintf("diff -r -x '2.*' -x subject.yaml '%s' schemas", schemas))
	copied.run(0, "cat schemas/events/*/2.*", `"name": "note"`, `"of the invoice"`, `string note = 3;`)
}

func produceAndValidate(w *workspace) {
	python := cmp.Or(os.Getenv("EVCTL_TEST_PYTHON"), "python3")
	if exec.Command(python, "-c", "import confluent_kafka.schema_registry.protobuf").Run() != nil {
		w.Skip("confluent-kafka for Python is not installed")
	}
	topics := []string{"orders", "invoices", "parcels"}
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, topics...))
	w.must(err)
	defer cluster.Close()
	broker := cluster.ListenAddrs()[0]
	script, err := filepath.Abs("testdata/journey/produce.py")
	w.must(err)
	if os.Getenv("EVCTL_TEST_REGISTRY") != "" {
		w.fail(w.serveDescriptor)
	}
	w.run(0, fmt.Sprintf("'%s' '%s' %s %s", python, script, w.url, broker))
	for _, topic := range topics {
		w.run(0, "evctl validate -f json kafka://"+broker+"/"+topic, `"findings": \[\]`, `"events": 3\b`)
	}

	latest, err := w.client.SchemaByVersion(w.Context(), "invoices-value", 2)
	w.must(err)
	header, err := new(sr.ConfluentHeader).AppendEncode(nil, latest.ID, nil)
	w.must(err)
	client, err := kgo.NewClient(kgo.SeedBrokers(broker))
	w.must(err)
	defer client.Close()
	w.must(client.ProduceSync(w.Context(), &kgo.Record{Topic: "invoices", Value: append(header, `{"id":"e2","total":{"id":7}}`...)}).FirstErr())
	w.run(1, "evctl validate kafka://"+broker+"/invoices", `invoices/0@3.*total`, `1 error`)
}

// serveDescriptor answers format=serialized, which the Protobuf serializer needs and not
// every registry has: the schema as a FileDescriptorProto in base64.
func (w *workspace) serveDescriptor(out http.ResponseWriter, r *http.Request) bool {
	var answer sr.SubjectSchema
	if r.URL.Query().Get("format") != "serialized" || w.client.Do(r.Context(), http.MethodGet, r.URL.EscapedPath(), nil, &answer) != nil {
		return false
	}
	schema := &core.Schema{Format: core.Protobuf, File: url.PathEscape(answer.Subject) + ".proto", Text: []byte(answer.Schema.Schema),
		Refs: map[string]*core.Schema{"acme/cost.proto": {Format: core.Protobuf, File: "acme/cost.proto", Text: []byte(protoCost)}}}
	file, err := protobuf.Compile(r.Context(), schema)
	if err != nil {
		return false
	}
	descriptor, _ := proto.Marshal(protodesc.ToFileDescriptorProto(file.FileDescriptor))
	answer.Schema.Schema = base64.StdEncoding.EncodeToString(descriptor)
	return json.NewEncoder(out).Encode(answer) == nil
}
