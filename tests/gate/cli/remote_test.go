package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"
)

const password = "correct-horse"

// A workspace is a git repository with a remote registry.
type workspace struct {
	*testing.T
	dir, url string
	env      []string
	client   *sr.Client
	// fault, if set, sees each request first, and reports whether it has answered.
	fault atomic.Pointer[func(http.ResponseWriter, *http.Request) bool]
}

func newRepository(t *testing.T, registry string) *workspace {
	w := &workspace{T: t, dir: t.TempDir(), env: []string{
		"PATH=" + bin + string(os.PathListSeparator) + os.Getenv("PATH"), "HOME=" + t.TempDir(), "EVCTL_CACHE=off", "GIT_CONFIG_SYSTEM=" + os.DevNull,
		"GIT_AUTHOR_NAME=Test", "GIT_AUTHOR_EMAIL=test@example.com", "GIT_COMMITTER_NAME=Test", "GIT_COMMITTER_EMAIL=test@example.com",
	}}
	w.run(0, "git init -qb main")
	w.configure(registry)
	return w
}

func (w *workspace) configure(registry string) {
	w.write("evctl.yaml", "version: 1\nregistry: {name: events, dir: schemas, subject-name: '{subject}-value', "+registry+"}\n")
	w.commit()
}

// newWorkspace uses the registry at address, or franz-go's in-memory one if that is empty.
func newWorkspace(t *testing.T, address string) *workspace {
	if address == "" {
		fake := srfake.New()
		t.Cleanup(fake.Close)
		address = fake.URL()
	}
	w := newRepository(t, "")
	target, err := url.Parse(address)
	w.must(err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorLog = log.New(io.Discard, "", 0) // clients that hang up
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		if fault := w.fault.Load(); fault == nil || !(*fault)(out, r) {
			proxy.ServeHTTP(out, r)
		}
	}))
	t.Cleanup(server.Close)
	w.url = server.URL
	w.client, err = sr.NewClient(sr.URLs(address))
	w.must(err)
	w.env = append(w.env, "EVCTL_REGISTRY_USER=ci", "EVCTL_REGISTRY_PASSWORD="+password)
	w.configure("url: '" + w.url + "'")
	return w
}

func (w *workspace) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *workspace) write(file, text string) {
	file = filepath.Join(w.dir, file)
	w.must(os.MkdirAll(filepath.Dir(file), 0o755))
	w.must(os.WriteFile(file, []byte(text), 0o644))
}

func (w *workspace) read(file string) string {
	w.Helper()
	text, err := os.ReadFile(filepath.Join(w.dir, file))
	w.must(err)
	return string(text)
}

func (w *workspace) commit() { w.run(0, "git add -A && git commit -qm change") }

// run runs a shell command, which must end with the code and print what the patterns match.
func (w *workspace) run(code int, command string, patterns ...string) string {
	w.Helper()
	ctx, cancel := context.WithTimeout(w.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", command)
	cmd.Dir, cmd.Env = w.dir, w.env
	out, _ := cmd.CombinedOutput()
	if got := cmd.ProcessState.ExitCode(); got != code || bytes.Contains(out, []byte(password)) {
		w.Fatalf("%s: exit %d, want %d and no password:\n%s", command, got, code, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(out) {
			w.Fatalf("%s: no match for %q in:\n%s", command, pattern, out)
		}
	}
	return string(out)
}

// clean runs a check that must have no finding of any severity.
func (w *workspace) clean(flags string) {
	w.Helper()
	w.run(0, "evctl check -f json "+flags, `"findings": \[\]`)
}

// register adds a version. A reference is written NAME=SUBJECT@VERSION.
func (w *workspace) register(subject string, kind sr.SchemaType, text string, references ...string) {
	w.Helper()
	schema := sr.Schema{Schema: text, Type: kind}
	for _, reference := range references {
		var ref sr.SchemaReference
		_, err := fmt.Sscan(strings.NewReplacer("=", " ", "@", " ").Replace(reference), &ref.Name, &ref.Subject, &ref.Version)
		w.must(err)
		schema.References = append(schema.References, ref)
	}
	w.must(w.client.Do(w.Context(), http.MethodPost, "/subjects/"+url.PathEscape(subject)+"/versions", schema, &struct{}{}))
}

// registered checks the number and the references of a subject's latest version.
func (w *workspace) registered(subject string, version int, references ...string) {
	w.Helper()
	var latest sr.SubjectSchema
	w.must(w.client.Do(w.Context(), http.MethodGet, "/subjects/"+url.PathEscape(subject)+"/versions/latest", nil, &latest))
	var got []string
	for _, ref := range latest.References {
		got = append(got, fmt.Sprintf("%s=%s@%d", ref.Name, ref.Subject, ref.Version))
	}
	if latest.Version != version || fmt.Sprint(got) != fmt.Sprint(references) {
		w.Fatalf("%s has version %d with %v, want %d with %v", subject, latest.Version, got, version, references)
	}
}

func (w *workspace) fail(fault func(http.ResponseWriter, *http.Request) bool) { w.fault.Store(&fault) }

// avroRecord returns an Avro record with an id and optional fields.
func avroRecord(name string, optional ...string) string {
	text := `{"type":"record","name":"` + name + `","namespace":"acme","fields":[{"name":"id","type":"string"}`
	for _, field := range optional {
		field, kind, typed := strings.Cut(field, ":")
		if !typed {
			kind = "string"
		}
		text += `,{"name":"` + field + `","type":["null","` + kind + `"],"default":null}`
	}
	return text + "]}"
}

// A fault is a way for a registry to fail, with what evctl must then say.
type fault struct {
	name, says string
	flags      string
	refusal    bool // of a schema: it ends a push with exit code 1
	answer     func(http.ResponseWriter, *http.Request)
}

func faults() []fault {
	status := func(code int, body string) func(http.ResponseWriter, *http.Request) {
		return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code); fmt.Fprint(w, body) }
	}
	return []fault{
		{"401", "401.*EVCTL_REGISTRY_USER", "", false, status(401, `{"error_code":401,"message":"who"}`)},
		{"403", "403.*permission", "", false, status(403, `{"error_code":403,"message":"no"}`)},
		{"404", "404.*registry URL", "", false, status(404, `not here`)},
		{"409", "409.*incompatible", "", true, status(409, `{"error_code":409,"message":"incompatible"}`)},
		{"422", "422.*Invalid schema", "", true, status(422, `{"error_code":42201,"message":"Invalid schema"}`)},
		{"read-only", "422.*read-only", "", false, status(422, `{"error_code":42205,"message":"read-only mode"}`)},
		{"html", "HTML", "", false, status(200, `<html>Sign in</html>`)},
		{"cut", "closed the connection", "", false, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }},
		{"hang", "timed out", " --timeout 4s", false, func(_ http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body) // only then does the server notice that the client is gone
			<-r.Context().Done()
		}},
	}
}
