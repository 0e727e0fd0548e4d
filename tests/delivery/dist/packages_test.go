package dist

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/devtools/gittest"
	"github.com/evctl/evctl/tests/validation/clients/drivers"
)

func wheelIn(t *testing.T, dist string) string {
	wheels, _ := filepath.Glob(filepath.Join(dist, "evctl-1.2.3-py3-none-*.whl"))
	if len(wheels) != 1 {
		t.Fatalf("want one wheel, got %q", wheels)
	}
	return filepath.Base(wheels[0])
}

// checkWheel lets pre-commit install the wheel, as docs/reference/hooks.md describes.
func checkWheel(t *testing.T, wheel string) {
	need(t, "pre-commit")
	s := newShop(t)
	s.Commit("shop", ".pre-commit-config.yaml", `repos:
  - repo: local
    hooks:
      - id: evctl
        name: evctl check
        entry: evctl check --staged
        language: python
        additional_dependencies: ['`+wheel+`']
        pass_filenames: false
        always_run: true
`)
	// pre-commit builds a placeholder package. This setting lets pip use the setuptools of the new environment.
	s.env = append(s.env, "PRE_COMMIT_HOME="+s.Path("cache"), "PIP_NO_INDEX=1", "PIP_NO_BUILD_ISOLATION=0", "VIRTUALENV_SETUPTOOLS=bundle", "VIRTUALENV_NO_PERIODIC_UPDATE=1")
	s.sh(t, 0, "pre-commit install")
	s.hookStopsABreak(t)
}

func checkNPM(t *testing.T, archive string) {
	need(t, "npm")
	s := newShop(t)
	s.Commit("shop", "package.json", "{}\n", ".gitignore", "node_modules\n")
	s.sh(t, 0, "npm install --offline --no-audit --no-fund --no-update-notifier --save-optional --cache ../cache "+archive)
	s.sh(t, 0, "node_modules/.bin/evctl init && git add -A && git commit -qm adopt")
	s.hookStopsABreak(t)
}

// checkJarHook puts the jar where the Maven recipe of docs/reference/hooks.md does.
func checkJarHook(t *testing.T, jar string) {
	need(t, "java", "javac")
	if _, ok := drivers.Jars(); !ok {
		t.Skip("the release has no jar; .ci/run installs the jar's dependencies")
	}
	s := newShop(t)
	s.Commit("shop", ".gitignore", ".mvn/evctl.jar\n")
	s.sh(t, 0, "mkdir .mvn && cp "+jar+" .mvn/evctl.jar")
	s.sh(t, 2, "java -jar .mvn/evctl.jar --no-such-flag")
	s.sh(t, 3, "java -Devctl.binary=missing -jar .mvn/evctl.jar check")
	s.sh(t, 0, "java -jar .mvn/evctl.jar init && git add -A && git commit -qm adopt")
	s.hookStopsABreak(t)
}

// A shop is a repository of a team that has neither Go nor evctl on its PATH.
type shop struct {
	gittest.Sandbox
	env []string
}

const paid = `{"type":"record","name":"Paid","fields":[{"name":"amount","type":"long"}]}`

func newShop(t *testing.T) *shop {
	s := &shop{Sandbox: gittest.New(t)}
	s.Repo("shop")
	s.Commit("shop", "paid.avsc", paid)
	s.env = []string{"PATH=" + drivers.PathWithout(t, "go", "evctl")}
	return s
}

func (s *shop) sh(t *testing.T, code int, script string) string {
	t.Helper()
	return run(t, code, s.env, "sh", "-c", `cd "$0" && `+script, s.Path("shop"))
}

func (s *shop) hookStopsABreak(t *testing.T) {
	s.sh(t, 0, "git switch -qc change && echo shop >README && git add -A && git commit -qm harmless")
	s.Write("shop", "paid.avsc", strings.Replace(paid, "long", "string", 1))
	if out := s.sh(t, 1, "git commit -qam break"); !strings.Contains(out, "[compat/field-type-changed]") {
		t.Errorf("the hook does not name the break:\n%s", out)
	}
}
