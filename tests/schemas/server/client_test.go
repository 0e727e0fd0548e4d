package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

const mediaType = "application/vnd.schemaregistry.v1+json"

var client = &http.Client{Timeout: patience, Transport: &http.Transport{MaxIdleConnsPerHost: 32}}

// A response has status 0 if none arrived.
type response struct {
	request string
	status  int
	body    string
}

func (r response) String() string { return fmt.Sprintf("%s: %d %.300s", r.request, r.status, r.body) }
func (r response) ok() bool       { return r.status == http.StatusOK }

// A version is what the registry says of a schema; each route fills some of the fields.
type version struct {
	Subject     string
	Version, ID int
	Schema      string
}

func (r response) version() (v version) {
	json.Unmarshal([]byte(r.body), &v)
	return v
}

// serverError reports whether the response is a 5xx with exactly the body that clients parse.
func (r response) serverError() bool {
	var body map[string]any
	json.Unmarshal([]byte(r.body), &body)
	code, _ := body["error_code"].(float64)
	message, _ := body["message"].(string)
	return r.status >= 500 && len(body) == 2 && code >= 500 && message != ""
}

func (n *node) send(ctx context.Context, method, path, body string) response {
	status, text, err := func() (int, []byte, error) {
		url := n.address()
		if url == "" {
			return 0, nil, errors.New("the server is down")
		}
		request, err := http.NewRequestWithContext(ctx, method, url+path, strings.NewReader(body))
		if err != nil {
			return 0, nil, err
		}
		request.Header.Set("Content-Type", mediaType)
		reply, err := client.Do(request)
		if err != nil {
			return 0, nil, err
		}
		defer reply.Body.Close()
		text, err := io.ReadAll(reply.Body)
		return reply.StatusCode, text, err
	}()
	if err != nil {
		return response{method + " " + path, 0, err.Error()}
	}
	return response{method + " " + path, status, string(text)}
}

func (n *node) get(path string, args ...any) response {
	return n.send(context.Background(), "GET", fmt.Sprintf(path, args...), "")
}

func (n *node) put(path, body string) response {
	return n.send(context.Background(), "PUT", path, body)
}

func (n *node) delete(path string) response { return n.send(context.Background(), "DELETE", path, "") }

func (n *node) register(subject, body string) response {
	return n.send(context.Background(), "POST", "/subjects/"+subject+"/versions", body)
}

// purge deletes softly, then permanently, and returns the last response.
func (n *node) purge(path string) response {
	if r := n.delete(path); !r.ok() {
		return r
	}
	return n.delete(path + "?permanent=true")
}

// must ends the test unless the request succeeded.
func (n *node) must(r response) response {
	n.t.Helper()
	if !r.ok() {
		n.t.Fatal(r)
	}
	return r
}

// registration returns the request body for a schema.
func registration(schemaType, schema string, references ...map[string]any) string {
	body, _ := json.Marshal(map[string]any{"schemaType": schemaType, "schema": schema, "references": append([]map[string]any{}, references...)})
	return string(body)
}

// record returns an Avro schema that the label makes unique.
func record(label string, fields ...string) string {
	fields = append([]string{`{"name":"id","type":"string"}`}, fields...)
	return fmt.Sprintf(`{"type":"record","name":"Event","doc":"(%s)","fields":[%s]}`, label, strings.Join(fields, ","))
}

func avro(label string, fields ...string) string {
	return registration("AVRO", record(label, fields...))
}

// labelOf returns the label of a schema, which stands in parentheses.
func labelOf(schema string) string {
	_, rest, _ := strings.Cut(schema, "(")
	label, _, _ := strings.Cut(rest, ")")
	return label
}
