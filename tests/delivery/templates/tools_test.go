package templates

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/evctl/evctl/ci/templates"
	"github.com/evctl/evctl/internal/devtools/gittest"
)

func need(t *testing.T, tool string) string {
	t.Helper()
	path, err := exec.LookPath(tool)
	if err != nil {
		t.Skipf("needs %s on PATH; .ci/run installs it", tool)
	}
	return path
}

func TestActionlint(t *testing.T) {
	actionlint := need(t, "actionlint")
	s := gittest.New(t)
	s.Repo("a")
	// actionlint checks the inputs of a local action, and the steps of a workflow:
	// the action is given to it in both forms.
	local := strings.NewReplacer("evctl/evctl/ci/templates/action@main", "./action")
	text := read(t, action+"action.yml")
	definition := parse[struct {
		Inputs map[string]map[string]any
		Runs   struct{ Steps []any }
	}](t, text)
	for _, input := range definition.Inputs {
		input["type"] = "string"
	}
	steps, err := yaml.MarshalWithOptions(map[string]any{
		"on":   map[string]any{"workflow_call": map[string]any{"inputs": definition.Inputs}},
		"jobs": map[string]any{"action": map[string]any{"runs-on": "ubuntu-latest", "steps": definition.Runs.Steps}},
	}, yaml.JSON())
	if err != nil {
		t.Fatal(err)
	}
	s.Write("a/action", "action.yml", text)
	s.Write("a/.github/workflows", "evctl.yml", local.Replace(templates.Workflow("main")), "nightly.yml", local.Replace(templates.Nightly("main")),
		"steps.yml", string(steps))
	if err := os.CopyFS(s.Path("a/.github"), os.DirFS(source+"/.github")); err != nil {
		t.Fatal(err)
	}
	if out, err := run(t, s.Path("a"), nil, actionlint); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestPullRequestsAndReleasesNeedTheGate(t *testing.T) {
	type workflow struct {
		On   map[string]any
		Jobs map[string]struct {
			Uses, Needs string
			Steps       []struct{ Run string }
		}
	}
	const file = "./.github/workflows/gate.yml"
	gate := parse[workflow](t, read(t, filepath.Join(source, file)))
	if _, ok := gate.On["pull_request"]; !ok {
		t.Errorf("%s does not run for a pull request", file)
	}
	if !slices.ContainsFunc(gate.Jobs["gate"].Steps, func(step struct{ Run string }) bool { return strings.HasPrefix(step.Run, ".ci/run") }) {
		t.Errorf("%s does not run .ci/run", file)
	}
	jobs := parse[workflow](t, read(t, source+"/.github/workflows/release.yml")).Jobs
	if jobs[jobs["release"].Needs].Uses != file {
		t.Errorf("a release does not need %s", file)
	}
}

func TestShellcheck(t *testing.T) {
	t.Parallel()
	scripts, err := filepath.Glob(action + "*.sh")
	if err != nil {
		t.Fatal(err)
	}
	scripts = append(scripts, action+"../hook/pre-commit", source+"/packaging/dist.sh", source+"/packaging/npm.sh", source+"/packaging/notes.sh",
		source+"/packaging/npm-library.sh", source+"/packaging/jar.sh", source+"/tests/validation/clients/peers.sh",
		source+"/.ci/run", source+"/.ci/install", source+"/.ci/lint", source+"/tests/smoke.sh", source+"/internal/installer/install.sh",
		source+"/tests/check.sh", source+"/tests/quick.sh", source+"/tests/test.sh", source+"/tests/released/verdicts.sh", source+"/tests/delivery/pictures/draw.sh")
	if out, err := run(t, ".", nil, need(t, "shellcheck"), scripts...); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// Each change is committed through the hook that evctl init writes, and through
// the real pre-commit.
func TestHooksStopWhatCheckStops(t *testing.T) {
	const subject = "schemas/events/paid/"
	installers := map[string]func(t *testing.T, s *server) string{
		"git": func(_ *testing.T, s *server) string {
			s.Write("work", ".git/hooks/pre-commit", templates.Hook())
			return "chmod +x .git/hooks/pre-commit"
		},
		"pre-commit": func(t *testing.T, s *server) string {
			need(t, "pre-commit")
			s.Repo("hooks")
			rev := s.Commit("hooks", ".pre-commit-hooks.yaml", read(t, source+"/.pre-commit-hooks.yaml"))
			s.Commit("work", ".pre-commit-config.yaml", "repos: [{repo: "+s.Path("hooks")+", rev: '"+rev+"', hooks: [{id: evctl-system}]}]")
			return "pre-commit validate-manifest ../hooks/.pre-commit-hooks.yaml; pre-commit install"
		},
	}
	for name, install := range installers {
		t.Run(name, func(t *testing.T) {
			s := &server{Sandbox: gittest.New(t), t: t}
			s.Repo("work")
			s.Commit("work", "evctl.yaml", "version: 1\nregistry: {name: events, dir: schemas}\nenvelope: {events: [samples/*.ndjson]}\n",
				subject+"1.avsc", record("long", ""), subject+"2.avsc", record("long", note))
			env := variables{"PATH": pathWithEvctl(), "PRE_COMMIT_HOME": s.Path("cache")}
			if out, code := s.script(env, install(t, s)); code != 0 {
				t.Fatal(out)
			}
			for _, c := range []struct{ change, rule string }{
				{"sed s/long/string/ " + subject + "2.avsc >" + subject + "3.avsc", breakage},
				{"rm " + subject + "1.avsc", "registry/"},
				{"rm -r schemas", "registry/"},
				{"mv " + subject + "2.avsc " + subject + "2.txt", "registry/"},
				{"mkdir samples; echo '{}' >samples/paid.ndjson", "envelope/"},
				{"echo shop >README", ""},
			} {
				out, code := s.script(env, "git reset -q --hard; "+c.change+"; git add -A; git commit -qm change")
				if (code == 0) != (c.rule == "") || c.rule != "" && !strings.Contains(out, "["+c.rule) {
					t.Errorf("%s: exit code %d, want the rule %q\n%s", c.change, code, c.rule, out)
				}
			}
		})
	}
}
