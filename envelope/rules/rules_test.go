package rules_test

import (
	"bytes"
	"context"
	"flag"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/devtools/ruletest"
)

func TestRules(t *testing.T) {
	ruletest.Run(t, "testdata", rules.All(), checkArchive)
}

// checkArchive reads an archive as a user's files: schemas/ is the registry, command
// and evctl.yaml hold options, the rest are events.
func checkArchive(t *testing.T, files map[string][]byte) []evctl.Finding {
	checker := envelope.NewChecker(source(t, files), options(t, files))
	var findings []evctl.Finding
	if command := strings.Fields(string(files["command"])); slices.Contains(command, "archive/") || slices.Contains(command, "old.ndjson") {
		return runCommand(t, command[2:], files)
	}
	if string(files["command"]) == "evctl check\n" {
		return checkBundle(t, files)
	}
	if there, ok := files["there.ndjson"]; ok { // --fork-of there.ndjson
		first := envelope.Dump{Name: "there.ndjson", Read: bytes.NewReader(there)}
		second := envelope.Dump{Name: "events.ndjson", Read: bytes.NewReader(files["events.ndjson"])}
		if _, err := checker.Forks(context.Background(), first, second, func(f evctl.Finding) { findings = append(findings, f) }); err != nil {
			t.Fatal(err)
		}
		return findings
	}
	if text, ok := files["empty.ndjson"]; ok { // only the command sees a whole run
		open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(text)), nil }
		r, err := validate.Inputs(context.Background(), nil, []validate.Input{{Name: "empty.ndjson", Open: open}}, validate.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return r.Findings
	}
	if list, ok := files["quarantine.yaml"]; ok {
		cfg := config.Default()
		cfg.Root, cfg.Org.Quarantine, cfg.Rules = t.TempDir(), "quarantine.yaml", map[string]evctl.Severity{rules.NothingChecked.ID: evctl.Off}
		if err := os.WriteFile(cfg.Path(cfg.Org.Quarantine), list, 0o600); err != nil {
			t.Fatal(err)
		}
		open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files["events.ndjson"])), nil }
		r, err := validate.Inputs(context.Background(), cfg, []validate.Input{{Name: "events.ndjson", Open: open}}, validate.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return r.Findings
	}
	if text, ok := files["cut.ndjson"]; ok {
		open := func() (io.ReadCloser, error) {
			return io.NopCloser(io.MultiReader(bytes.NewReader(text), iotest.ErrReader(io.ErrUnexpectedEOF))), nil
		}
		r, _ := validate.Inputs(context.Background(), nil, []validate.Input{{Name: "cut.ndjson", Open: open}}, validate.Options{})
		return r.Findings
	}
	for name, text := range files {
		if strings.HasPrefix(name, "event") {
			if _, err := checker.Read(context.Background(), envelope.Stream{Name: name, Reader: bytes.NewReader(text), Plain: true}, func(f evctl.Finding) {
				findings = append(findings, f)
			}); err != nil {
				t.Fatal(err)
			}
		}
	}
	return findings
}

// checkBundle compares the schemas with a bundle that has only the first version of order.paid.
func checkBundle(t *testing.T, files map[string][]byte) []evctl.Finding {
	cfg := config.Default()
	cfg.Root, cfg.Registry = t.TempDir(), config.Registry{Name: "events", Dir: "schemas"}
	if err := os.CopyFS(cfg.Root, ruletest.Below("", files)); err != nil {
		t.Fatal(err)
	}
	const first = "schemas/events/order.paid/1.json"
	old := source(t, map[string][]byte{first: files[first]}).(*envelope.Files)
	stale, err := validate.StaleVersions(t.Context(), cfg, "", old)
	if err != nil || len(stale) == 0 {
		t.Fatalf("got %v, %v", stale, err)
	}
	return []evctl.Finding{validate.StaleFinding(cfg, "contracts.zip", "origin/main", stale)}
}

// runCommand runs evctl validate on a copy of the files, for the rules that need several inputs.
func runCommand(t *testing.T, args []string, files map[string][]byte) []evctl.Finding {
	fsys := ruletest.Below("", files)
	r := validate.Request{Dir: t.TempDir(), Args: args[len(args)-1:], Open: func(name string) (io.ReadCloser, error) { return fsys.Open(name) }}
	if args[0] == "--fork-of" {
		r.ForkOf = args[1]
	}
	if err := os.CopyFS(r.Dir, fsys); err != nil {
		t.Fatal(err)
	}
	out, err := r.Run(t.Context(), nil)
	if out.Version == 0 {
		t.Fatal(err)
	}
	return out.Findings
}

// source returns nil if the archive has no schemas.
func source(t testing.TB, files map[string][]byte) evctl.Source {
	fsys := ruletest.Below("schemas/", files)
	if len(fsys) == 0 {
		return nil
	}
	s, err := envelope.FromFS(fsys)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func options(t *testing.T, files map[string][]byte) envelope.Options {
	o := envelope.Options{CloudEvents: envelope.CloudEvents{Accept: true}} // as the command does
	flags := flag.NewFlagSet("validate", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	as, from := flags.String("as", "writer", ""), flags.String("source", "topic", "")
	flags.String("fork-of", "", "") // read by checkArchive
	if command := strings.Fields(string(files["command"])); len(command) > 0 {
		if err := flags.Parse(command[2:]); err != nil {
			t.Fatal(err)
		}
	}
	if *as == "reader" {
		o.Role = envelope.Reader(evctl.SchemaRef{})
	}
	var err error
	if o.Origin, err = envelope.ParseOrigin(*from); err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(`([\w-]+): ([\w-]+)`).FindAllStringSubmatch(string(files["evctl.yaml"]), -1) {
		n, _ := strconv.Atoi(m[2])
		switch m[1] {
		case "version":
			o.Version = n
		case "max-bytes":
			o.MaxBytes = n
		case "policy":
			o.Semantics.Policy = evctl.Policy(m[2])
		case "quarantine": // read by checkArchive
		case "name":
			o.Registry = m[2]
		default:
			t.Fatalf("the archive sets %s, which this test does not know", m[1])
		}
	}
	return o
}
