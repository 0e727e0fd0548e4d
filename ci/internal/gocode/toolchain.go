package gocode

import (
	"context"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/files/confined"
)

var goDirective = regexp.MustCompile(`(?m)^\s*go\s+(\d[\w.]*)`)

// mayDeferGo reports whether the go command is missing outside CI. A CI job may run
// the hook's command too, and no later check would lint the code.
func mayDeferGo() bool {
	isSet := func(name string) bool { return !slices.Contains([]string{"", "0", "false"}, os.Getenv(name)) }
	_, err := exec.LookPath("go")
	return err != nil && !slices.ContainsFunc([]string{"CI", "GITHUB_ACTIONS", "GITLAB_CI", "TF_BUILD"}, isSet)
}

// missingToolchain returns the Go release that the module in dir requires, if the go command is older, or else "".
func missingToolchain(ctx context.Context, root, dir string) string {
	goMod, _ := confined.ReadFile(root, filepath.Join(dir, "go.mod")) // an unreadable file requires nothing
	directive := goDirective.FindSubmatch(goMod)
	if directive == nil {
		return ""
	}
	cmd := exec.CommandContext(ctx, "go", "env", "GOVERSION")
	cmd.Env = append(os.Environ(), "GOTOOLCHAIN=local", "GO111MODULE=off")
	out, _ := cmd.Output() // a failure gives no valid version
	installed, _, _ := strings.Cut(strings.TrimSpace(string(out)), " ")
	if needed := "go" + string(directive[1]); version.IsValid(installed) && version.Compare(needed, installed) > 0 {
		return needed
	}
	return ""
}
