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
	need(t, "skopeo", "umoci")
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
	checkImageNotices(t, root)
	command := func(args []string, env ...string) *exec.Cmd {
		return &exec.Cmd{
			Path: image.Config.Entrypoint[0], Args: append(image.Config.Entrypoint, args...),
			Dir: image.Config.WorkingDir, Env: append(image.Config.Env, env...), SysProcAttr: process,
		}
	}

	t.Run("registry server", func(t *testing.T) { checkRegistryServer(t, command, image.Config.Cmd) })
	t.Run("validation server", func(t *testing.T) { checkValidationServer(t, command, root) })
}

func checkImageNotices(t *testing.T, root string) {
	notices := read(t, root+"/usr/share/doc/evctl/"+noticesFile)
	checkNotices(t, notices, root+"/usr/bin/evctl")
	if !strings.Contains(notices, read(t, "../../../third_party/caroots/NOTICE.md")) {
		t.Error("the image lacks the notice of the CA roots")
	}
}

// An imageCommand prepares a run of the image's entry point.
type imageCommand func(args []string, env ...string) *exec.Cmd

func checkRegistryServer(t *testing.T, command imageCommand, args []string) {
	if out, _ := command(args).CombinedOutput(); !strings.Contains(string(out), "--users") {
		t.Errorf("want a refusal to start without authentication: %s", out)
	}
	const users = "EVCTL_REGISTRY_USERS=users.yaml"
	token, err := command([]string{"registry", "add-user", "app", "--register", "*"}, users).Output()
	if err != nil {
		t.Fatal(err)
	}
	url := start(t, command(args, users, "EVCTL_REGISTRY_LISTEN=127.0.0.1:0"))
	request, _ := http.NewRequest("POST", url+"/subjects/a/versions", strings.NewReader(`{"schema": "\"int\""}`))
	request.Header.Set("Content-Type", "application/json")
	request.SetBasicAuth("app", strings.TrimSpace(string(token)))
	response, err := http.DefaultClient.Do(request)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatal(response, err)
	}
	response.Body.Close()
}

// checkValidationServer runs the sidecar of docs/reference/serve.md, and its probe.
func checkValidationServer(t *testing.T, command imageCommand, root string) {
	run(t, 0, nil, root+"/usr/bin/evctl", "-C", "../../..", "bundle", "-o", root+"/var/lib/evctl/contracts.zip")
	address := start(t, command([]string{"serve", "--listen", "127.0.0.1:0", "--bundle", "contracts.zip", "--refresh", "1m"}))
	event, _, _ := strings.Cut(read(t, "../../../examples/events/orders.ndjson"), "\n")
	broken := strings.Replace(event, `"USD"`, "7", 1)
	for body, want := range map[string]int{event: http.StatusOK, broken: http.StatusUnprocessableEntity} {
		response, err := http.Post("http://"+address+"/v1/validate?topic=orders", "application/json", strings.NewReader(body))
		if err != nil || response.StatusCode != want {
			t.Fatal(response, err)
		}
		response.Body.Close()
	}
	out, err := command([]string{"serve", "--health", address}).CombinedOutput()
	if err != nil || !strings.Contains(string(out), `"events":2,"invalid":1`) {
		t.Errorf("the probe: %s, %v", out, err)
	}
}

// start runs a server until the test ends, and returns its address.
func start(t *testing.T, server *exec.Cmd) string {
	stderr, _ := server.StderrPipe()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if server.Process.Signal(syscall.SIGTERM) != nil || server.Wait() != nil {
			t.Errorf("after SIGTERM: %v", server.ProcessState)
		}
	})
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		t.Log(lines.Text())
		if address, ready := strings.CutPrefix(lines.Text(), "serving at "); ready {
			return address
		}
	}
	t.Fatal("the server did not start")
	return ""
}
