package cli

import (
	"bufio"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// server NAME FLAGS… runs evctl registry serve on a free port, and sets $NAME to its URL.
// When the script ends, the server must exit 0 on an interrupt.
func server(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 1 {
		ts.Fatalf("usage: server NAME FLAGS…")
	}
	cmd := exec.Command(filepath.Join(bin, "evctl"), append([]string{"registry", "serve", "--listen", "127.0.0.1:0"}, args[1:]...)...)
	cmd.Dir, cmd.Env = ts.MkAbs("."), []string{"EVCTL_REGISTRY_USERS=" + ts.Getenv("EVCTL_REGISTRY_USERS")}
	stderr, err := cmd.StderrPipe()
	ts.Check(err)
	ts.Check(cmd.Start())
	ts.Defer(func() {
		if cmd.Process.Signal(os.Interrupt) != nil { // Windows has no interrupt
			_ = cmd.Process.Kill()
		}
		if rest, _ := io.ReadAll(stderr); cmd.Wait() != nil && cmd.ProcessState.ExitCode() != 1 {
			ts.Fatalf("the server ended with %s\n%s", cmd.ProcessState, rest)
		}
	})
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		if url, ok := strings.CutPrefix(lines.Text(), "serving at "); ok {
			ts.Setenv(args[0], url)
			return
		}
		ts.Logf("%s", lines.Text())
	}
	ts.Fatalf("the server did not start")
}

// call STATUS METHOD URL [BODY] sends a request with the token in $TOKEN, and prints the response.
func call(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: call STATUS METHOD URL [BODY]")
	}
	request, err := http.NewRequest(args[1], args[2], strings.NewReader(strings.Join(args[3:], "")))
	ts.Check(err)
	request.Close = true
	if token := ts.Getenv("TOKEN"); token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := http.DefaultClient.Do(request)
	ts.Check(err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	ts.Check(err)
	if !strings.HasPrefix(response.Status, args[0]) {
		ts.Fatalf("%s, want %s: %s", response.Status, args[0], body)
	}
	ts.Stdout().Write(body)
}
