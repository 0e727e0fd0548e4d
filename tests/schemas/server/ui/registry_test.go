// Package ui tests the registry server's web pages, over HTTP and in a browser.
package ui

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci/registrypage"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/server/users"
	"github.com/evctl/evctl/registry/server"
)

const (
	orderV1 = `{"type":"object","required":["order_id","amount"],"properties":{"order_id":{"type":"string"},"amount":{"type":"integer","minimum":0},"method":{"enum":["card","wallet"]},"note":{"type":"string"}}}`
	orderV2 = `{"type":"object","required":["order_id","amount"],"properties":{"order_id":{"type":"string"},"amount":{"type":"integer","minimum":1},"method":{"enum":["card","wallet","invoice"]},"note":{"type":"string"},"coupon":{"type":"string"}}}`
	userV1  = `{"type":"record","name":"User","fields":[{"name":"age","type":"int"}]}`
	userV2  = `{"type":"record","name":"User","fields":[{"name":"age","type":"int"},{"name":"email","type":"string"}]}`
	parcel  = `syntax = "proto3"; message Parcel { %s weight = 1; }`
	// secret appears in all that the user "team" may not read.
	secret = "payroll"
)

func hostileNames() []string {
	return []string{
		`odd "><img src=x onerror="document.title='taken'"><script>document.title='taken'</script>`,
		"odd/../a//b/", "odd  two spaces ", "odd %2F+&version=9#top?", "odd заказ 注文 🙂", "odd {{.}}'", ":.eu:odd name",
	}
}

// A registry is a running server. The user "admin" has every right; "team" reads some subjects.
// Each user's token is its name.
type registry struct {
	*testing.T
	url string
}

func start(t *testing.T) registry {
	file := filepath.Join(t.TempDir(), "users.yaml")
	for name, user := range map[string]users.User{"admin": {Admin: []string{"*"}}, "team": {Read: []string{"order*", "money", "new*"}}} {
		user.Token = users.HashToken(name)
		if err := users.Add(file, name, user); err != nil {
			t.Fatal(err)
		}
	}
	o := server.Options{Store: t.TempDir(), Decider: compat.New(), Users: file}
	o.Page = registrypage.New(o.Decider)
	s, err := server.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	listener := httptest.NewServer(s)
	t.Cleanup(func() { listener.Close(); s.Close() })
	return registry{t, listener.URL}
}

// fill registers the subjects. The ids of order.paid are 1 and 2, of user 3 and 4, of payroll 5.
func (r registry) fill() registry {
	r.api("PUT", "/config", `{"compatibility":"NONE"}`)
	r.register("order.paid", "JSON", orderV1)
	r.register("order.paid", "JSON", orderV2)
	r.register("user", "AVRO", userV1)
	r.register("user", "AVRO", userV2)
	r.register(secret, "AVRO", `{"type":"record","name":"Pay","fields":[{"name":"payroll_sum","type":"int"}]}`)
	r.register("parcel", "PROTOBUF", fmt.Sprintf(parcel, "int32"))
	r.register("parcel", "PROTOBUF", fmt.Sprintf(parcel, "string"))
	r.register("money", "JSON", `{"type":"object","properties":{"minor":{"type":"integer"}}}`)
	r.register("order.refunded", "JSON", `{"type":"object","properties":{"sum":{"$ref":"money.json"}}}`, "money.json", "money")
	r.register(secret+".run", "JSON", `{"type":"array","items":{"$ref":"money.json"}}`, "money.json", "money")
	r.register("order.bonus", "AVRO", `{"type":"record","name":"Bonus","fields":[{"name":"pay","type":"Pay"}]}`, "Pay", secret)
	r.register("order.legacy", "AVRO", `{"type":"fixed","name":"Old","size":1}`)
	r.api("DELETE", "/subjects/order.legacy", "")
	r.api("PUT", "/config/order.alias", `{"alias":"`+secret+`"}`)
	r.register("user.added", "AVRO", userV1)
	r.register("user.added", "JSON", "{}")
	r.register("frozen", "AVRO", userV1)
	r.api("PUT", "/mode/frozen", `{"mode":"READONLY"}`)
	for _, name := range hostileNames() {
		r.register(name, "JSON", `{"description":"</pre></textarea><img src=x>"}`)
	}
	for i := range 60 {
		r.register(fmt.Sprintf("sensor.%02d-value", i), "AVRO", userV1)
	}
	r.api("PUT", "/config", `{"compatibility":"FULL_TRANSITIVE"}`)
	return r
}

// register takes a reference as its name and subject.
func (r registry) register(subject, schemaType, text string, reference ...string) {
	body := map[string]any{"schemaType": schemaType, "schema": text}
	if reference != nil {
		body["references"] = []any{map[string]any{"name": reference[0], "subject": reference[1], "version": 1}}
	}
	encoded, _ := json.Marshal(body)
	r.api("POST", "/subjects/"+url.PathEscape(subject)+"/versions", string(encoded))
}

func (r registry) api(method, path, body string) string {
	r.Helper()
	status, answer := r.send("admin", method, path, "application/json", body)
	if status != http.StatusOK {
		r.Fatalf("%s %s: %d %s", method, path, status, answer)
	}
	return answer
}

func (r registry) send(user, method, path, contentType, body string) (int, string) {
	r.Helper()
	request, err := http.NewRequest(method, r.url+path, strings.NewReader(body))
	if err != nil {
		r.Fatal(err)
	}
	request.Header.Set("Content-Type", contentType)
	if user != "" {
		request.SetBasicAuth(user, user)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		r.Fatal(err)
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil {
		r.Fatal(err)
	}
	return response.StatusCode, string(answer)
}
