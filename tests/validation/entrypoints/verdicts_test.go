// Package entrypoints gives the same records to every entry point, with schemas from every source.
package entrypoints

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/registry/confluent"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/glue"
	"github.com/evctl/evctl/tests/schemas/server/servertest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// A layout is a way to keep schema files.
type layout struct{ name, root, pattern string }

const embedded = "embedded"

func layouts() []layout {
	return []layout{
		{embedded, "schemas/events", "{subject}/{version}"},
		{"versions as files", "contracts", "{subject}/v{version}"},
		{"edited in place", "contracts", "{subject}"},
	}
}

func TestVerdictsAgree(t *testing.T) {
	program := evctltest.Path(t)
	for _, l := range layouts() {
		for _, f := range formats() {
			t.Run(l.name+"/"+string(f.name)+"/confluent", func(t *testing.T) {
				p := project{program, t.TempDir(), l, f}
				url := servertest.Start(t, program, "--data", t.TempDir())
				remote := "url: '" + url + "'"
				p.create(t, f.schemas(p.file), remote)
				p.run(t, 0, program, "registry", "push")
				p.compare(t, must(confluent.Open(confluent.Config{URLs: []string{url}, Name: "events"})), remote, confluentForms())
			})
			t.Run(l.name+"/"+string(f.name)+"/glue", func(t *testing.T) {
				p := project{program, t.TempDir(), l, f}
				startGlue(t, f.name, f.schemas(nil))
				const remote = "glue: {registry: events, region: eu-west-1}"
				p.create(t, f.schemas(nil), remote)
				p.compare(t, glue.Open(glue.Config{Name: "events"}), remote, glueForms())
			})
		}
	}
}

// A project is a repository with the schemas of one format in one layout.
type project struct {
	evctl, dir string
	layout     layout
	format     format
}

func (p project) file(subject string) string {
	return strings.NewReplacer("{subject}", subject, "{version}", "1").Replace(p.layout.pattern) + p.format.name.Ext()
}

func (p project) pattern() string {
	return p.layout.root + "/" + p.layout.pattern + p.format.name.Ext()
}

func (p project) create(t *testing.T, schemas map[string]string, remote string) {
	for subject, text := range schemas {
		p.write(t, p.layout.root+"/"+p.file(subject), text)
	}
	config := "registry: {name: events, dir: schemas, " + remote + "}\n"
	if p.layout.name != embedded {
		config = "registry: {name: events, " + remote + "}\nschemas: [{path: '" + p.pattern() + "', root: " + p.layout.root + "}]\n"
	}
	p.write(t, "evctl.yaml", "version: 1\n"+config+settings)
	p.run(t, 0, "git", "init", "-q", "-b", "main")
	p.run(t, 0, "git", "add", ".")
	p.run(t, 0, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-qm", "Add schemas")
}

func (p project) write(t *testing.T, name, text string) {
	file := filepath.Join(p.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}
}

func (p project) run(t *testing.T, wantCode int, program string, args ...string) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Stderr = p.dir, &stderr
	cmd.Env = append(cmd.Environ(), "EVCTL_CACHE=off", "GIT_CONFIG_GLOBAL="+os.DevNull)
	out, err := cmd.Output()
	if cmd.ProcessState.ExitCode() != wantCode {
		t.Fatalf("%v: %v, want exit code %d\n%s%s", args, err, wantCode, out, &stderr)
	}
	return out
}

type source struct {
	name    string
	schemas evctl.Source
	options envelope.Options
	hasIDs  bool
	offline bool // no registry resolves ids
}

// unlisted is a registry that was empty at start-up, so every schema must be fetched.
type unlisted struct {
	*confluent.Registry
}

func (unlisted) Subjects() []string { return nil }

type unlistedGlue struct {
	*glue.Registry
}

func (unlistedGlue) Subjects() []string { return nil }

func (p project) sources(t *testing.T, registry evctl.Source) []source {
	p.run(t, 0, p.evctl, "bundle", "-o", "contracts.zip")
	bundle := must(envelope.FromBundle(must(os.ReadFile(filepath.Join(p.dir, "contracts.zip")))))
	joined := bundle.Options()
	joined.FetchTimeout = time.Minute
	all := []source{
		{name: "bundle", schemas: bundle, options: bundle.Options(), hasIDs: true, offline: true},
		{name: "bundle and registry", schemas: bundle.WithRegistry(registry), options: joined, hasIDs: true},
		{name: "registry", schemas: registry, options: options(), hasIDs: true},
	}

	fetching := options()
	fetching.FetchTimeout = time.Minute
	fetching.Logger = slog.New(slog.DiscardHandler)
	switch r := registry.(type) {
	case *confluent.Registry:
		all = append(all, source{name: "fetched", schemas: unlisted{r}, options: fetching, hasIDs: true})
	case *glue.Registry:
		all = append(all, source{name: "fetched", schemas: unlistedGlue{r}, options: fetching, hasIDs: true})
	}

	folder := dir.Layout{Name: "events", Patterns: []dir.Pattern{{Path: p.pattern(), Root: p.layout.root}}}
	if p.layout.name == embedded {
		folder = dir.Layout{Name: "events", Dir: "schemas"}
		all = append(all, source{name: "embedded files", schemas: must(envelope.FromFS(os.DirFS(filepath.Join(p.dir, "schemas")))), options: options(), offline: true})
	}
	return append(all, source{name: "folder", schemas: must(dir.Open(os.DirFS(p.dir), folder)), options: options(), offline: true})
}

func (p project) compare(t *testing.T, registry evctl.Source, remote string, forms map[string]wireForm) {
	records := unframedRecords(t, p.format)
	for name, form := range forms {
		records = append(records, framedRecords(t, p.format, registry, name, form)...)
	}
	verdicts := 0
	check := func(s source, name string, entry entryPoint) {
		for _, r := range records {
			err := entry(r)
			if errors.Is(err, errCannotCarry) || r.needsID && !s.hasIDs {
				continue
			}
			verdicts++
			if want := r.valid || s.offline && r.passesOffline; (err == nil) != want {
				t.Errorf("%s, %s: %s: got %v, want valid = %t", s.name, name, r.name, err, want)
			}
		}
	}
	for _, s := range p.sources(t, registry) {
		for name, entry := range entryPoints(t, must(envelope.NewValidator(t.Context(), s.schemas, s.options)), records) {
			check(s, name, entry)
		}
	}
	check(source{name: "folder and registry", hasIDs: true}, "command", command(t, p, records))
	p.dir = t.TempDir()
	p.write(t, "evctl.yaml", "version: 1\nregistry: {name: events, "+remote+"}\n"+settings)
	check(source{name: "registry", hasIDs: true}, "command", command(t, p, records))
	t.Logf("%d verdicts", verdicts)
}
