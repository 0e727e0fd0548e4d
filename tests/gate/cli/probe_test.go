package cli

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// shop starts a service that ignores idempotency keys, and sets $SHOP to its URL. Its responses
// hold the caller's credential and a terminal escape. Below /login it answers HTML.
func shop(ts *testscript.TestScript, _ bool, _ []string) {
	var orders atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/login") {
			fmt.Fprint(w, "<html>Sign in</html>")
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, "{\"id\": %d, \"caller\": %q, \"note\": \"\u009b31m\"}", orders.Add(1), r.Header.Get("Authorization"))
	}))
	ts.Defer(server.Close)
	ts.Setenv("SHOP", server.URL)
}

// An interrupt ends a probe that waits for an answer. It prints the results so far.
func TestInterruptedProbe(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no interrupt that one process sends another")
	}
	arrived := make(chan struct{}, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		arrived <- struct{}{}
		<-r.Context().Done()
	}))
	defer server.Close()
	var out bytes.Buffer
	cmd := exec.CommandContext(t.Context(), filepath.Join(bin, "evctl"), "probe", server.URL, "--method", "POST")
	cmd.Stdout = &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		select {
		case <-arrived:
			cmd.Process.Signal(os.Interrupt)
		case <-t.Context().Done():
		}
	}()
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 130 || !strings.Contains(out.String(), "the run was stopped") {
		t.Errorf("%v, want exit status 130 and the results:\n%s", err, &out)
	}
}
