// Package cloudevents validates what the CloudEvents SDKs for Go and Python write.
// Tests only.
package cloudevents

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cloudevents/sdk-go/v2/binding"
	"github.com/cloudevents/sdk-go/v2/event"
	cehttp "github.com/cloudevents/sdk-go/v2/protocol/http"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/franz"
	"github.com/evctl/evctl/envelope/httpguard"
	"github.com/evctl/evctl/tests/support/evctltest"
)

const schemaID = "https://example.com/order.paid/1"

type message struct {
	Headers map[string]string
	Value   []byte
}

// written holds one event in each mode of each binding.
type written struct{ Kafka, HTTP []message }

func TestGoSDK(t *testing.T) { checkSDK(t, writeWithGo) }

// EVCTL_TEST_PYTHON names a Python that has the package cloudevents.
func TestPythonSDK(t *testing.T) {
	python := cmp.Or(os.Getenv("EVCTL_TEST_PYTHON"), "python3")
	if exec.Command(python, "-c", "import cloudevents.core").Run() != nil {
		t.Skip("the CloudEvents SDK for Python is not installed: pip install cloudevents")
	}
	checkSDK(t, func(t *testing.T, amount string) (w written) {
		script := exec.Command(python, "testdata/write.py", amount)
		script.Stderr = os.Stderr
		out, err := script.Output()
		must(t, err)
		must(t, json.Unmarshal(out, &w))
		return w
	})
}

// writeWithGo takes the Kafka records from the HTTP binding: the SDK's Kafka bindings are
// other modules, and differ only in the prefix of the headers.
func writeWithGo(t *testing.T, amount string) (w written) {
	ctx := context.Background()
	for i, mode := range []context.Context{binding.WithForceStructured(ctx), binding.WithForceBinary(ctx)} {
		data := fmt.Appendf(nil, `{"amount":%s}`, amount)
		for j, data := range []any{json.RawMessage(data), data} { // bytes become data_base64
			e := event.New()
			e.SetID(fmt.Sprint(i, "-", j))
			e.SetSource("/the shop")
			e.SetType("com.example.paid")
			e.SetTime(time.Now())
			e.SetDataSchema([]string{schemaID, "urn:evctl:events/order.paid@1"}[j])
			e.SetExtension("Attempt", 3)
			must(t, e.SetData(event.ApplicationJSON, data))
			must(t, e.Validate())
			request := httptest.NewRequest("POST", "/", nil)
			must(t, cehttp.WriteRequest(mode, binding.ToMessage(&e), request))
			body, err := io.ReadAll(request.Body)
			must(t, err)
			web, record := message{map[string]string{}, body}, message{map[string]string{}, body}
			for key := range request.Header {
				web.Headers[key] = request.Header.Get(key)
				record.Headers[strings.Replace(strings.ToLower(key), "ce-", "ce_", 1)] = request.Header.Get(key)
			}
			w.HTTP, w.Kafka = append(w.HTTP, web), append(w.Kafka, record)
		}
	}
	return w
}

func checkSDK(t *testing.T, write func(t *testing.T, amount string) written) {
	binary, dir := evctltest.Path(t), t.TempDir()
	subject := filepath.Join(dir, "schemas", "events", "order.paid")
	must(t, os.MkdirAll(subject, 0o755))
	schema := `{"$id":"` + schemaID + `","type":"object","properties":{"amount":{"type":"integer"}}}`
	must(t, os.WriteFile(filepath.Join(subject, "1.json"), []byte(schema), 0o644))
	files, err := envelope.FromFS(os.DirFS(filepath.Join(dir, "schemas")))
	must(t, err)
	v, err := envelope.NewValidator(t.Context(), files, envelope.Options{CloudEvents: envelope.CloudEvents{Accept: true}})
	must(t, err)

	for amount, want := range map[string]string{`5`: "", `"five"`: "/data/amount"} {
		w := write(t, amount)
		var records []*kgo.Record
		for _, m := range w.Kafka {
			r := &kgo.Record{Topic: "orders", Value: m.Value}
			for key, value := range m.Headers {
				r.Headers = append(r.Headers, kgo.RecordHeader{Key: key, Value: []byte(value)})
			}
			records = append(records, r)
			var got string
			if invalid, ok := errors.AsType[*envelope.InvalidError](franz.Validate(v, envelope.Writer(), r)); ok {
				got = paths(invalid.Findings())
			}
			if got != want {
				t.Errorf("record %v %s: got findings at %q, want %q", m.Headers, m.Value, got, want)
			}
		}
		events, findings := validateTopic(t, binary, dir, records)
		if events != 4 || paths(findings) != strings.Repeat(want, 4) {
			t.Errorf("topic with amount %s: got %d events and %v", amount, events, findings)
		}
		for _, m := range w.HTTP {
			for _, guard := range []func(http.Handler) http.Handler{httpguard.New(v), httpguard.NewBatch(v, httpguard.Limits{})} {
				answer := post(guard, m)
				if (answer.Code == http.StatusNoContent) != (want == "") || !strings.Contains(answer.Body.String(), want) {
					t.Errorf("request %v %s: got %d %s", m.Headers, m.Value, answer.Code, answer.Body)
				}
			}
		}
	}
}

func post(guard func(http.Handler) http.Handler, m message) *httptest.ResponseRecorder {
	request, answer := httptest.NewRequest("POST", "/", bytes.NewReader(m.Value)), httptest.NewRecorder()
	for key, value := range m.Headers {
		request.Header.Set(key, value)
	}
	guard(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) })).ServeHTTP(answer, request)
	return answer
}

// validateTopic runs the command on a topic that holds the records.
func validateTopic(t *testing.T, binary, dir string, records []*kgo.Record) (events int, findings []evctl.Finding) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	must(t, err)
	defer cluster.Close()
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...))
	must(t, err)
	defer client.Close()
	must(t, client.ProduceSync(t.Context(), records...).FirstErr())
	command := exec.Command(binary, "validate", "-f", "json", "kafka://"+cluster.ListenAddrs()[0]+"/orders")
	command.Dir, command.Stderr = dir, os.Stderr
	out, err := command.Output()
	var report struct {
		Families []struct{ Counts struct{ Events int } }
		Findings []evctl.Finding
	}
	must(t, json.Unmarshal(out, &report))
	if code := command.ProcessState.ExitCode(); code != min(1, len(report.Findings)) {
		t.Fatalf("%v with %d findings", err, len(report.Findings))
	}
	return report.Families[0].Counts.Events, report.Findings
}

func paths(findings []evctl.Finding) (all string) {
	for _, f := range findings {
		all += cmp.Or(f.Path, "?")
	}
	return all
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
