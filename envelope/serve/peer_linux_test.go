package serve_test

import (
	"bufio"
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/evctl/evctl/envelope/serve"
)

const askEnv = "EVCTL_TEST_ASK"

// TestMain lets the test run itself as another user, who sends its standard input.
func TestMain(m *testing.M) {
	if path := os.Getenv(askEnv); path != "" {
		said, err := ask(path)
		if err != nil {
			said = err.Error()
		}
		os.Stdout.WriteString(said)
		return
	}
	os.Exit(m.Run())
}

func ask(path string) (string, error) {
	conn, err := net.Dial("unix", path)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if _, err := io.Copy(conn, os.Stdin); err != nil && !errors.Is(err, syscall.EPIPE) {
		return "", err
	}
	return bufio.NewReader(conn).ReadString('\n')
}

// repeatAsRoot runs the test again through sudo, if EVCTL_TEST_SUDO allows that.
func repeatAsRoot(t *testing.T) {
	if os.Getenv("EVCTL_TEST_SUDO") != "1" {
		t.Skip("becoming another user takes root; EVCTL_TEST_SUDO=1 lets the test call sudo")
	}
	out, err := exec.Command("sudo", "-n", os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()) {
		t.Errorf("as root: %v\n%s", err, out)
	}
}

func TestUsersAreToldApart(t *testing.T) {
	if os.Getuid() != 0 {
		repeatAsRoot(t)
		return
	}
	dir, err := os.MkdirTemp("", "evctl-serve-")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	os.Chmod(dir, 0o755)
	self, err := os.ReadFile(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(dir, "ask")
	if err := os.WriteFile(program, self, 0o755); err != nil {
		t.Fatal(err)
	}
	ask := func(socket string, user uint32, sent string) string {
		cmd := exec.Command(program)
		cmd.Stdin = strings.NewReader(sent)
		cmd.Dir, cmd.Env = dir, []string{askEnv + "=" + socket}
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: user, Gid: user}}
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	open := filepath.Join(dir, "open")
	started(t, "unix:"+open, serve.Options{Users: []int{65534}})
	closed := filepath.Join(dir, "closed")
	started(t, "unix:"+closed, serve.Options{})
	for _, test := range []struct {
		socket string
		user   uint32
		want   string
	}{
		{open, 0, `{"health":"ok"`},
		{open, 65534, `{"health":"ok"`},
		{open, 65533, `{"valid":false,"error":"user 65533 is not allowed to connect"}`},
		{closed, 0, `{"health":"ok"`},
		{closed, 65534, "dial unix"},
	} {
		if got := ask(test.socket, test.user, "health\n"); !strings.HasPrefix(got, test.want) {
			t.Errorf("%s, user %d: got %s", filepath.Base(test.socket), test.user, got)
		}
	}
	health := request("GET /healthz", "")
	if got := ask(open, 65534, health); got != "HTTP/1.1 200 OK\r\n" {
		t.Errorf("an allowed user: got %s", got)
	}
	// A client that is slow to send gets the refusal as a line.
	if got := ask(open, 65533, health); got != "HTTP/1.1 403 Forbidden\r\n" && !strings.Contains(got, "not allowed") {
		t.Errorf("another user: got %s", got)
	}
}
