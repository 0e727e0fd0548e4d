//go:build unix

package scale

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/fastimport"
)

func TestGitProcessesDoNotGrowWithTheSchemas(t *testing.T) {
	const maxProcesses = 30
	dir := longHistory(t, 60, 240)
	if _, processes := measure(t, dir, binary, "check --all"); processes > maxProcesses {
		t.Errorf("check --all started %d git processes, want at most %d", processes, maxProcesses)
	}
}

// BenchmarkLongHistory also measures the binary that EVCTL_OTHER names, if any.
func BenchmarkLongHistory(b *testing.B) {
	dir := longHistory(b, 400, 6000)
	report := func(name, args string) {
		b.Run(name, func(b *testing.B) {
			cpu, processes := measure(b, dir, binary, args)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(cpu, "cpu-s")
			b.ReportMetric(float64(processes), "git-processes")
			if other := os.Getenv("EVCTL_OTHER"); other != "" {
				cpu, processes = measure(b, dir, other, args)
				b.ReportMetric(cpu, "other-cpu-s")
				b.ReportMetric(float64(processes), "other-git-processes")
			}
		})
	}
	report("check-all", "check --all")
	report("init", "init --dry-run")

	edited := record{root: "services", fields: 100}
	write(b, dir, edited.path(), edited.text())
	fastimport.Git(b, dir, "add", "-A")
	report("hook", "check --staged")
}

// modules is the number of folders with schemas and code.
const modules = 20

// A record is an Avro schema that is edited in place.
type record struct {
	number int
	root   string
	fields int
}

func (r record) path() string {
	return fmt.Sprintf("%s/module-%c/src/main/avro/%s.avsc", r.root, 'a'+r.number%modules, r.name())
}

// name has no digits, which would look like a version.
func (r record) name() string { return fmt.Sprintf("Event%c%c", 'A'+r.number/26, 'a'+r.number%26) }

func (r record) text() string {
	var fields []string
	for i := range r.fields {
		fields = append(fields, fmt.Sprintf(`{"name": "f%d_%d", "type": "string", "default": ""}`, r.number, i))
	}
	return fmt.Sprintf(`{"type": "record", "name": %q, "fields": [%s]}`, r.name(), strings.Join(fields, ",\n"))
}

// longHistory returns a repository without a configuration. Each commit edits code. The first half
// of the commits adds the schemas, every fifth commit edits one, and one commit moves them all.
func longHistory(t testing.TB, schemas, commits int) string {
	random := rand.New(rand.NewPCG(1, 1))
	var stream fastimport.Stream
	var records []record
	for commit := range commits {
		code := fmt.Sprintf("services/module-%c/src/main/java/Class%d.java", 'a'+random.IntN(modules), random.IntN(100))
		files := map[string]string{code: fmt.Sprintln("// revision", commit)}
		switch {
		case len(records) < schemas && len(records)*commits <= 2*commit*schemas:
			added := record{number: len(records), root: "modules", fields: 5}
			records = append(records, added)
			files[added.path()] = added.text()
		case commit == commits*3/4:
			for i := range records {
				files[records[i].path()] = ""
				records[i].root = "services"
				files[records[i].path()] = records[i].text()
			}
		case commit%5 == 0:
			edited := &records[random.IntN(len(records))]
			edited.fields++
			files[edited.path()] = edited.text()
		}
		stream.Commit(files)
	}
	dir := t.TempDir()
	stream.Import(t, dir)
	return dir
}

// measure runs a command that must pass. The CPU seconds include those of git.
func measure(t testing.TB, dir, program, args string) (cpu float64, gitProcesses int) {
	traceFile := filepath.Join(t.TempDir(), "trace")
	cmd := exec.Command(program, strings.Fields(args)...)
	cmd.Dir = dir
	cmd.Env = append(fastimport.Environment(), "GIT_TRACE="+traceFile)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s %s: %v\n%.2000s", program, args, err, out)
	}
	trace, err := os.ReadFile(traceFile)
	gitProcesses = strings.Count(string(trace), "built-in: git ")
	if gitProcesses == 0 {
		t.Fatalf("git traced no process: %v", err)
	}
	return (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), gitProcesses
}
