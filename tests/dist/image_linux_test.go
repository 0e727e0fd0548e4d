package dist

import (
	"bufio"
	"crypto/x509"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

// checkImage has skopeo and umoci read the image, and runs its command with nothing but its files.
func checkImage(t *testing.T, archive string) {
	for _, tool := range []string{"skopeo", "umoci"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("needs %s on PATH; .ci/run installs it", tool)
		}
	}
	dir := t.TempDir()
	run(t, 0, nil, "skopeo", "copy", "docker-archive:"+archive, "dir:"+dir+"/docker")
	run(t, 0, nil, "skopeo", "copy", "oci-archive:"+archive, "oci:"+dir+"/oci:test")
	var image struct {
		Architecture string
		Config       struct {
			User, WorkingDir     string
			Env, Entrypoint, Cmd []string
		}
	}
	err := json.Unmarshal([]byte(run(t, 0, nil, "skopeo", "inspect", "--config", "oci-archive:"+archive)), &image)
	if err != nil || image.Architecture != runtime.GOARCH || image.Config.User != "65532:65532" {
		t.Fatalf("%+v, %v", image, err)
	}

	root := filepath.Join(dir, "root")
	unpack := []string{"umoci", "raw", "unpack", "--image", dir + "/oci:test", root}
	process := &syscall.SysProcAttr{Chroot: root, Credential: &syscall.Credential{Uid: 65532, Gid: 65532}}
	if os.Getuid() != 0 { // only root may change the root directory and the user
		unpack, process = append(unpack[:3:3], append([]string{"--rootless"}, unpack[3:]...)...), nil
		image.Config.Entrypoint[0], image.Config.WorkingDir = root+image.Config.Entrypoint[0], root+image.Config.WorkingDir
	}
	run(t, 0, nil, unpack...)
	if roots := read(t, root+"/etc/ssl/certs/ca-certificates.crt"); strings.Count(roots, "BEGIN") < 50 || !x509.NewCertPool().AppendCertsFromPEM([]byte(roots)) {
		t.Error("the image lacks the CA roots")
	}
	command := func(args []string, env ...string) *exec.Cmd {
		return &exec.Cmd{
			Path: image.Config.Entrypoint[0], Args: append(image.Config.Entrypoint, args...),
			Dir: image.Config.WorkingDir, Env: append(image.Config.Env, env...), SysProcAttr: process,
		}
	}

	if out, _ := command(image.Config.Cmd).CombinedOutput(); !strings.Contains(string(out), "--users") {
		t.Errorf("want a refusal to start without authentication: %s", out)
	}
	const users = "EVCTL_REGISTRY_USERS=users.yaml"
	token, err := command([]string{"registry", "add-user", "app", "--register", "*"}, users).Output()
	if err != nil {
		t.Fatal(err)
	}
	server := command(image.Config.Cmd, users, "EVCTL_REGISTRY_LISTEN=127.0.0.1:0")
	stderr, _ := server.StderrPipe()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer server.Process.Kill()
	var url string
	for lines, ready := bufio.NewScanner(stderr), false; !ready; {
		if !lines.Scan() {
			t.Fatal("the server did not start")
		}
		t.Log(lines.Text())
		url, ready = strings.CutPrefix(lines.Text(), "serving at ")
	}
	request, _ := http.NewRequest("POST", url+"/subjects/a/versions", strings.NewReader(`{"schema": "\"int\""}`))
	request.Header.Set("Content-Type", "application/json")
	request.SetBasicAuth("app", strings.TrimSpace(string(token)))
	response, err := http.DefaultClient.Do(request)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatal(response, err)
	}
	response.Body.Close()
	if server.Process.Signal(syscall.SIGTERM) != nil || server.Wait() != nil {
		t.Errorf("after SIGTERM: %v", server.ProcessState)
	}
}
