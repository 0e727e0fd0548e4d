package entrypoints

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/franz"
	"github.com/evctl/evctl/envelope/httpguard"
	"github.com/evctl/evctl/envelope/serve"
	"github.com/evctl/evctl/envelope/wire"
)

// An entryPoint returns why it refuses a record, or nil.
type entryPoint func(record) error

// errCannotCarry is the answer of an entry point that cannot be given such a record.
var errCannotCarry = errors.New("an HTTP request cannot be a tombstone or have a binary header")

func entryPoints(t *testing.T, v *envelope.Validator, records []record) map[string]entryPoint {
	validate := func(topic string, headers []envelope.Header, value []byte) error {
		return v.ValidateForTopic(envelope.Writer(), topic, headers, value)
	}
	client := must(franz.NewClient(&franz.Hook{Validator: v}, kgo.SeedBrokers(startBroker(t, records)), kgo.ProducerLinger(0)))
	t.Cleanup(client.Close)
	return map[string]entryPoint{
		"library": func(r record) error { return validate(r.topic, r.headers, r.value) },
		"hook":    func(r record) error { return client.ProduceSync(t.Context(), r.forKafka()).FirstErr() },
		"guard":   func(r record) error { return guard(v, r) },
		"server":  server(t, validate),
	}
}

func topicsOf(records []record) (topics []string) {
	for _, r := range records {
		topics = append(topics, r.topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

func startBroker(t *testing.T, records []record) string {
	cluster := must(kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, topicsOf(records)...)))
	t.Cleanup(cluster.Close)
	return cluster.ListenAddrs()[0]
}

func (r record) forKafka() *kgo.Record {
	out := &kgo.Record{Topic: r.topic, Value: r.value}
	for _, h := range r.headers {
		out.Headers = append(out.Headers, kgo.RecordHeader(h))
	}
	return out
}

func guard(v *envelope.Validator, r record) error {
	if r.value == nil || len(r.headers) > 0 && r.headers[0].Key == wire.Header {
		return errCannotCarry
	}
	request := httptest.NewRequest(http.MethodPost, "/", bytes.NewReader(r.value))
	for _, h := range r.headers {
		request.Header.Set(strings.Replace(h.Key, "_", "-", 1), string(h.Value))
	}
	response := httptest.NewRecorder()
	accept := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusAccepted) })
	httpguard.NewForTopic(v, r.topic)(accept).ServeHTTP(response, request)
	if response.Code != http.StatusAccepted {
		return errors.New(response.Body.String())
	}
	return nil
}

func server(t *testing.T, validate serve.RecordValidator) entryPoint {
	listener := must(serve.Listen("127.0.0.1:0", serve.Options{}))
	go serve.Records(t.Context(), listener, validate, serve.Options{})
	return func(r record) error {
		headers := []object{}
		for _, h := range r.headers {
			headers = append(headers, object{"key": h.Key, "value": h.Value})
		}
		body := must(json.Marshal(object{"records": []object{{"topic": r.topic, "headers": headers, "value": r.value}}}))
		response := must(http.Post("http://"+listener.Addr().String()+"/v1/validate/batch", "application/json", bytes.NewReader(body)))
		defer response.Body.Close()
		var answer struct{ Verdicts []serve.Verdict }
		if err := json.NewDecoder(response.Body).Decode(&answer); err != nil || len(answer.Verdicts) != 1 {
			t.Fatalf("%s: %s, %v", r.name, response.Status, err)
		}
		if !answer.Verdicts[0].Valid {
			return fmt.Errorf("%+v", answer.Verdicts[0])
		}
		return nil
	}
}

// command produces all records, and runs evctl validate once on each topic.
func command(t *testing.T, p project, records []record) entryPoint {
	broker := startBroker(t, records)
	client := must(kgo.NewClient(kgo.SeedBrokers(broker), kgo.ProducerLinger(0)))
	defer client.Close()
	places := map[string]string{}
	for _, r := range records {
		sent := must(client.ProduceSync(t.Context(), r.forKafka()).First())
		places[fmt.Sprint(r)] = fmt.Sprintf("%s/0@%d", r.topic, sent.Offset)
	}
	refusals := map[string]error{}
	for _, topic := range topicsOf(records) {
		var report struct {
			Findings []struct {
				Severity, Message string
				Location          struct{ File string }
			}
		}
		out := p.run(t, 1, p.evctl, "validate", "--unordered", "-f", "json", "kafka://"+broker+"/"+topic)
		if err := json.Unmarshal(out, &report); err != nil {
			t.Fatal(err)
		}
		for _, f := range report.Findings {
			if f.Severity == "error" {
				refusals[f.Location.File] = errors.New(f.Message)
			}
		}
	}
	return func(r record) error { return refusals[places[fmt.Sprint(r)]] }
}
