// Package guides tests the documentation: its links, its commands and its Go code.
//
// The info string of a fenced block in a guide says what is done with the block:
//
//	console    The commands, each after "$ ", are run. See [stage.console].
//	sh         The commands need more than evctl, git and Go, and are not run. The first
//	           line tells the reader what: "# Needs a Kafka broker."
//	LANG FILE  The text is written to FILE, which the paragraph above must name.
//	go         A block with a package clause is compiled, in a module of its own.
//	yaml       One of evctl's readers must accept the block. See [TestYAMLIsRead].
//
// Commands in code spans are run too. See [spansRun].
//
// A guide whose first command is git init starts in an empty folder. Any other
// guide starts in a clone of this repository, which no page of the manual may do.
package guides

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/tests/support/evctltest"
)

const root = "../../.."

func TestCommands(t *testing.T) {
	evctl := evctltest.Path(t)
	help := readHelp(t, evctl)
	t.Run("exist", func(t *testing.T) { commandsExist(t, help) })
	t.Run("spans", func(t *testing.T) {
		t.Parallel()
		spansRun(t, evctl, help)
	})
	output(t, root, "go", "-C", "examples/orders", "mod", "download") // the guides themselves run without network
	origin := commitWorkTree(t)
	omitted := map[string]string{}
	for _, file := range txtar.Parse([]byte(read(t, "tests/delivery/guides/testdata/omitted-output.txtar"))).Files {
		omitted[file.Name] = string(file.Data)
	}
	for _, p := range guides(t) {
		if !slices.ContainsFunc(p.blocks, func(b block) bool { return b.kind == "console" }) {
			continue
		}
		want := omitted[p.name]
		delete(omitted, p.name)
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			s := newStage(t, evctl)
			if !p.startsInEmptyFolder() {
				output(t, s.dir, "git", "clone", "-q", origin, ".")
			}
			s.play(p)
			if want != "" && !matches(s.printed, "…\n"+want+"…\n") {
				t.Errorf("the commands print\n%s\nomitted-output.txtar says\n%s", s.printed, want)
			}
		})
	}
	for name := range omitted {
		t.Errorf("omitted-output.txtar names %s, which runs no command", name)
	}
}

// TestCommands runs the examples. This test holds that they run in a repository like the
// reader's: one without evctl's own files, and with the configuration that evctl init writes.
func TestManualExamplesStartFromInit(t *testing.T) {
	for _, p := range guides(t) {
		if path.Dir(p.name) != "docs/manual" {
			continue
		}
		if !p.startsInEmptyFolder() {
			t.Errorf("%s runs in a clone of evctl: start its example with git init", p.name)
		}
		script := strings.Join(p.commands(), "\n")
		if !strings.Contains(script, "evctl init") {
			t.Errorf("%s does not run evctl init", p.name)
		}
		if strings.Contains(script, " > evctl.yaml") || slices.ContainsFunc(p.blocks, func(b block) bool { return b.file == "evctl.yaml" }) {
			t.Errorf("%s replaces the evctl.yaml that evctl init wrote", p.name)
		}
	}
}

func TestEveryCommandIsRunOrMarked(t *testing.T) {
	for _, p := range guides(t) {
		for _, b := range p.blocks {
			if fault := b.fault(); fault != "" {
				t.Errorf("%s:%d: %s", p.name, b.line, fault)
			}
		}
	}
}

// fault says how a block departs from the package comment, or is empty.
func (b block) fault() string {
	isShell := slices.Contains([]string{"sh", "bash", "shell", "zsh"}, b.kind)
	switch {
	case b.kind == "":
		return "the block has no language: use console for commands that the test runs, sh for others, or text"
	case isShell && b.file == "" && !strings.HasPrefix(b.text, "# Needs "):
		return `the commands are not run: make this a console block, or start it with "# Needs" and what they need`
	case !isShell && b.kind != "console" && b.kind != "go" && regexp.MustCompile(`(?m)^(\$|evctl|git|go|make) [a-z]`).MatchString(b.text):
		return "the block holds commands: make it a console or sh block"
	case b.file != "" && !strings.Contains(b.above, "`"+b.file+"`"):
		return "a reader does not see the info string: name `" + b.file + "` in the paragraph above"
	}
	return ""
}

// guides returns the pages for users.
func guides(t *testing.T) []page {
	globs := []string{"README.md", "CHANGELOG.md", "docs/upgrading.md", "docs/performance.md", "docs/manual/*", "docs/library/*", "docs/registry-server/*",
		"docs/operations/*", "docs/reference/*", "tests/services/live/README.md", "examples/*/README.md"}
	all := pages(t)
	var list []page
	for _, glob := range globs {
		before := len(list)
		for _, p := range all {
			isHelpText := p.name == "docs/reference/commands.md" // the command's own tests parse its examples
			if matched, _ := path.Match(glob, p.name); matched && !isHelpText {
				list = append(list, p)
			}
		}
		if len(list) == before {
			t.Fatalf("no page matches %s", glob)
		}
	}
	return list
}

// files lists the files of the work tree that git does not ignore.
func files(t *testing.T) []string {
	names := strings.Split(output(t, root, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"), "\x00")
	return slices.DeleteFunc(names, func(name string) bool {
		info, err := os.Stat(filepath.Join(root, name))
		return err != nil || info.IsDir()
	})
}

// commitWorkTree returns a new bare repository with the files of the work tree, and a history.
func commitWorkTree(t *testing.T) string {
	const script = `git init -q --bare -b main "$0" && export GIT_DIR="$0" GIT_WORK_TREE=. &&
		git update-index --add -z --stdin && git commit -qm evctl && git commit -q --allow-empty -m later`
	origin := filepath.Join(t.TempDir(), "origin")
	cmd := exec.Command("sh", "-c", script, origin)
	cmd.Dir, cmd.Env = root, append(gitEnvironment(firstDay()), "PATH="+os.Getenv("PATH"))
	cmd.Stdin = strings.NewReader(strings.Join(files(t), "\x00") + "\x00")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("commit the work tree: %v\n%s", err, out)
	}
	return origin
}

// output runs a program that must succeed, and returns its standard output.
func output(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, &stderr)
	}
	return string(out)
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	check(t, err)
	return string(text)
}

func write(t *testing.T, file, text string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(file), 0o755))
	check(t, os.WriteFile(file, []byte(text), 0o644))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
