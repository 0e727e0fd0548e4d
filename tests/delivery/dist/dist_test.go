// Package dist builds the release for the host's platform and uses it as an
// installed program, outside the checkout.
package dist

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/devtools/gittest"
	"github.com/evctl/evctl/tests/validation/clients/drivers"
)

const (
	tag  = "v1.2.3"
	name = "evctl_1.2.3_" + runtime.GOOS + "_" + runtime.GOARCH
)

// run returns the output of a command that must end with the exit code.
func run(t *testing.T, code int, env []string, args ...string) string {
	t.Helper()
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		t.Fatalf("%v: %v, want exit code %d\n%s", args, err, code, out)
	}
	return string(out)
}

func need(t *testing.T, tools ...string) {
	for _, tool := range tools {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("needs %s on PATH; .ci/run installs it", tool)
		}
	}
}

func TestRelease(t *testing.T) {
	need(t, "nfpm", "dpkg-deb", "curl")
	releases := t.TempDir()
	dist := filepath.Join(releases, tag)
	env := []string{"VERSION=" + tag, "PLATFORMS=" + runtime.GOOS + "/" + runtime.GOARCH, "CI_IMAGE=no"}
	if jars, ok := drivers.Jars(); ok {
		env = append(env, "EVCTL_JARS="+jars)
	} else {
		env = append(env, "JAR=no") // the test of the jar skips
	}
	run(t, 0, env, "sh", "../../../packaging/dist.sh", dist)
	path := func(file string) string { return filepath.Join(dist, file) }

	t.Run("checksums", func(t *testing.T) {
		list := read(t, path("checksums.txt"))
		files := []string{name + ".tar.gz", name + ".deb", name + ".image.tar", name + ".npm.tgz", "evctl_1.2.3_validator.npm.tgz", wheelIn(t, dist)}
		if _, err := os.Stat(path("evctl-1.2.3.jar")); err == nil {
			files = append(files, "evctl-1.2.3.jar", "evctl-1.2.3.pom")
		}
		for _, file := range files {
			if line := fmt.Sprintf("%x  %s\n", sha256.Sum256([]byte(read(t, path(file)))), file); !strings.Contains(list, line) {
				t.Errorf("checksums.txt lacks %s", line)
			}
		}
	})
	t.Run("archive", func(t *testing.T) {
		dir := t.TempDir()
		run(t, 0, nil, "tar", "-C", dir, "-xzf", path(name+".tar.gz"))
		installed(t, filepath.Join(dir, name), "evctl", "LICENSE", "man/evctl-check.1.gz",
			"completions/evctl.bash", "completions/evctl.zsh", "completions/evctl.fish")
	})
	t.Run("deb", func(t *testing.T) {
		if got := run(t, 0, nil, "dpkg-deb", "--field", path(name+".deb"), "Version", "Depends"); got != "Version: 1.2.3\nDepends: git\n" {
			t.Errorf("got %q", got)
		}
		dir := t.TempDir()
		run(t, 0, nil, "dpkg-deb", "--extract", path(name+".deb"), dir)
		installed(t, filepath.Join(dir, "usr"), "bin/evctl", "share/doc/evctl/copyright", "share/man/man1/evctl-check.1.gz",
			"share/bash-completion/completions/evctl", "share/zsh/vendor-completions/_evctl", "share/fish/vendor_completions.d/evctl.fish")
	})
	t.Run("notices", func(t *testing.T) { checkPackagedNotices(t, dist) })
	t.Run("wheel", func(t *testing.T) { checkWheel(t, path(wheelIn(t, dist))) })
	t.Run("npm", func(t *testing.T) { checkNPM(t, path(name+".npm.tgz")) })
	t.Run("libraries", func(t *testing.T) { checkLibraries(t, dist) })
	t.Run("image", func(t *testing.T) { checkImage(t, path(name+".image.tar")) })
	t.Run("the image is reproducible", func(t *testing.T) {
		again := t.TempDir()
		run(t, 0, append(env, "TZ=Asia/Tokyo", "JAR=no"), "sh", "../../../packaging/dist.sh", again)
		if read(t, filepath.Join(again, name+".image.tar")) != read(t, path(name+".image.tar")) {
			t.Error("a second build gives other bytes")
		}
	})

	server := httptest.NewServer(http.FileServer(http.Dir(releases)))
	defer server.Close()
	t.Run("installer of the CI jobs", func(t *testing.T) {
		dir := t.TempDir()
		run(t, 0, []string{"EVCTL_PIN=" + tag, "EVCTL_DOWNLOAD_URL=" + server.URL + "/{pin}", "no_proxy=*"},
			"sh", "-c", `. ../../../internal/installer/install.sh; install_evctl "$1/cache" "$1" none`, "sh", dir)
		installed(t, dir, "evctl")
	})
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// installed checks that dir holds the files, and that the binary knows its
// version, passes a compatible change and stops a breaking one.
func installed(t *testing.T, dir, binary string, files ...string) {
	t.Helper()
	for _, file := range files {
		if read(t, filepath.Join(dir, file)) == "" {
			t.Errorf("%s is empty", file)
		}
	}
	evctl := filepath.Join(dir, binary)
	if got := run(t, 0, nil, evctl, "--version"); got != "evctl "+tag+"\n" {
		t.Errorf("--version prints %q", got)
	}
	s := gittest.New(t)
	s.Repo("shop")
	t.Chdir(s.Path("shop"))
	const schema = `{"type":"record","name":"Paid","fields":[{"name":"amount","type":"long"}%s]}`
	s.Commit("shop", "paid.avsc", fmt.Sprintf(schema, ""))
	s.Write("shop", "paid.avsc", fmt.Sprintf(schema, `,{"name":"note","type":"string","default":""}`))
	run(t, 0, nil, evctl, "check")
	s.Write("shop", "paid.avsc", fmt.Sprintf(schema, `,{"name":"note","type":"string"}`))
	if out := run(t, 1, nil, evctl, "check"); !strings.Contains(out, "[compat/") {
		t.Errorf("no compatibility finding:\n%s", out)
	}
}
