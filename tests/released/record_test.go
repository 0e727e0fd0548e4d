//go:build record

package released

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/schemas/server/servertest"
)

var release = flag.String("release", "", "the name of the release that this checkout is")

// TestRecord writes the folder of a release with the binary and the library of this checkout.
// It needs PostgreSQL with pg_dump, javac and python3. At the commit of a release, run:
//
//	go -C tests test -tags record -run TestRecord ./released -release NAME
//
// Then copy the scripts and programs of the release before, adapt them, and run the package's tests
// at that commit, which confirms that the expectations are those of the release.
//
// To record an earlier commit, copy this folder into a checkout of that commit, and run the test there.
func TestRecord(t *testing.T) {
	if *release == "" {
		t.Fatal("name the release with -release")
	}
	check(t, os.MkdirAll(filepath.Join("testdata", *release), 0o755))
	for name, record := range map[string]func(*testing.T){
		"commands": recordCommands, "rules": recordRules, "repository": recordRepository,
		"registry": recordRegistry, "tables": recordTables, "examples": recordExamples, "archive": recordArchive,
		"steps": recordSteps, "versions": recordVersions, "producer": recordProducer, "steplists": recordStepLists,
	} {
		t.Run(name, record)
	}
}

func save(name string, text []byte) error {
	return os.WriteFile(filepath.Join("testdata", *release, name), text, 0o644)
}

// pack saves the files below dir as an archive, without git's and go's own.
func pack(name, dir, contents string) error {
	archive := &txtar.Archive{Comment: fmt.Appendf(nil, "%s\nWritten by evctl %s in TestRecord. Do not edit these files.\n", contents, *release)}
	err := fs.WalkDir(os.DirFS(dir), ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.Contains("/"+file, "/.") || strings.HasPrefix(file, "go.work") {
			return err
		}
		data := must(os.ReadFile(filepath.Join(dir, file)))
		if !utf8.Valid(data) || !bytes.HasSuffix(data, []byte("\n")) {
			lines := slices.Collect(slices.Chunk([]byte(base64.StdEncoding.EncodeToString(data)), 120))
			file, data = file+encoded, bytes.Join(lines, []byte("\n"))
		}
		archive.Files = append(archive.Files, txtar.File{Name: file, Data: data})
		return nil
	})
	if err != nil {
		return err
	}
	return save(name, txtar.Format(archive))
}

// dump writes a database as SQL that needs no psql.
func dump(t *testing.T, url, file string) {
	text := run(t, ".", "pg_dump", "--no-owner", "--inserts", url)
	check(t, os.WriteFile(file, regexp.MustCompile(`(?m)^(--.*|\\.*|)\n`).ReplaceAll(text, nil), 0o644))
}

func recordCommands(t *testing.T) {
	text := fmt.Sprintf("# The commands and flags of evctl %s. A flag that takes a value has one here.\n", *release) +
		"# Every command also takes the flags of the first line.\n"
	flagLine := regexp.MustCompile(`(?m)^  (?:(-\w),|   ) (--[\w-]+)( \S+)?  `)
	var visit func(command string)
	visit = func(command string) {
		words := append([]string{binary}, strings.Fields(command)[1:]...)
		help, _, _ := strings.Cut(string(run(t, ".", append(words, "--help")...)), "\nGlobal flags:")
		_, flags, _ := strings.Cut(help, "\nFlags:\n")
		text += command
		for _, match := range flagLine.FindAllStringSubmatch(flags, -1) {
			if match[2] == "--help" || match[2] == "--version" {
				continue
			}
			values := []string{""}
			if match[3] != "" {
				values = []string{"=x", "=1", "=1m", "=json", "=never", "=2027-03-31"}
			}
			i := slices.IndexFunc(values, func(value string) bool { return accepts(t, command, match[2]+value) })
			if i < 0 {
				t.Fatalf("%s %s takes none of %q", command, match[2], values)
			}
			for _, name := range strings.Fields(match[2] + " " + match[1]) {
				text += " " + name + values[i]
			}
		}
		text += "\n"
		// Shell completion lists subcommands among other arguments.
		for line := range strings.Lines(string(run(t, ".", slices.Concat(words[:1], []string{"__complete"}, words[1:], []string{""})...))) {
			if sub := command + " " + strings.Fields(line)[0]; accepts(t, sub) {
				visit(sub)
			}
		}
	}
	visit("evctl")
	check(t, save("commands.txt", []byte(text)))
}

func recordRules(t *testing.T) {
	ids := regexp.MustCompile(`(?m)^[a-z]+/[a-z0-9-]+`).FindAllString(string(run(t, ".", binary, "explain")), -1)
	check(t, save("rules.txt", fmt.Appendf(nil, "# The rule ids of evctl %s.\n%s\n", *release, strings.Join(ids, "\n"))))
}

