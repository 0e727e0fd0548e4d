package gocode

import (
	"context"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/evctl/evctl/internal/files/confined"
)

var goDirective = regexp.MustCompile(`(?m)^\s*go\s+(\d[\w.]*)`)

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
