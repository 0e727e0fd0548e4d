//go:build corpus

package lint_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
)

// TestCorpusPythonCost compares CPU times, each the median of three runs, on the package app of a labelled service.
// The PATH must have python3 and mypy. The test fails only if a command fails: the times depend on the machine.
func TestCorpusPythonCost(t *testing.T) {
	checkout := pythonCheckout(t, cmp.Or(os.Getenv("EVCTL_LINT_CORPUS"), "/tmp/lintcorpus"), "alphagov+notifications-api")
	dir := t.TempDir()
	env := []string{"EVCTL=" + evctltest.Path(t), "APP=" + filepath.Join(checkout, "app"), "EVCTL_CACHE=" + t.TempDir(), "MYPY_CACHE_DIR=" + t.TempDir()}
	shell := func(script string) float64 {
		c, stdout, stderr, err := run(dir, env, "sh", "-ec", script)
		if err != nil || c.Exit != 0 {
			t.Fatalf("%s: %v\n%s%s", script, err, stdout, stderr)
		}
		return c.CPU.Seconds()
	}
	median := func(prepare, script string) float64 {
		var seconds []float64
		for range 3 {
			shell(prepare)
			seconds = append(seconds, shell(script))
		}
		slices.Sort(seconds)
		return seconds[1]
	}
	compare := func(name string, seconds float64, peer string, peerSeconds float64) {
		t.Logf("%s %.2f s, %s %.2f s: %.2f times", name, seconds, peer, peerSeconds, seconds/peerSeconds)
	}
	const (
		clearCache = `rm -rf "$EVCTL_CACHE"`
		lintAll    = `"$EVCTL" lint --fail-on never`
		edit       = `echo "edit_$$ = 1" >>app/service/rest.py; git add app`
		mypy       = `mypy --ignore-missing-imports app || [ $? = 1 ]` // 1 stands for type errors
	)
	shell(`cp -R "$APP" app; echo __pycache__ >.gitignore; git init -q -b main; git add -A; "$EVCTL" init; grep -q python evctl.yaml
		git add -A; git -c user.name=test -c user.email=test@example.com commit -q --no-verify -m base`)
	cold := median(clearCache, lintAll)
	compare("cold lint", cold, "compileall", median(":", "python3 -m compileall -q -f app"))
	shell(mypy)
	compare("hook", median(edit, `"$EVCTL" check --staged`), "warm mypy", median(edit, mypy))

	for i := range 9 { // a comment makes each copy miss the cache
		shell(fmt.Sprintf(`mkdir copy%d; cd copy%[1]d; cp -R "$APP" app; for f in $(find app -name '*.py'); do echo "# %[1]d" >>"$f"; done`, i))
	}
	compare("ten copies", median(clearCache, lintAll), "one copy", cold)
}
