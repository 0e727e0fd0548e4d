package config

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// Load reads the configuration that holds in dir: the named file, relative to
// dir, or else the nearest evctl.yaml or .evctl.yaml (or .yml) from dir up to the root of
// the git repository. Without one it looks at what the repository holds; see
// [Discover]. The error about a text is a [*yamldoc.Error].
func Load(dir, file string) (*Config, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}
	root, _ := confined.Repository(dir)
	if file != "" && !filepath.IsAbs(file) {
		file = filepath.Join(dir, file)
	}
	read := os.ReadFile // a named file may be anywhere
	if file == "" {
		file = lookUp(dir, root)
		read = func(file string) ([]byte, error) { return confined.ReadFile(root, file) }
	}
	files := git.WithoutIgnored(context.Background(), root, confined.Dir(root))
	if file == "" {
		return Discover(root, files)
	}
	text, err := read(file)
	if err != nil {
		return nil, fmt.Errorf("read the configuration: %w", err)
	}
	rel, err := relativeName(root, file)
	if err != nil {
		return nil, err
	}
	c, err := Parse(filepath.ToSlash(rel), text)
	if err != nil {
		return nil, err
	}
	c.Root = root
	return c, c.Fill(files)
}

// relativeName returns a file's name relative to root. A file that seems to lie outside may be
// named through a link to the repository.
func relativeName(root, file string) (string, error) {
	if rel, err := filepath.Rel(root, file); err == nil && filepath.IsLocal(rel) {
		return rel, nil
	}
	folder, err := filepath.EvalSymlinks(filepath.Dir(file))
	if err != nil {
		return "", err
	}
	return filepath.Rel(root, filepath.Join(folder, filepath.Base(file)))
}

func lookUp(dir, root string) string {
	for at := dir; ; at = filepath.Dir(at) {
		for _, name := range discover.ConfigNames() {
			file := filepath.Join(at, name)
			isRefused := confined.Check(root, file) != nil // Load names the link
			if info, err := os.Stat(file); isRefused || err == nil && info.Mode().IsRegular() {
				return file
			}
		}
		if at == root || filepath.Dir(at) == at {
			return ""
		}
	}
}

// Parse reads a configuration from its text. File is its name relative to the
// repository's root; the paths in the text are relative to [Config.Dir]. Root of
// the result is empty.
func Parse(file string, text []byte) (*Config, error) {
	doc, err := yamldoc.Parse(file, text)
	if err != nil {
		return nil, err
	}
	c := Default()
	c.File, c.doc, c.Version = file, doc, 0
	if err := doc.Decode(c); err != nil {
		return nil, err
	}
	if err := c.check(); err != nil {
		return nil, err
	}
	if err := c.anchor(); err != nil {
		return c, err
	}
	return c, c.checkFollow()
}

// anchor makes every path relative to the repository's root.
func (c *Config) anchor() error {
	paths := []place{
		{&c.Registry.Dir, []any{"registry", "dir"}},
		{&c.Org.Topics, []any{"org", "topics"}},
		{&c.Org.Calendar, []any{"org", "calendar"}},
		{&c.Org.Quarantine, []any{"org", "quarantine"}},
		{&c.Org.Replay, []any{"org", "replay"}},
		{&c.Exceptions.File, []any{"exceptions", "file"}},
	}
	for i := range c.Schemas {
		paths = append(paths, place{&c.Schemas[i].Path, []any{"schemas", i, "path"}}, place{&c.Schemas[i].Root, []any{"schemas", i, "root"}})
	}
	paths = append(paths, c.Kafka.relative()...)
	paths = append(paths, places(c.Envelope.Events, "envelope", "events")...)
	paths = append(paths, places(c.Bundles, "bundles")...)
	paths = append(paths, places(c.Upstream, "upstream")...)
	paths = append(paths, places(c.Org.ReplayRequests, "org", "replay-requests")...)
	paths = append(paths, places(c.Exclude, "exclude")...)
	paths = append(paths, places(c.Lint.Exclude, "lint", "exclude")...)
	paths = append(paths, places(c.ImportRoots, "import-roots")...)
	paths = append(paths, places(c.Contracts, "contracts")...)
	paths = append(paths, places(c.Consumers, "consumers")...)
	paths = append(paths, place{&c.Org.Follow, []any{"org", "follow"}})
	for _, p := range paths {
		besides := p.keys[0] == "consumers" || p.path == &c.Org.Follow // other repositories may lie beside this one
		if *p.path == "" || besides && isAddress(*p.path) {
			continue
		}
		if path.IsAbs(*p.path) || strings.Contains(*p.path, `\`) {
			return c.errorAt(p.keys, "path %q must be relative to this file and use forward slashes", *p.path)
		}
		joined := path.Join(c.Dir(), *p.path)
		if !fs.ValidPath(joined) && !besides {
			return c.errorAt(p.keys, "path %q leads out of the repository", *p.path)
		}
		*p.path = joined
	}
	return nil
}

func isAddress(text string) bool {
	return strings.HasPrefix(text, "http://") || strings.HasPrefix(text, "https://")
}

// place is a path and where it stands in the file.
type place struct {
	path *string
	keys []any
}

func places(list []string, keys ...any) []place {
	out := make([]place, len(list))
	for i := range list {
		out[i] = place{&list[i], append(keys[:len(keys):len(keys)], i)}
	}
	return out
}

func (c *Config) errorAt(keys []any, message string, args ...any) error {
	return &yamldoc.Error{Position: c.Position(keys...), Message: fmt.Sprintf(message, args...)}
}
