package released

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/schemas/server/servertest"
)

// An exchange is a request to the registry server, and the answer of the release.
type exchange struct {
	Authorization string `json:"authorization"`
	Request       string `json:"request"` // METHOD PATH [BODY]
	Status        int    `json:"status"`
	Answer        any    `json:"answer"`
}

// send returns the exchange with the answer of the server at url.
func (e exchange) send(t *testing.T, url string) exchange {
	t.Helper()
	parts := append(strings.SplitN(e.Request, " ", 3), "")
	request := must(http.NewRequestWithContext(t.Context(), parts[0], url+parts[1], strings.NewReader(parts[2])))
	request.Header.Set("Authorization", e.Authorization)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	check(t, err)
	defer response.Body.Close()
	e.Status, e.Answer = response.StatusCode, nil
	check(t, json.NewDecoder(response.Body).Decode(&e.Answer))
	return e
}

// loadDump returns the URL of a new database with the contents of a file that pg_dump wrote.
func loadDump(t *testing.T, file string) string {
	url := pgtest.Shared(t).Database(t)
	conn, err := pgx.Connect(t.Context(), url)
	check(t, err)
	defer conn.Close(t.Context())
	_, err = conn.Exec(t.Context(), string(must(os.ReadFile(file))))
	check(t, err)
	return url
}

// TestRegistryAnswersAsBefore opens each store of a release with its users file, and repeats the
// reads and writes that the release answered after that store was saved.
func TestRegistryAnswersAsBefore(t *testing.T) {
	eachRelease(t, "registry.txtar", func(t *testing.T, file string) {
		dir := t.TempDir()
		check(t, unpack(file, dir))
		restored := func(t *testing.T, store string) string {
			run(t, dir, binary, "registry", "restore", "registry.backup", store)
			return store
		}
		for _, store := range []struct {
			name, answers string
			flag          func(*testing.T) string
		}{
			{"SQLite", "sqlite.jsonl", func(t *testing.T) string {
				data, zipped := t.TempDir(), must(os.ReadFile(filepath.Join(dir, "registry.db.gz")))
				check(t, os.WriteFile(filepath.Join(data, "registry.db"), must(io.ReadAll(must(gzip.NewReader(bytes.NewReader(zipped))))), 0o600))
				return "--data=" + data
			}},
			{"PostgreSQL", "postgres.jsonl", func(t *testing.T) string { return "--store=" + loadDump(t, filepath.Join(dir, "registry.sql")) }},
			{"backup in SQLite", "sqlite.jsonl", func(t *testing.T) string { return restored(t, "--data="+t.TempDir()) }},
			{"backup in PostgreSQL", "sqlite.jsonl", func(t *testing.T) string { return restored(t, "--store="+pgtest.Shared(t).Database(t)) }},
		} {
			t.Run(store.name, func(t *testing.T) {
				url := servertest.Start(t, binary, store.flag(t), "--users", filepath.Join(dir, "users.yaml"))
				for _, line := range readLines(filepath.Join(dir, store.answers)) {
					var want exchange
					check(t, json.Unmarshal([]byte(line), &want))
					if answer, ok := want.Answer.(map[string]any); ok && want.Status == http.StatusForbidden {
						delete(answer, "message") // it names the least right that would do
					}
					got := want.send(t, url)
					if err := include(got.Answer, want.Answer, "", true); err != nil || got.Status != want.Status {
						t.Errorf("%s: status %d, want %d; %v", want.Request, got.Status, want.Status, err)
					}
				}
			})
		}
	})
}
