package load

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
)

// standalone turns the workspace off for a module that go.work does not use. The go
// command would list none of its packages.
func (c Config) standalone(ctx context.Context, tool string) Config {
	work := cmp.Or(os.Getenv("GOWORK"), c.nearest("go.work"))
	inWorkspace := work != "" && work != "off"
	isModuleRoot := filepath.Dir(c.nearest("go.mod")) == c.Dir
	if !inWorkspace || !isModuleRoot {
		return c
	}
	query := c
	query.Patterns, query.Tests = nil, false
	used, err := ask(ctx, query, tool, "-m", "-json=Dir") // without patterns, go list -m names the modules of the workspace
	if err != nil {
		return c // the workspace stays on
	}
	isUsed := slices.ContainsFunc(used, func(m *listed) bool { return m.Dir == c.Dir })
	if !isUsed {
		c.Env = append(slices.Clone(c.Env), "GOWORK=off")
	}
	return c
}

// nearest returns the file of that name in Dir or its nearest parent, or "".
func (c Config) nearest(name string) string {
	for dir := c.Dir; ; dir = filepath.Dir(dir) {
		if _, err := c.read(filepath.Join(dir, name)); err == nil {
			return filepath.Join(dir, name)
		}
		if dir == filepath.Dir(dir) {
			return ""
		}
	}
}
