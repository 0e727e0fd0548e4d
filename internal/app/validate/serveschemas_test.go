package validate

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
)

// A runningService is a validation server that ends with its test.
type runningService struct {
	t        *testing.T
	address  string
	failures chan error
}

func startService(t *testing.T, cfg *config.Config, s Service) (*runningService, error) {
	running := &runningService{t: t, failures: make(chan error, 16)}
	ready, ended := make(chan string), make(chan error, 1)
	s.Address = "127.0.0.1:0"
	s.Ready = func(at string) { ready <- at }
	s.Failed = func(err error) {
		select {
		case running.failures <- err:
		default:
		}
	}
	go func() { ended <- Serve(t.Context(), cfg, s) }()
	select {
	case err := <-ended:
		return nil, err
	case running.address = <-ready:
	}
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return running, nil
}

func (s *runningService) call(method, path, body string) string {
	request, _ := http.NewRequest(method, "http://"+s.address+path, strings.NewReader(body))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		s.t.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return string(text)
}

// accepts sends an event of a version of order.paid, after a wire prefix.
func (s *runningService) accepts(prefix string, version int) bool {
	event := fmt.Sprintf(`{"event_id":"01938c1f-5a20-7d11-8c3e-000000000000","event_type":"order.paid","schema_version":%d,"aggregate_type":"order",`+
		`"aggregate_id":"o","aggregate_version":1,"occurred_at":"2026-03-01T09:30:00.125Z","producer":"p","correlation_id":"r","payload":{}}`, version)
	return s.call("POST", "/v1/validate", prefix+event) == "{\"valid\":true}\n"
}

func (s *runningService) awaitFailure(want string) {
	s.t.Helper()
	for deadline := time.After(time.Minute); ; {
		select {
		case err := <-s.failures:
			if strings.Contains(err.Error(), want) {
				return
			}
		case <-deadline:
			s.t.Fatalf("no failure with %q", want)
		}
	}
}

func TestServiceStartsWithoutTheRegistry(t *testing.T) {
	cfg, registry := remoteWithIDs(t)
	for _, down := range []bool{false, true} {
		if down {
			registry.Close()
		}
		s, err := startService(t, cfg, Service{})
		if err != nil {
			t.Fatalf("down %v: %v", down, err)
		}
		if reported := len(s.failures) > 0; reported != down {
			t.Errorf("down %v: %d failures", down, len(s.failures))
		}
		if !s.accepts("", 1) {
			t.Errorf("down %v: a valid event is refused", down)
		}
		if !down && (!s.accepts("\x00\x00\x00\x00\x07", 1) || s.accepts("\x00\x00\x00\x00\x08", 1)) {
			t.Error("want id 7 accepted, and id 8 refused")
		}
	}
}

// Each subject would add its own retries and timeouts to the start-up.
func TestServiceStopsAskingARegistryThatIsDown(t *testing.T) {
	cfg, _ := remoteWithIDs(t)
	later := fstest.MapFS{"schemas/events/parcel.sent/1.json": {Data: []byte("{}")}}
	if err := os.CopyFS(cfg.Root, later); err != nil {
		t.Fatal(err)
	}
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "parcel.sent") {
			t.Errorf("%s was requested after the first subject had failed", r.URL.Path)
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer registry.Close()
	cfg.Registry.URL = registry.URL
	if _, err := startService(t, cfg, Service{}); err != nil {
		t.Fatal(err)
	}
}

func TestServiceNamesASchemaThatCannotBeLoaded(t *testing.T) {
	cfg, _ := remoteWithIDs(t)
	if err := os.WriteFile(filepath.Join(cfg.Root, "schemas/events/order.paid/2.json"), []byte(`{"$ref":"lost.json"}`), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := startService(t, cfg, Service{RequireAll: true}); err == nil || !strings.Contains(err.Error(), "order.paid@2") {
		t.Errorf("with RequireAll: got %v", err)
	}
	s, err := startService(t, cfg, Service{})
	if err != nil {
		t.Fatal(err)
	}
	if len(s.failures) != 1 {
		t.Fatalf("got %d failures, want 1", len(s.failures))
	}
	s.awaitFailure("order.paid@2")
	if !s.accepts("", 1) || s.accepts("", 2) {
		t.Error("want version 1 accepted, and version 2 refused")
	}
	metrics := s.call("GET", "/metrics", "")
	for _, want := range []string{`evctl_schema_problems_total{subject="order.paid"}`, `evctl_events_total{event_type="order.paid",result="valid"} 1`} {
		if !strings.Contains(metrics, want) {
			t.Errorf("no %s in\n%s", want, metrics)
		}
	}
}

func TestServiceRereadsItsBundle(t *testing.T) {
	file := filepath.Join(t.TempDir(), "contracts.zip")
	schemas := fstest.MapFS{}
	publish := func(version int, options envelope.Options) {
		schemas[fmt.Sprintf("events/order.paid/%d.json", version)] = &fstest.MapFile{Data: []byte(`{"type":"object"}`)}
		data, err := envelope.WriteBundle(schemas, options)
		if err == nil {
			err = os.WriteFile(file, data, 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	publish(1, envelope.Options{})
	s, err := startService(t, nil, Service{Bundle: file, Refresh: 10 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(file, 10); err != nil {
		t.Fatal(err)
	}
	s.awaitFailure("contracts.zip: read bundle")
	if !s.accepts("", 1) || s.accepts("", 2) {
		t.Error("want only version 1 accepted")
	}

	publish(2, envelope.Options{MaxBytes: 4096})
	s.awaitFailure("has new settings")
	s.awaitFailure("has new settings") // the second refresh starts after the first has ended
	if !s.accepts("", 2) {
		t.Error("the new version is refused")
	}
}
