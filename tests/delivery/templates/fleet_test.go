package templates

import (
	"fmt"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/evctl/evctl/internal/devtools/gittest"
)

// runnerHelper is a runner's own credential helper, whose token opens no repository.
const runnerHelper = "[credential]\nhelper = \"!f() { echo username=runner; echo password=runner; }; f\"\n"

func TestFleetJobPassesTheLinters(t *testing.T) {
	s := gittest.New(t)
	s.Repo("a")
	for _, command := range [][]string{{evctl, "fleet", "init", "../orders"}, {need(t, "actionlint")}, {need(t, "shellcheck"), "fleet.sh"}} {
		if out, err := run(t, s.Path("a"), nil, command[0], command[1:]...); err != nil {
			t.Errorf("%s: %v\n%s", command[0], err, out)
		}
	}
}

func TestFleetJobClonesAndPushesWithItsTokens(t *testing.T) {
	s := newServer(t)
	s.Repo("platform")
	s.Commit("platform", "README", "fleet")
	backend := &cgi.Handler{Path: s.Git("platform", "--exec-path") + "/git-http-backend", Env: []string{"GIT_PROJECT_ROOT=" + s.Dir, "GIT_HTTP_EXPORT_ALL=1", "REMOTE_USER=job"}}
	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, token, _ := r.BasicAuth(); !strings.HasPrefix(r.URL.Path, "/"+token+"/") { // each token is named after its repository
			w.Header().Set("WWW-Authenticate", "Basic")
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		backend.ServeHTTP(w, r)
	}))
	defer host.Close()
	s.Git("platform", "clone", "-q", ".", s.Path("work"))
	s.Write("runner", "gitconfig", runnerHelper)
	env := variables{"GIT_CONFIG_GLOBAL": s.Path("runner/gitconfig"), "PATH": pathWithEvctl(), "GIT_ALLOW_PROTOCOL": "file:http", "no_proxy": "*", "CI_SERVER_URL": host.URL, "CI_PROJECT_URL": host.URL + "/platform/",
		"EVCTL_FLEET_TOKEN": "origin", "EVCTL_REPORTS_TOKEN": "platform"}
	s.script(env, `evctl fleet init --ci gitlab "$CI_SERVER_URL/origin"`)
	jobs := parse[map[string]struct{ Script []string }](t, read(t, s.Path("work/.gitlab-ci.yml")))
	if log, code := s.script(env, strings.Join(jobs["evctl-fleet"].Script, "\n")); code != 0 {
		t.Fatalf("exit code %d\n%s", code, log)
	}
	if report := s.Git("platform", "show", "evctl-reports:fleet.json"); !strings.Contains(report, `"format": "avro"`) {
		t.Errorf("the report lacks the schema:\n%s", report)
	}
}

func TestTheListsTokenGoesOnlyWhereTheBaseBranchSays(t *testing.T) {
	var sent atomic.Bool
	list := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") == "" {
			http.NotFound(w, r)
			return
		}
		sent.Store(true)
		fmt.Fprint(w, `{"consumers": []}`)
	}))
	defer list.Close()
	moved := httptest.NewServer(http.RedirectHandler(list.URL, http.StatusFound))
	defer moved.Close()

	s := newServer(t)
	name := func(address string) {
		s.Commit("origin", "evctl.yaml", fmt.Sprintf(`{version: 1, schemas: [{path: "{subject}.avsc"}], consumers: [%q]}`, address))
	}
	expect := func(passes, sends bool) {
		t.Helper()
		for _, args := range [][]string{{"check", "--all"}, {"consumers"}} {
			out, err := run(t, s.Path("origin"), []string{"EVCTL_CONSUMERS_TOKEN=dummy"}, evctl, args...)
			if got := sent.Swap(false); got != sends || (err == nil) != passes || !sends && !strings.Contains(out, "EVCTL_CONSUMERS_TOKEN") {
				t.Errorf("%s: token sent: %t, %v\n%s", args[0], got, err, out)
			}
		}
	}
	s.Git("origin", "switch", "-qc", "adopt")
	name(list.URL)
	expect(true, false)
	s.Git("origin", "branch", "-f", "main")
	expect(true, true)
	name(moved.URL)
	s.Git("origin", "branch", "-f", "main")
	expect(false, false)
}
