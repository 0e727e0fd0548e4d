package year

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A repository runs git and evctl, without the settings of the user or the CI system.
type repository struct {
	t                 *testing.T
	binary, dir, home string
	files             map[string]string // of the last write
	path              string            // the PATH of every command
	hasCRLF           bool
}

func newRepository(t *testing.T, binary string) *repository {
	r := &repository{t: t, binary: binary, dir: filepath.Join(t.ArtifactDir(), "shop"), home: t.TempDir()}
	r.must(os.MkdirAll(r.dir, 0o755))
	r.path = filepath.Dir(binary) + string(os.PathListSeparator) + os.Getenv("PATH")
	r.git("init", "-qb", "main")
	r.git("config", "user.name", "test")
	r.git("config", "user.email", "test@example.com")
	r.git("config", "maintenance.auto", "false")
	return r
}

func (r *repository) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *repository) run(program string, args ...string) (output string, exitCode int) {
	command := exec.Command(program, args...)
	command.Dir = r.dir
	command.Env = []string{
		"PATH=" + r.path,
		"HOME=" + r.home,
		"GIT_CONFIG_NOSYSTEM=1",
		"GOTRACEBACK=system", // lint then recovers from no panic
	}
	text, err := command.CombinedOutput()
	if command.ProcessState == nil {
		r.t.Fatal(err)
	}
	return string(text), command.ProcessState.ExitCode()
}

func (r *repository) mustRun(program string, args ...string) string {
	output, exitCode := r.run(program, args...)
	if exitCode != 0 {
		r.t.Fatalf("%s %s exits with %d:\n%s", filepath.Base(program), strings.Join(args, " "), exitCode, output)
	}
	return output
}

func (r *repository) git(args ...string) string   { return r.mustRun("git", args...) }
func (r *repository) evctl(args ...string) string { return r.mustRun(r.binary, args...) }

// write replaces the files of the last write. evctl's own files stay.
func (r *repository) write(files map[string]string) {
	for name := range r.files {
		if _, kept := files[name]; !kept {
			r.must(os.Remove(filepath.Join(r.dir, name)))
		}
	}
	for name, text := range files {
		if text != r.files[name] {
			if r.hasCRLF {
				text = strings.ReplaceAll(text, "\n", "\r\n")
			}
			file := filepath.Join(r.dir, name)
			r.must(os.MkdirAll(filepath.Dir(file), 0o755))
			r.must(os.WriteFile(file, []byte(text), 0o644))
		}
	}
	r.files = files
}

func (r *repository) read(file string) []byte {
	data, err := os.ReadFile(file)
	r.must(err)
	return bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
}

// commit commits the work tree, and requires that the hook is silent.
func (r *repository) commit(message string) {
	r.git("add", "-A")
	if output := r.git("commit", "-qm", message); output != "" {
		r.t.Errorf("the hook is not silent:\n%s", output)
	}
}

func (r *repository) merge(m merge) {
	r.git("switch", "-q", "main")
	for _, command := range m.commands {
		r.git(strings.Fields(command)...)
	}
}

// A report is the result of one evctl check, in three output formats.
type report struct {
	Findings      []finding
	text, comment string
	exitCode      int
}

type finding struct {
	Rule, Severity, Message string
	Subject, Remedy         string
	Consumers               []string
	Location                struct {
		File string
		Line int
	}
	Baseline *struct{}
	Accepted *struct{ New bool }
}

// isOwn reports whether evctl attributes the finding to the pull request. The JSON report also keeps the base branch's findings.
func (f finding) isOwn() bool { return f.Baseline == nil && (f.Accepted == nil || f.Accepted.New) }

// isOpenBreak reports whether the finding stops the pull request as incompatible.
func (f finding) isOpenBreak() bool {
	return f.isOwn() && f.Accepted == nil && f.Severity == "error" && strings.HasPrefix(f.Rule, "compat/")
}

// isRename reports whether the finding is of the rule that tells of a subject's new name.
func (f finding) isRename() bool { return f.isOwn() && f.Rule == "registry/subject-claimed-twice" }

// isUnmatchedPath reports whether the finding is the warning for a configured path without files.
func (f finding) isUnmatchedPath() bool {
	return f.Rule == "registry/not-checked" && f.Severity == "warning" && f.Location.File == "evctl.yaml"
}

func (r *repository) check(flags ...string) report {
	jsonFile, commentFile := filepath.Join(r.home, "report.json"), filepath.Join(r.home, "comment.md")
	args := []string{"check", "-f", "text", "-f", "json=" + jsonFile, "-f", "markdown=" + commentFile}
	text, exitCode := r.run(r.binary, append(args, flags...)...)
	if exitCode > 1 {
		r.t.Fatalf("evctl check exits with %d:\n%s", exitCode, text)
	}
	result := report{text: text, comment: string(r.read(commentFile)), exitCode: exitCode}
	r.must(json.Unmarshal(r.read(jsonFile), &result))
	return result
}
