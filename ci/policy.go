package ci

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/schema/discover"
)

// readPolicy reads the configurations of both sides, and their exceptions.
func (r *run) readPolicy() error {
	r.options.Config = r.config
	r.ledger, r.coverage = newLedger(r.selected), newCoverage()
	r.base = r.baseConfig()
	if err := r.readMergedConfig(); err != nil {
		return err
	}
	return r.readWaivers()
}

// findConfig returns the configuration file in a side's files that takes the place of
// the given one: that file, or one with a usual name beside it. The text is nil without one.
func findConfig(files fs.FS, file string) (name string, text []byte) {
	names := []string{file}
	for _, usual := range discover.ConfigNames() {
		names = append(names, path.Join(path.Dir(file), usual))
	}
	for _, name := range names {
		if text, err := fs.ReadFile(files, linkTarget(files, name)); err == nil {
			return name, text
		}
	}
	return "", nil
}

// linkTarget returns the file that a symbolic link leads to, or name if it is no link.
func linkTarget(files fs.FS, name string) string {
	if target, ok := discover.LinkTarget(files, name); ok {
		return target
	}
	return name
}

// baseConfig reads the base branch's configuration, which a change cannot
// touch. It is nil if there is none; where the change has none either, it is
// what the base branch's files tell.
func (r *run) baseConfig() *config.Config {
	name, text := findConfig(r.scope.published, r.config.File)
	if name == "" {
		name, text = findConfig(r.scope.published, path.Join(r.formerFolder(), path.Base(r.config.File)))
	}
	if name == "" {
		if r.config.File != "" {
			return nil
		}
		base, err := config.Discover(r.config.Root, r.scope.published)
		if err != nil {
			return nil
		}
		return base
	}
	base, err := config.Parse(name, text)
	if err == nil {
		err = base.Fill(r.scope.published)
	}
	if err != nil {
		r.notes = append(r.notes, fmt.Sprintf("the base branch's configuration is ignored: %v", err))
		return nil
	}
	base.Root = r.config.Root
	_ = base.ResolveRules(Rules()) // a rule that is gone guards nothing
	return base
}

// formerFolder returns the folder from which the change moves the configuration, or else its
// own. Git may pair equal configurations wrongly, so the folder from which most other files came wins.
func (r *run) formerFolder() (former string) {
	folder, files := path.Dir(r.config.File)+"/", map[string]int{}
	for from, to := range r.scope.moves() {
		if to == r.config.File {
			former = path.Dir(from)
			continue
		}
		rest, inside := strings.CutPrefix("./"+to, "./"+strings.TrimPrefix(folder, "./"))
		if old, same := strings.CutSuffix("./"+from, "/"+rest); inside && same {
			files[path.Clean(old)]++
		}
	}
	for _, old := range slices.Sorted(maps.Keys(files)) {
		if kept, _ := findConfig(r.scope.current, path.Join(old, path.Base(r.config.File))); kept == "" && files[old] > files[former] {
			former = old
		}
	}
	return cmp.Or(former, folder)
}

// readMergedConfig replaces the work tree's configuration with that of the merge result,
// or of the index. What the caller changed in the configuration, as flags do, is kept.
func (r *run) readMergedConfig() error {
	given, onDisk := r.config, []byte(nil)
	r.written = config.Default()
	if given.File != "" {
		var err error
		if onDisk, err = os.ReadFile(given.Path(given.File)); err == nil {
			r.written, err = parseConfig(given.File, onDisk)
		}
		if err != nil { // the caller made it
			r.written = given
			return nil
		}
	}
	r.overrides = differences(r.written, given)
	name, text := findConfig(r.scope.current, given.File)
	custom := given.File != "" && discover.OwnName(given.File) == ""
	deleted := name == "" && given.File != "" && r.base != nil && r.base.File == given.File
	if !deleted && (name == "" || custom && name != given.File || name == given.File && bytes.Equal(text, onDisk)) {
		return nil
	}
	merged, err := config.Default(), error(nil)
	if !deleted {
		if merged, err = parseConfig(name, text); err != nil {
			return err
		}
	}
	r.written, r.config = merged, r.overrides.on(merged)
	r.config.Root = given.Root
	return r.config.Fill(r.scope.unignored)
}

func parseConfig(name string, text []byte) (*config.Config, error) {
	c, err := config.Parse(name, text)
	if err != nil {
		return nil, err
	}
	return c, c.ResolveRules(Rules())
}

// overrides are the values that a caller sets over a configuration file, by key.
type overrides map[string]reflect.Value

// differences returns the values in which a configuration differs from its file.
func differences(written, given *config.Config) overrides {
	o := overrides{}
	for key := range configDirections() {
		discovered := !written.HasPlaces() && (key == "schemas" || key == "registry.dir" || key == "registry.name")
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

// exists reports whether a side has a file or folder.
func exists(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrInvalid)
}

func existsOnDisk(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}
