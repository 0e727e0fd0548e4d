package guides

import (
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
)

// withoutNetwork returns the text of a block with stand-ins: a server on loopback for each
// remote registry, and this checkout and the module cache for what go get and go mod tidy fetch.
func (s *stage) withoutNetwork(b block) string {
	text := b.text
	for _, name := range []string{"registry", "staging"} {
		if remote := "https://" + name + ".example.com"; strings.Contains(text, remote) {
			text = strings.ReplaceAll(text, remote, s.startRegistry(b.line, name))
		}
	}
	source, err := filepath.Abs(root)
	check(s.T, err)
	const library = "github.com/evctl/evctl"
	get := fmt.Sprintf("$ go mod edit -require %[1]s@v0.0.0 -replace '%[1]s=%[2]s' && cp '%[2]s/go.sum' . && go list -mod=mod %[1]s", library, source)
	return strings.NewReplacer("$ GOPRIVATE=github.com/evctl go get "+library, get, "$ go mod tidy", "$ go list -mod=mod ./...").Replace(text)
}

// startRegistry returns the address of a new registry with the Avro subject orders-value.
func (s *stage) startRegistry(line int, name string) string {
	out := s.start(line, `evctl registry serve --listen 127.0.0.1:0 --compatibility BACKWARD --data "$HOME"/`+name, "serving at …\n")
	address := regexp.MustCompile(`http://127\.0\.0\.1:\d+`).FindString(out)
	if address == "" {
		s.Fatalf("line %d: the registry did not start\n%s", line, out)
	}
	const schema = `{"type": "record", "name": "Order", "namespace": "shop", "fields": [{"name": "amount", "type": "int"}]}`
	response, err := http.Post(address+"/subjects/orders-value/versions", "application/json", strings.NewReader(fmt.Sprintf(`{"schema": %q}`, schema)))
	check(s.T, err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		s.Fatalf("line %d: register orders-value: %s", line, response.Status)
	}
	return address
}
