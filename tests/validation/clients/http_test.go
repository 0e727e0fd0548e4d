package clients

import (
	"bytes"
	"context"
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/devtools/loopback"
)

func TestHTTP(t *testing.T) {
	t.Parallel()
	bundle := writeBundle(t)
	t.Run("tcp", func(t *testing.T) { checkHTTP(t, bundle, loopback.Addr(t)) })
	t.Run("unix", func(t *testing.T) { checkHTTP(t, bundle, "unix:"+folder(t, nil)+"/s") })
}

func checkHTTP(t *testing.T, bundle, address string) {
	serve := []string{"validate", "--serve", address, "--bundle", bundle}
	_, stop := startServer(t, t.TempDir(), serve...)
	var records []record
	for _, e := range examples() {
		records = append(records, e.record)
	}
	_, verdicts := post(t, address, records...)
	if len(verdicts) != len(records) {
		t.Fatalf("got %d verdicts, want %d", len(verdicts), len(records))
	}
	for i, e := range examples() {
		e.check(t, verdicts[i])
	}

	expect := func(what string, want int, records ...record) {
		if got, _ := post(t, address, records...); got != want {
			t.Errorf("%s: got the status %d, want %d", what, got, want)
		}
	}
	valid := on("orders", event)
	expect("an invalid record", http.StatusUnprocessableEntity, valid, on("orders", "{}"))
	expect("too many records", http.StatusRequestEntityTooLarge, slices.Repeat([]record{valid}, 1001)...)
	expect("too many bytes", http.StatusRequestEntityTooLarge, on("orders", strings.Repeat("x", 7<<20)))
	stop()
	startServer(t, t.TempDir(), serve...)
	expect("after a restart", http.StatusOK, valid)
}

// post sends a batch, and returns the status and the verdicts as a driver prints them.
func post(t *testing.T, address string, records ...record) (status int, verdicts []string) {
	transport := &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
		if path, ok := strings.CutPrefix(address, "unix:"); ok {
			return net.Dial("unix", path)
		}
		return net.Dial("tcp", address)
	}}
	defer transport.CloseIdleConnections()
	client := http.Client{Transport: transport}
	response, err := client.Post("http://localhost/v1/validate/batch", "application/json", bytes.NewReader(batchOf(t, records)))
	must(t, err)
	defer response.Body.Close()
	var body struct {
		Verdicts []struct {
			Valid  bool
			Faults []struct{ Rule, Field string }
			Error  string
		}
	}
	must(t, json.NewDecoder(response.Body).Decode(&body))
	for _, verdict := range body.Verdicts {
		switch {
		case verdict.Valid:
			verdicts = append(verdicts, "valid")
		case len(verdict.Faults) > 0:
			verdicts = append(verdicts, "invalid "+verdict.Faults[0].Rule+" "+verdict.Faults[0].Field)
		default:
			verdicts = append(verdicts, verdict.Error)
		}
	}
	return response.StatusCode, verdicts
}

func batchOf(t *testing.T, records []record) []byte {
	type object = map[string]any
	var batch []object
	for _, r := range records {
		var headers []object
		for _, header := range r.headers {
			headers = append(headers, object{"key": header.Key, "value": header.Value})
		}
		entry := object{"topic": r.topic, "value": r.value, "headers": headers}
		if r.knowsKey {
			entry["key"] = r.key
		}
		batch = append(batch, entry)
	}
	body, err := json.Marshal(object{"records": batch})
	must(t, err)
	return body
}
