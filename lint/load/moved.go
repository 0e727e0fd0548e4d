package load

import (
	"context"
	"go/build"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// overlaysModule reports whether the overlay holds the go.mod of Dir.
func (c Config) overlaysModule() bool { return c.Overlay[filepath.Join(c.Dir, "go.mod")] != nil }

// isOffDisk reports whether only the overlay has the module's folder, as for the former state of a moved module.
func (c Config) isOffDisk() bool {
	_, err := os.Stat(c.Dir)
	return err != nil && c.overlaysModule()
}

// listOffDisk lists a module in whose folder no command can start.
// The go command starts in the root instead, and finds the module through a workspace.
func listOffDisk(ctx context.Context, c Config, tool string, flags ...string) ([]*listed, error) {
	work := c.nearest("go.work")
	if work == "" {
		work = filepath.Join(c.Dir, "go.work")
		c.Overlay = maps.Clone(c.Overlay)
		c.Overlay[work] = workspaceOf(c.Overlay[filepath.Join(c.Dir, "go.mod")])
	}
	c.Env = append(slices.Clone(c.Env), "GOWORK="+work)
	c.Patterns = slices.Clone(c.Patterns)
	for i, pattern := range c.Patterns {
		if build.IsLocalImport(pattern) {
			c.Patterns[i] = filepath.Join(c.Dir, pattern)
		}
	}
	c.Dir = c.root()
	return ask(ctx, c, tool, flags...)
}

// workspaceOf returns a go.work for the folder of a go.mod. Its version of Go must not be older than the module's.
func workspaceOf(goMod []byte) []byte {
	work := "use .\n"
	for line := range strings.Lines(string(goMod)) {
		if strings.HasPrefix(line, "go ") {
			work += line
		}
	}
	return []byte(work)
}
