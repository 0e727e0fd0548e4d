package ci

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/internal/devtools/ruletest"
	"github.com/evctl/evctl/internal/devtools/sample"
	lintrules "github.com/evctl/evctl/lint/rules"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// play makes a repository of files named STEP/PATH. The steps are commits in the order
// of their names, and "pr" is a branch after all of them. The text "(deleted)" removes
// a file, and "-> TARGET" is a symbolic link. A file named "(accept)" runs evctl accept
// before the commit, with the words of its text (see repo.accept). One named "(tag)" tags the
// commit, and a step that ends in "side" is left on no branch. It returns the commits' steps by id.
func play(t *testing.T, files map[string][]byte) (*repo, map[string]string) {
	r := newRepo(t)
	steps := map[string][]string{}
	for name := range files {
		if step, file, ok := strings.Cut(name, "/"); ok {
			steps[step] = append(steps[step], file)
		}
	}
	commits := map[string]string{}
	for _, step := range slices.Sorted(maps.Keys(steps)) {
		if step == "pr" {
			r.branch("change")
		}
		for _, file := range steps[step] {
			text, at := string(files[step+"/"+file]), filepath.Join(r.root, file)
			_ = os.Remove(at)
			if target, link := strings.CutPrefix(text, "-> "); link {
				if err := errors.Join(os.MkdirAll(filepath.Dir(at), 0o755), os.Symlink(strings.TrimSpace(target), at)); err != nil {
					t.Fatal(err)
				}
			} else if text != "(deleted)\n" && file != "(accept)" && file != "(tag)" {
				r.write(file, text)
			}
		}
		if flags, ok := files[step+"/(accept)"]; ok {
			r.accept(strings.Fields(string(flags))...)
		}
		r.commit()
		commits[r.head()] = step
		if tag := files[step+"/(tag)"]; tag != nil {
			r.git(append([]string{"tag"}, strings.Fields(string(tag))...)...)
		}
		if strings.HasSuffix(step, "side") {
			r.git("reset", "-q", "--hard", "HEAD^")
		}
	}
	return r, commits
}

// head returns the commit that was just made on the current branch, without starting git.
func (r *repo) head() string {
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(r.root, ".git", name))
		if err != nil {
			r.t.Fatal(err)
		}
		return strings.TrimSpace(string(text))
	}
	return read(strings.TrimPrefix(read("HEAD"), "ref: "))
}

func TestGateRules(t *testing.T) {
	_, played := ruletest.Split(registryrules.All())
	ruletest.Run(t, "../registry/rules/testdata", played, func(t *testing.T, files map[string][]byte) []evctl.Finding {
		t.Parallel()
		r, _ := play(t, files)
		return r.must().Findings
	})
}

func TestContractGateRules(t *testing.T) {
	_, played := ruletest.Split(contractrules.All())
	ruletest.Run(t, "../contracts/rules/contract/testdata", played, func(t *testing.T, files map[string][]byte) []evctl.Finding {
		t.Parallel()
		r, _ := play(t, files)
		return r.must(only("contract")).Findings
	})
}

func TestLintGateRules(t *testing.T) {
	_, played := ruletest.Split(lintrules.All())
	ruletest.Run(t, "../lint/rules/testdata", played, func(t *testing.T, files map[string][]byte) []evctl.Finding {
		t.Parallel()
		r, _ := play(t, files)
		return r.must(only("lint")).Findings
	})
}

// Each archive in testdata/scenarios holds cases: files named CASE/STEP/PATH (see play),
// and CASE/want with the outcome of each run that its lines with a colon name.
func TestScenarios(t *testing.T) {
	archives, err := filepath.Glob("testdata/scenarios/*.txtar")
	if err != nil || len(archives) == 0 {
		t.Fatalf("found no scenarios: %v", err)
	}
	for _, file := range archives {
		archive, err := txtar.ParseFile(file)
		if err != nil {
			t.Fatal(err)
		}
		cases := map[string]map[string][]byte{}
		for _, f := range archive.Files {
			name, rest, _ := strings.Cut(f.Name, "/")
			if cases[name] == nil {
				cases[name] = map[string][]byte{}
			}
			cases[name][rest] = f.Data
		}
		for _, name := range sample.Of(slices.Sorted(maps.Keys(cases))) {
			t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar")+"/"+name, func(t *testing.T) {
				t.Parallel()
				r, commits := play(t, cases[name])
				var got strings.Builder
				for line := range strings.Lines(string(cases[name]["want"])) {
					if command, _, ok := strings.Cut(line, ": exit "); ok {
						got.WriteString(outcome(t, r, command, commits))
					}
				}
				if want := string(cases[name]["want"]); got.String() != want || want == "" {
					t.Errorf("got\n%swant\n%s", got.String(), want)
				}
			})
		}
	}
}

// outcome runs a check and prints its exit code, and its errors and warnings.
func outcome(t *testing.T, r *repo, command string, commits map[string]string) string {
	flags := map[string]func(*Options){"check": func(*Options) {}, "--all": all, "--new": newOnly, "--staged": staged,
		"--baseline=write": writeBaseline}
	var options []func(*Options)
	for flag := range strings.FieldsSeq(command) {
		if name, ok := strings.CutPrefix(flag, "--only="); ok {
			flags[flag] = only(strings.Split(name, ",")...)
		}
		if name, ok := strings.CutPrefix(flag, "--skip="); ok {
			flags[flag] = skip(strings.Split(name, ",")...)
		}
		options = append(options, flags[flag])
	}
	out, err := r.run(options...)
	if err != nil {
		return fmt.Sprintf("%s: exit %d\n  %v\n", command, code(report.Report{}, err), err)
	}
	cfg, err := load(Options{Dir: r.root})
	if err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprintf("%s: exit %d\n", command, ExitCode(out, nil, cfg.FailOn))
	for _, f := range out.Findings {
		state := f.Severity.String()
		switch {
		case f.Severity < evctl.Warning:
			continue
		case f.Accepted != nil:
			state = map[bool]string{true: "newly accepted", false: "accepted"}[f.Accepted.New]
		case f.Baseline != nil:
			state = strings.TrimSpace("known " + commits[f.Baseline.Commit])
		case f.Waived():
			state = "excepted"
		}
		text += fmt.Sprintf("  %s: %s %s\n", f.Position.File, state, f.Rule)
	}
	return regexp.MustCompile(`AB-[0-9a-f]{8}`).ReplaceAllString(text, "AB")
}
