package guides

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/loopback"
)

// A stage is the terminal of a guide's reader.
type stage struct {
	*testing.T
	dir     string // the working directory, which cd changes
	scratch string // the home directory, and the files of the stage itself
	env     []string
	day     time.Time // of commits
	printed string    // by the commands of console blocks
}

func firstDay() time.Time { return time.Date(2025, 1, 1, 12, 0, 0, 0, time.UTC) }

func newStage(t *testing.T, evctl string) *stage {
	scratch, err := filepath.EvalSymlinks(t.TempDir())
	check(t, err)
	s := &stage{T: t, dir: filepath.Join(scratch, "work"), scratch: scratch}
	check(t, os.Mkdir(s.dir, 0o755))
	s.env = []string{"PATH=" + filepath.Dir(evctl) + string(os.PathListSeparator) + os.Getenv("PATH"), "HOME=" + scratch,
		"GOPROXY=off", "AWS_EC2_METADATA_DISABLED=true"}
	for _, name := range []string{"GOMODCACHE", "GOCACHE"} {
		s.env = append(s.env, name+"="+strings.TrimSpace(output(t, root, "go", "env", name)))
	}
	return s
}

func gitEnvironment(day time.Time) []string {
	env := []string{"GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_CONFIG_SYSTEM=" + os.DevNull,
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=maintenance.auto", "GIT_CONFIG_VALUE_0=false"} // it would outlive the test
	for _, who := range []string{"AUTHOR", "COMMITTER"} {
		env = append(env, "GIT_"+who+"_NAME=a", "GIT_"+who+"_EMAIL=a@example.com", "GIT_"+who+"_DATE="+day.Format(time.RFC3339))
	}
	return env
}

// play goes through a guide's blocks in order. Each block's commits are a day later than
// those of the block before. The year in an exception's id becomes the current one, and
// the registry server's port a free one. What needs the network gets a local stand-in.
func (s *stage) play(p page) {
	local := strings.NewReplacer("EX-2026-", fmt.Sprintf("EX-%d-", time.Now().UTC().Year()), "127.0.0.1:8081", loopback.Addr(s.T))
	for i, b := range p.blocks {
		s.day, b.text = firstDay().AddDate(0, 0, i), local.Replace(b.text)
		switch {
		case b.file != "":
			write(s.T, filepath.Join(s.dir, b.file), s.withoutNetwork(b))
		case b.kind == "console":
			b.text = s.withoutNetwork(b)
			s.console(b)
		}
	}
	s.schemasExist(p)
}

// schemasExist looks up the event types that the Go files of a page name, in the registry
// that they name. The programs themselves would need a database to find a wrong name.
func (s *stage) schemasExist(p page) {
	var code string
	for _, b := range p.blocks {
		if b.isGoFile() {
			code += b.text
		}
	}
	var registry string
	if found := regexp.MustCompile(`\bRegistry: +"([^"]*)"`).FindStringSubmatch(code); found != nil {
		registry = found[1] + "/"
	}
	for _, event := range regexp.MustCompile(`\bEventType: +"([^"]*)"(?:,\s+SchemaVersion: +(\d+))?`).FindAllStringSubmatch(code, -1) {
		ref := strings.TrimSuffix(registry+event[1]+"@"+event[2], "@")
		if out, err := s.shell(`evctl registry get "$0"`, ref).CombinedOutput(); err != nil {
			s.Errorf("the Go code needs the schema %s: %v\n%s", ref, err, out)
		}
	}
}

// console runs the commands of a block. A command must exit with 0, or with N if it ends in
// "# exit N". The lines below a command, if there are any, must match its output as [matches]
// defines. A command that ends in "&" is a server, which runs until the end of the guide.
func (s *stage) console(b block) {
	lines := strings.Split(strings.TrimSuffix(b.text, "\n"), "\n")
	for i := 0; i < len(lines); {
		at := b.line + i
		command, ok := strings.CutPrefix(lines[i], "$ ")
		if !ok {
			s.Fatalf("line %d: want a command after $, found %q", at, lines[i])
		}
		for ; strings.HasSuffix(lines[i], `\`); i++ {
			command += "\n" + lines[i+1]
		}
		var want string
		for i++; i < len(lines) && !strings.HasPrefix(lines[i], "$ "); i++ {
			want += lines[i] + "\n"
		}
		var got string
		if server, ok := strings.CutSuffix(command, " &"); ok {
			got = s.start(at, server, want)
		} else {
			got = s.run(at, command)
		}
		s.printed += got
		if want != "" && !matches(got, want) {
			s.Errorf("line %d: %s prints\n%s\nthe guide says\n%s", at, command, got, want)
		}
	}
}

func (s *stage) shell(script string, args ...string) *exec.Cmd {
	cmd := exec.Command("sh", append([]string{"-c", script}, args...)...)
	cmd.Dir, cmd.Env = s.dir, append(gitEnvironment(s.day), s.env...)
	return cmd
}

func (s *stage) run(line int, command string) string {
	want := 0
	if _, code, ok := strings.Cut(command, "# exit "); ok {
		var err error
		want, err = strconv.Atoi(code)
		check(s.T, err)
	}
	out, got := s.execute(command)
	if got != want {
		s.Fatalf("line %d: %s exits with %d, want %d\n%s", line, command, got, want, out)
	}
	return out
}

// execute returns the output and the exit code of a command line. A pipeline fails if any
// of its commands does.
func (s *stage) execute(command string) (string, int) {
	lastDir, failure := filepath.Join(s.scratch, "pwd"), filepath.Join(s.scratch, "failure")
	write(s.T, failure, "0")
	cmd := s.shell(`trap 'printf %s "$PWD" >"$0"' EXIT; `+notePipeFailures(command), lastDir, failure)
	out, _ := cmd.CombinedOutput()
	dir, err := os.ReadFile(lastDir)
	check(s.T, err)
	s.dir = string(dir)
	noted, err := os.ReadFile(failure)
	check(s.T, err)
	inPipe, err := strconv.Atoi(string(noted))
	check(s.T, err)
	return string(out), cmp.Or(cmd.ProcessState.ExitCode(), inPipe)
}

// notePipeFailures makes each command that fails before a | write its exit code to the file $1.
// Debian's sh has no pipefail, and the tests must not need bash.
func notePipeFailures(command string) string {
	var script string
	copied, start := 0, 0
	for _, at := range regexp.MustCompile(`'[^']*'|"[^"]*"| #.*|&&|\|\||[;|]`).FindAllStringIndex(command, -1) {
		switch command[at[0]:at[1]] {
		case "|":
			script += command[copied:start] + "{ " + command[start:at[0]] + ` || printf $? >"$1"; } `
			copied, start = at[0], at[1]
		case "&&", "||", ";":
			start = at[1]
		}
	}
	return script + command[copied:]
}

func TestAPipelineFailsIfAnyCommandDoes(t *testing.T) {
	s := newStage(t, "evctl")
	for command, want := range map[string]int{
		"false | cat":                       1,
		"true | sh -c 'exit 3' | cat":       3,
		"true && false | cat && true":       1,
		"false | sh -c 'exit 2'":            2,
		"false || echo a | cat # false | a": 0,
		`test 'false | a' = "false | a"`:    0,
	} {
		if out, got := s.execute(command); got != want {
			t.Errorf("%s exits with %d, want %d\n%s", command, got, want, out)
		}
	}
}

// start starts a server, and returns its output once that matches want, or after 30 seconds.
func (s *stage) start(line int, command, want string) string {
	if want == "" {
		s.Fatalf("line %d: show the line that %s prints when it is ready", line, command)
	}
	log, err := os.CreateTemp(s.scratch, "server")
	check(s.T, err)
	defer log.Close()
	cmd := s.shell("exec " + command)
	cmd.Stdout, cmd.Stderr = log, log
	check(s.T, cmd.Start())
	s.Cleanup(func() {
		_ = cmd.Process.Kill() // fails only if the server has ended
		_ = cmd.Wait()
	})
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		out, err := os.ReadFile(log.Name())
		check(s.T, err)
		if matches(string(out), want) || time.Now().After(deadline) {
			return string(out)
		}
	}
}

