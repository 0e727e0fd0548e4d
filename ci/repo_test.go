package ci

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
)

// TestMain sets git's environment for the whole process, so that tests can be parallel.
func TestMain(m *testing.M) {
	for _, name := range []string{"GITHUB_BASE_REF", "GITHUB_EVENT_PATH", "GITHUB_WORKSPACE", "CI_MERGE_REQUEST_TARGET_BRANCH_NAME"} {
		os.Unsetenv(name)
	}
	os.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	os.Setenv("GIT_CONFIG_SYSTEM", os.DevNull)
	os.Setenv("GIT_DEFAULT_REF_FORMAT", "files") // for repo.head
	for _, who := range []string{"AUTHOR", "COMMITTER"} {
		os.Setenv("GIT_"+who+"_NAME", "Test")
		os.Setenv("GIT_"+who+"_EMAIL", "test@example.com")
	}
	debug.SetGCPercent(300) // as the command does
	m.Run()
}

// now is the time of every run in a test.
var now = time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)

// repo is a git repository in a temporary folder.
type repo struct {
	t    *testing.T
	root string
}

func newRepo(t *testing.T) *repo {
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	r := &repo{t, root}
	r.git("init", "-q", "--template=", "-b", "main")
	return r
}

func (r *repo) git(args ...string) {
	r.t.Helper()
	cmd := exec.Command("git", args...)
	cmd.Dir = r.root
	if out, err := cmd.CombinedOutput(); err != nil {
		r.t.Fatalf("git %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

// write writes files, name and text in turn; an empty text removes the file.
func (r *repo) write(files ...string) *repo {
	r.t.Helper()
	for i := 0; i < len(files); i += 2 {
		file := filepath.Join(r.root, filepath.FromSlash(files[i]))
		if files[i+1] == "" {
			if err := os.Remove(file); err != nil {
				r.t.Fatal(err)
			}
			continue
		}
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			r.t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(files[i+1]), 0o644); err != nil {
			r.t.Fatal(err)
		}
	}
	return r
}

func (r *repo) commit(files ...string) *repo {
	r.t.Helper()
	r.write(files...)
	r.git("add", "-A")
	r.git("-c", "maintenance.auto=false", "commit", "-q", "--allow-empty", "-m", "change")
	return r
}

func (r *repo) branch(name string) *repo {
	r.git("checkout", "-q", "-b", name)
	return r
}

// run checks the repository.
func (r *repo) run(change ...func(*Options)) (report.Report, error) {
	o := Options{Dir: r.root, Now: now, Tool: "evctl test"}
	for _, set := range change {
		set(&o)
	}
	return Run(context.Background(), o)
}

// must checks the repository, which must be possible.
func (r *repo) must(change ...func(*Options)) report.Report {
	r.t.Helper()
	out, err := r.run(change...)
	if err != nil {
		r.t.Fatal(err)
	}
	return out
}

// accept records the breaks of the work tree. The words are --all, fingerprints, and
// --approve=NAME, which approves the entry without asking whether NAME may.
func (r *repo) accept(words ...string) Acceptance {
	r.t.Helper()
	o, intent, approver := Options{Dir: r.root, Now: now}, Intent{Reason: "intended"}, ""
	for _, word := range words {
		if name, ok := strings.CutPrefix(word, "--approve="); ok {
			approver = name
		} else if o.All = o.All || word == "--all"; word != "--all" {
			intent.Fingerprints = append(intent.Fingerprints, word)
		}
	}
	out, err := Accept(context.Background(), o, intent)
	if err != nil {
		r.t.Fatal(err)
	}
	if approver != "" {
		r.edit(out.File, "decision: pending", "decision: approved\ndecided_at: 2026-11-30\napprover: "+strconv.Quote(approver))
	}
	return out
}

// edit replaces a text that a file must hold.
func (r *repo) edit(file, old, new string) *repo {
	r.t.Helper()
	text, err := os.ReadFile(filepath.Join(r.root, file))
	if err != nil || !strings.Contains(string(text), old) {
		r.t.Fatalf("%s lacks %q: %v", file, old, err)
	}
	return r.write(file, strings.Replace(string(text), old, new, 1))
}

func staged(o *Options)        { o.Staged = true }
func all(o *Options)           { o.All = true }
func newOnly(o *Options)       { o.New = true }
func writeBaseline(o *Options) { o.WriteBaseline = true }

func only(names ...string) func(*Options) { return func(o *Options) { o.Only = names } }
func skip(names ...string) func(*Options) { return func(o *Options) { o.Skip = names } }
func against(ref string) func(*Options)   { return func(o *Options) { o.Against = ref } }
func at(when time.Time) func(*Options)    { return func(o *Options) { o.Now = when } }
func code(r report.Report, err error) int { return ExitCode(r, err, config.Default().FailOn) }
func names(r report.Report) (out []string) {
	for _, f := range r.Findings {
		out = append(out, f.Rule)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// family returns what the report says of a family.
func family(t *testing.T, r report.Report, name string) report.Family {
	for _, f := range r.Families {
		if f.Name == name {
			return f
		}
	}
	t.Fatalf("no family %s", name)
	return report.Family{}
}

// Versions of one subject, in Avro.
const (
	paid = `{"type": "record", "name": "OrderPaid", "fields": [
  {"name": "order_id", "type": "string"},
  {"name": "total", "type": "long"},
  {"name": "note", "type": ["null", "string"], "default": null}]}`
	wider = `{"type": "record", "name": "OrderPaid", "fields": [
  {"name": "order_id", "type": "string"},
  {"name": "total", "type": "long"},
  {"name": "note", "type": ["null", "string"], "default": null},
  {"name": "coupon", "type": ["null", "string"], "default": null}]}`
	// total, which has no default, is now called amount
	renamedRequired = `{"type": "record", "name": "OrderPaid", "fields": [
  {"name": "order_id", "type": "string"},
  {"name": "amount", "type": "long"},
  {"name": "note", "type": ["null", "string"], "default": null}]}`
	// note, which has one, is now called remark
	renamedOptional = `{"type": "record", "name": "OrderPaid", "fields": [
  {"name": "order_id", "type": "string"},
  {"name": "total", "type": "long"},
  {"name": "remark", "type": ["null", "string"], "default": null}]}`

	v1 = "schemas/events/order.paid/1.avsc"
	v2 = "schemas/events/order.paid/2.avsc"
	v3 = "schemas/events/order.paid/3.avsc"
	v4 = "schemas/events/order.paid/4.avsc"
)

// The same subject in JSON Schema.
const (
	paidJSON  = `{"type":"object","properties":{"order_id":{"type":"string"},"total":{"type":"integer"}},"required":["order_id","total"]}`
	widerJSON = `{"type":"object","properties":{"order_id":{"type":"string"},"total":{"type":"integer"},"coupon":{"type":"string"}},"required":["order_id","total"]}`

	v1JSON = "schemas/events/order.paid/1.json"
	v2JSON = "schemas/events/order.paid/2.json"
)

const settings = "version: 1\nregistry: {name: events, dir: schemas}\n"
