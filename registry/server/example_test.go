package server_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"

	"github.com/evctl/evctl/ci/registrypage"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/registry/server"
)

// A registry for the tests of a service. It gives the answers of evctl registry serve.
func Example() {
	dir, err := os.MkdirTemp("", "registry")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	decider := compat.New()
	registry, err := server.Open(context.Background(), server.Options{Store: dir, Decider: decider, Page: registrypage.New(decider)})
	if err != nil {
		log.Fatal(err)
	}
	defer registry.Close()
	listening := httptest.NewServer(registry)
	defer listening.Close()

	for _, schema := range []string{`"string"`, `"int"`} {
		body, _ := json.Marshal(map[string]string{"schema": schema})
		response, err := http.Post(listening.URL+"/subjects/order.paid/versions", "application/json", strings.NewReader(string(body)))
		if err != nil {
			log.Fatal(err)
		}
		response.Body.Close()
		fmt.Println(schema, response.Status)
	}
	// Output:
	// "string" 200 OK
	// "int" 409 Conflict
}
