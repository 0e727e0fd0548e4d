// Package demo plays the pull requests of examples/ the way make demo does, so
// that neither the examples nor the README's first command can rot.
package demo

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
)

func TestDemoPassesStopsAndAccepts(t *testing.T) {
	demo := exec.Command("sh", "../../../examples/demo.sh", evctltest.Path(t))
	// No module can be downloaded, and the variables of a CI job must not matter.
	demo.Env = append(os.Environ(), "GOPROXY=off", "GOMODCACHE="+t.TempDir(), "GITHUB_BASE_REF=elsewhere", "CI_DEFAULT_BRANCH=elsewhere")
	out, err := demo.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	passes, stopped, ok := strings.Cut(string(out), "\nexit 0\n")
	stopped, accepted, stops := strings.Cut(stopped, "\nexit 1\n")
	if !ok || !stops {
		t.Fatalf("want exit 0, then exit 1:\n%s", out)
	}
	if got := rules(passes); got != nil {
		t.Errorf("the first pull request has the findings %v", got)
	}
	// The second pull request publishes bytes from an unknown caller, so its payload is undecided.
	want := []string{"compat/type-widened", "envelope/occurred-at-utc", "lint/dual-write", "lint/missing-idempotency-key", "lint/undecided", "rfc/rty-001"}
	if got := rules(stopped); !slices.Equal(got, want) {
		t.Errorf("got the findings %v, want %v\n%s", got, want, out)
	}
	if _, checked, _ := strings.Cut(accepted, "$ evctl check"); !strings.Contains(checked, "order ids were always UUIDs") || !strings.Contains(checked, "new event type") {
		t.Errorf("want the reason of the accepted break, and the advice for the refused one:\n%s", accepted)
	}
	const screen = 60
	if n := strings.Count(string(out), "\n"); n > 2*screen {
		t.Errorf("the demo has %d lines, more than two screens of %d", n, screen)
	}
}

// rules returns the rule ids of the findings in a text report, sorted.
func rules(text string) (ids []string) {
	for _, match := range regexp.MustCompile(`(?m) \[([a-z]+/[a-z0-9-]+)\]$`).FindAllStringSubmatch(text, -1) {
		ids = append(ids, match[1])
	}
	slices.Sort(ids)
	return ids
}
