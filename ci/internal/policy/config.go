package policy

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/contracts"
	allrules "github.com/evctl/evctl/internal/app/rules"
	"github.com/evctl/evctl/internal/schema/discover"
)

// findConfig returns the configuration file in a side's files that takes the place of
// the given one: that file, or one with a usual name beside it. The text is nil without one.
func findConfig(files fs.FS, file string) (name string, text []byte) {
	names := []string{file}
	for _, usual := range discover.ConfigNames() {
		names = append(names, path.Join(path.Dir(file), usual))
	}
	for _, name := range names {
		if text, err := fs.ReadFile(files, change.LinkTarget(files, name)); err == nil {
			return name, text
		}
	}
	return "", nil
}

// configIn reads the configuration among the files of the base branch or of a release. The result
// is nil if there is none; where the change has none either, it is what those files tell.
func (p *Policy) configIn(c *change.Change, files fs.FS) (*config.Config, error) {
	name, text := findConfig(files, p.Config.File)
	if name == "" {
		name, text = findConfig(files, path.Join(p.formerFolder(c), path.Base(p.Config.File)))
	}
	if name == "" {
		if p.Config.File != "" {
			return nil, nil
		}
		base, err := config.Discover(p.Config.Root, files)
		if err != nil {
			return nil, nil // there is nothing to discover
		}
		return base, nil
	}
	base, err := config.Parse(name, text)
	if err == nil {
		err = base.Fill(files)
	}
	if err != nil {
		return nil, err
	}
	base.Root = p.Config.Root
	_ = base.ResolveRules(allrules.All()) // a rule that is gone guards nothing
	return base, nil
}

// formerFolder returns the folder from which the change moves the configuration, or else its
// own. Git may pair equal configurations wrongly, so the folder from which most other files came wins.
func (p *Policy) formerFolder(c *change.Change) (former string) {
	folder, files := p.Config.Dir()+"/", map[string]int{}
	for from, to := range c.Moves {
		if to == p.Config.File {
			former = path.Dir(from)
			continue
		}
		rest, inside := strings.CutPrefix("./"+to, "./"+strings.TrimPrefix(folder, "./"))
		if old, same := strings.CutSuffix("./"+from, "/"+rest); inside && same {
			files[path.Clean(old)]++
		}
	}
	for _, old := range slices.Sorted(maps.Keys(files)) {
		if kept, _ := findConfig(c.Head.Files, path.Join(old, path.Base(p.Config.File))); kept == "" && files[old] > files[former] {
			former = old
		}
	}
	return cmp.Or(former, folder)
}

// readMergedConfig replaces the work tree's configuration with that of the merge result,
// or of the index. What the caller changed in the configuration, as flags do, is kept.
func (p *Policy) readMergedConfig(c *change.Change) error {
	given := p.Config
	var onDisk []byte
	p.Written = config.Default()
	if given.File != "" {
		var err error
		if onDisk, err = os.ReadFile(given.Path(given.File)); err == nil {
			p.Written, err = parseConfig(given.File, onDisk)
		}
		if err != nil { // the caller made it
			p.Written = given
			return nil
		}
	}
	p.overrides = differences(p.Written, given)
	name, text := findConfig(c.Head.Files, given.File)
	custom := given.File != "" && discover.OwnName(given.File) == ""
	deleted := name == "" && given.File != "" && p.Base != nil && p.Base.File == given.File
	otherFile := name == "" || custom && name != given.File
	unchanged := name == given.File && bytes.Equal(text, onDisk)
	if !deleted && (otherFile || unchanged) {
		return nil
	}
	merged := config.Default()
	if !deleted {
		var err error
		if merged, err = parseConfig(name, text); err != nil {
			return err
		}
	}
	p.Written, p.Config = merged, p.overrides.on(merged)
	p.Config.Root = given.Root
	return p.Config.Fill(c.Unignored)
}

func parseConfig(name string, text []byte) (*config.Config, error) {
	c, err := config.Parse(name, text)
	if err != nil {
		return nil, err
	}
	return c, c.ResolveRules(allrules.All())
}

// overrides are the values that a caller sets over a configuration file, by key.
type overrides map[string]reflect.Value

// differences returns the values in which a configuration differs from its file.
func differences(written, given *config.Config) overrides {
	o := overrides{}
	for key := range configDirections() {
		isPlace := key == "schemas" || key == "registry.dir" || key == "registry.name"
		discovered := isPlace && !written.HasPlaces()
		was, is := valueOf(written, key), valueOf(given, key)
		empty := is.Kind() == reflect.Map && was.Len()+is.Len() == 0
		if !discovered && !empty && !reflect.DeepEqual(was.Interface(), is.Interface()) {
			o[key] = is
		}
	}
	return o
}

// on returns a copy of a configuration with the values set.
func (o overrides) on(c *config.Config) *config.Config {
	out := *c
	for key, value := range o {
		valueOf(&out, key).Set(value)
	}
	return &out
}

// findRemovedSchemas finds the schemas of a repository that a change leaves without one,
// where nobody says where they are.
func findRemovedSchemas(c *change.Change, cfg *config.Config) error {
	if cfg.HasPlaces() {
		return nil
	}
	if err := cfg.Fill(c.Ancestor.Files); err != nil {
		return err
	}
	if cfg.File != "" || cfg.HasPlaces() {
		return nil
	}
	_, err := config.Discover(cfg.Root, c.Unignored)
	if errors.Is(err, config.ErrNothing) {
		if deleted, _ := contracts.Files(c.Ancestor.Files, cfg.Contracts, true); len(deleted) > 0 {
			return nil
		}
	}
	return err
}