func recordRepository(t *testing.T) {
	registry := servertest.Start(t, binary, "--data="+t.TempDir())
	// This service ignores idempotency keys, so the probe records failures.
	checkout := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, `{"id": %q}`, rand.Text())
	}))
	t.Cleanup(checkout.Close)
	testscript.Run(t, testscript.Params{
		Files: []string{"testdata/record-repository.txtar"},
		Setup: func(env *testscript.Env) error {
			env.Setenv("REGISTRY", registry)
			env.Setenv("CHECKOUT", checkout.URL)
			return enterRepository(env)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits,
			"pack": func(ts *testscript.TestScript, _ bool, _ []string) {
				ts.Check(pack("repository.txtar", ts.Getenv("WORK"), "A repository, rel, and what evctl made of it, in stored."))
			},
		},
	})
}

func recordProducer(t *testing.T) {
	dir := t.TempDir()
	check(t, unpack("testdata/record-producer.txtar", dir))
	project := filepath.Join(dir, "project")
	run(t, project, "git", "init", "-q", "-b", "main")
	run(t, project, "git", "add", ".")
	run(t, project, "git", "commit", "-q", "-m", "one")
	run(t, project, binary, "bundle", "-o", filepath.Join(dir, "contracts.zip"))

	var answers bytes.Buffer
	for _, answer := range serveStdio(t, dir) {
		check(t, json.NewEncoder(&answers).Encode(answer))
	}
	check(t, os.WriteFile(filepath.Join(dir, "answers.jsonl"), answers.Bytes(), 0o644))
	check(t, pack("producer.txtar", dir, "A project, its bundle, and the answers of evctl serve --stdio without their messages."))
}

func recordExamples(t *testing.T) {
	dir, server := t.TempDir(), pgtest.Shared(t)
	// The stored evidence must not age, and the contracts are to have every key of the probe.
	amend := strings.NewReplacer(", maxAge: 30d}", ", maxAge: 36500d}", "replay.json}", "replay.json, maxAge: 36500d}", "  probe:\n", `  probe:
    maxAge: 36500d
    maxEffects: 1000
    targets: [{url: "http://127.0.0.1:8080", environment: test}]
    auth: {type: bearer, tokenEnv: FIRST_TOKEN}
    authOtherTenant: {tokenEnv: SECOND_TOKEN}
`)
	var sums []string // one list serves all services
	for _, file := range must(filepath.Glob("../../examples/*/go.mod")) {
		service := filepath.Join(dir, filepath.Base(filepath.Dir(file)))
		check(t, os.CopyFS(service, os.DirFS(filepath.Dir(file))))
		sums = append(sums, readLines(service+"/go.sum")...)
		check(t, os.Remove(service+"/go.sum"))
		check(t, os.Remove(service+"/README.md"))
		check(t, os.WriteFile(service+"/contract.yaml", []byte(amend.Replace(string(must(os.ReadFile(service+"/contract.yaml"))))), 0o644))
	}
	slices.Sort(sums)
	check(t, os.WriteFile(dir+"/go.sum", []byte(strings.Join(slices.Compact(sums), "\n")+"\n"), 0o644))
	for _, service := range workspace(t, dir) {
		testService(t, service)
		if _, err := os.Stat(service + "/probe"); err == nil {
			probe(t, service, server.Database(t))
		}
	}
	check(t, pack("examples.txtar", dir, "The example services, with more keys in their contracts, and the evidence of their tests and of the probe."))
}

// probe starts a service and writes its evidence.
func probe(t *testing.T, dir, database string) {
	address, stub, program := loopback.Addr(t), loopback.Addr(t), filepath.Join(t.TempDir(), "service")
	run(t, dir, "go", "build", "-o", program)
	service := command(dir, "env", "DATABASE_URL="+database, "LISTEN="+address, "PAYMENTS_URL=http://"+stub,
		"IDEMPOTENCY_LEASE=2s", "API_TOKENS=first-token=first,second-token=second", "ALLOW_STALL=true", program, "serve")
	check(t, service.Start())
	defer service.Wait()
	defer service.Process.Kill()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if conn, err := net.Dial("tcp", address); err == nil {
			conn.Close()
			break
		}
	}
	run(t, dir, "env", "FIRST_TOKEN=first-token", "SECOND_TOKEN=second-token", "EVCTL_PROBE_DATABASE_URL="+database,
		binary, "probe", "http://"+address, "--lease", "2s", "--stub", stub)
}