// matches reports whether got is the output that a guide shows. A line with only … stands for
// any lines, and … within a line for any text. Times, dates and abbreviated commit ids may differ.
func matches(got, want string) bool {
	volatile := regexp.MustCompile(`(?m) · [\d.m]+s$| at [0-9a-f]{7}\b|\d{4}-\d\d-\d\d|in \d+ days`)
	steady := func(text string) string { return volatile.ReplaceAllString(text, "*") }
	pattern := "^"
	for line := range strings.Lines(steady(want)) {
		if strings.TrimSpace(line) == "…" {
			pattern += `(.*\n)*`
		} else {
			pattern += strings.ReplaceAll(regexp.QuoteMeta(line), "…", ".*")
		}
	}
	return regexp.MustCompile(pattern + "$").MatchString(steady(got))
}

func TestMatches(t *testing.T) {
	const got = "a (1)\nb\ncompared with main at 18db21b\nno findings · 39ms\n"
	for want, matched := range map[string]bool{
		got: true,
		"a …\n  …\ncompared with main at 0000000\nno findings · 1.2s\n": true,
		"…\nb\n…\n":    true,
		"a (1)\nb\n":   false,
		"b\n…\n":       false,
		"a…findings\n": false,
		"a (2)\n…\n":   false,
		"…\ncompared with v1 at 18db21b\n…\n": false,
	} {
		if matches(got, want) != matched {
			t.Errorf("matches %q: want %v", want, matched)
		}
	}
}
