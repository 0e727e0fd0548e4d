package narrowing

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/fastimport"
)

// A registry is a server on loopback. Its policy is strict, so it refuses some versions that pass the check.
type registry struct {
	t   *testing.T
	url string
}

func startRegistry(t *testing.T, binary string) registry {
	cmd := exec.CommandContext(t.Context(), binary, "registry", "serve", "--listen", "127.0.0.1:0", "--policy", "strict", "--data", t.TempDir())
	cmd.Env = fastimport.Environment()
	log, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	for lines := bufio.NewScanner(log); lines.Scan(); {
		if url, ok := strings.CutPrefix(lines.Text(), "serving at "); ok {
			go io.Copy(io.Discard, log)
			return registry{t, url}
		}
	}
	t.Fatal("the registry did not start")
	return registry{}
}

// register adds all files, whatever they break, and then sets the compatibility level.
func (r registry) register(t tree, level string) {
	r.send(http.MethodPut, "/config", map[string]any{"compatibility": "NONE"})
	var versions []int
	for file, subject := range fileNames {
		text, references := t.fileText(file), []any{}
		for imported, version := range versions {
			if strings.Contains(text, filePath(imported)) {
				references = append(references, map[string]any{"name": filePath(imported), "subject": fileNames[imported], "version": version})
			}
		}
		versions = append(versions, 0)
		if text != "" {
			schema := map[string]any{"schemaType": "PROTOBUF", "schema": text, "references": references}
			r.send(http.MethodPost, "/subjects/"+subject+"/versions", schema)
			versions[file] = r.send(http.MethodPost, "/subjects/"+subject, schema)
		}
	}
	r.send(http.MethodPut, "/config", map[string]any{"compatibility": level})
}

func (r registry) send(method, path string, body map[string]any) (version int) {
	text, _ := json.Marshal(body) // strings and numbers can be encoded
	request, err := http.NewRequest(method, r.url+path, bytes.NewReader(text))
	if err != nil {
		r.t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		r.t.Fatal(err)
	}
	defer response.Body.Close()
	var answer struct {
		Version int
		Message string
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil || response.StatusCode != http.StatusOK {
		r.t.Fatalf("%s %s: %s %s, %v", method, path, response.Status, answer.Message, err)
	}
	return answer.Version
}
