package journey

import (
	"flag"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/gittest"
	"github.com/evctl/evctl/tests/support/cijob"
	"github.com/evctl/evctl/tests/support/evctltest"
)

var compiler = flag.String("compiler", "", "the go `command` with which TestInstall builds this repository's HEAD; without one, a build copies the binary under test")

// prepareInstall makes an image without evctl and Go, a release, a copy of evctl, and a team's request with a break.
const prepareInstall = `mkdir image compiler dist "$NAME"
for tool in awk cat chmod cp curl cut dirname git gzip mkdir mktemp mv rm sed sh sha256sum tar tr uname; do
	ln -s "$(command -v $tool)" image/
done
cp "$BINARY" "$NAME/evctl"
tar -c "$NAME" | gzip -1 >"dist/$NAME.tar.gz"
(cd dist && sha256sum evctl_* >checksums.txt)
cd shop
"$BINARY" init --pin v1.2.3
git add -A
git commit -qnm adopt
git switch -qc break
sed -i s/long/string/ paid.avsc
git commit -qnam break
cd ..
if [ -n "$COMPILER" ]; then
	git clone -q --bare "$SOURCE" copy
	ln -s "$(command -v "$COMPILER")" compiler/go
else
	git clone -q --bare shop copy
	printf '#!/bin/sh\nwhile [ "$1" != -o ]; do shift; done; cp "$BINARY" "$2/evctl"' >compiler/go
	chmod +x compiler/go
fi
git -C copy tag -f v1.2.3
git clone -q shop download
git clone -q shop build
`

// TestInstall runs a failing job twice with a download folder, and twice without one. It logs each run's cost.
func TestInstall(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil || runtime.GOOS != "linux" {
		t.Skip("needs Linux and curl")
	}
	base := append(environment(t), "BINARY="+evctltest.Path(t), "COMPILER="+*compiler, "NAME=evctl_1.2.3_linux_"+runtime.GOARCH, "TMPDIR="+t.TempDir())
	s := gittest.New(t)
	shell := func(dir, script string, wantCode int, settings variables) string {
		cmd := exec.Command("sh", "-ec", script)
		cmd.Dir, cmd.Env = s.Path(dir), base
		for name, value := range settings {
			cmd.Env = append(cmd.Env, name+"="+value)
		}
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != wantCode {
			t.Fatalf("%v, want exit code %d\n%s", err, wantCode, out)
		}
		return string(out)
	}
	s.Repo("shop")
	s.Commit("shop", ".gitlab-ci.yml", "tests: {script: [make]}\n", "paid.avsc", `{"type":"record","name":"Paid","fields":[{"name":"amount","type":"long"}]}`)
	shell(".", prepareInstall, 0, nil)
	jobs, err := os.ReadFile(s.Path("shop/.gitlab/evctl.gitlab-ci.yml"))
	if err != nil {
		t.Fatal(err)
	}
	folder := httptest.NewServer(http.FileServer(http.Dir(s.Path("dist"))))
	defer folder.Close()

	for _, run := range []struct {
		project, want string
		settings      variables
	}{
		{project: "download", want: "downloaded", settings: variables{"EVCTL_DOWNLOAD_URL": folder.URL}},
		{project: "download", want: "from the cache", settings: variables{"EVCTL_DOWNLOAD_URL": folder.URL}},
		{project: "build", want: "building", settings: variables{"PATH": s.Path("image") + ":" + s.Path("compiler")}},
		{project: "build", want: "from the cache"},
	} {
		given := variables{"GITLAB_CI": "true", "CI_PIPELINE_SOURCE": "push", "CI_COMMIT_BRANCH": "break", "CI_DEFAULT_BRANCH": "main",
			"CI_PROJECT_DIR": s.Path(run.project), "PATH": s.Path("image"), "EVCTL_GIT_URL": s.Path("copy"), "EVCTL_CACHE": ""}
		maps.Copy(given, run.settings)
		job := cijob.GitLab(t, string(jobs), given)[0]
		start := time.Now()
		log := shell(run.project, job.Script, 1, job.Variables)
		shell(run.project, job.After, 0, job.Variables)
		t.Logf("%s, %s: %.1f s, %s", run.project, run.want, time.Since(start).Seconds(), shell(run.project, "du -sh .evctl-cache", 0, nil))
		if !strings.Contains(log, run.want) || !strings.Contains(log, "compat/field-type-changed") {
			t.Errorf("want %q and the break in\n%s", run.want, log)
		}
	}
}
