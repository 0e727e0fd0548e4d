package load

import (
	"context"
	"encoding/json"
	"os/exec"
	"strings"
)

// listSettings are the variables of go env that decide which files go list chooses.
const listSettings = `GOVERSION GOROOT GOPATH GOMODCACHE GOMOD GOWORK GO111MODULE GOFLAGS GOEXPERIMENT GODEBUG GOFIPS140
	CGO_ENABLED GOOS GOARCH GO386 GOAMD64 GOARM GOARM64 GOMIPS GOMIPS64 GOPPC64 GORISCV64 GOWASM`

// goSettings returns the values of [listSettings]. Only the go command knows them, because go.mod
// may select another toolchain, and go env -w sets defaults. The result is nil if the command fails.
func (c Config) goSettings(ctx context.Context, tool string) (settings map[string]string) {
	if c.isOffDisk() {
		c.Dir = c.root()
	}
	cmd := exec.CommandContext(ctx, tool, append([]string{"env", "-json"}, strings.Fields(listSettings)...)...)
	cmd.Dir, cmd.Env = c.Dir, c.env()
	out, err := cmd.Output()
	if err != nil || json.Unmarshal(out, &settings) != nil {
		return nil
	}
	return settings
}
