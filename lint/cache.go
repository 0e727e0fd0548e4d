package lint

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/load"
)

// A cache keeps what packages do, one file a package and state of it. It may be
// emptied at any time; what cannot be read is worked out again.
type cache struct {
	dir string // empty: nothing is kept

	mu   sync.Mutex
	held []*effects.Package // of the build that is being loaded
	seen map[string]entry   // by key, for the other builds of the run
}

// An entry is what a package does, and what is wrong with it.
type entry struct {
	Package *effects.Package
	Faults  load.Faults
}

// openCache returns the cache of this user, or one that keeps nothing.
func openCache() *cache {
	dir, err := os.UserCacheDir()
	if err != nil {
		return &cache{}
	}
	return &cache{dir: filepath.Join(dir, "evctl", "lint")}
}

func (c *cache) file(key string) string { return filepath.Join(c.dir, key[:2], key[2:]) }

// get holds what is known of a package. It reports whether there is anything.
func (c *cache) get(_, key string) bool {
	if e, ok := c.seen[key]; ok { // the loader asks before it visits any package
		c.hold(key, e)
		return true
	}
	if c.dir == "" {
		return false
	}
	text, err := os.ReadFile(c.file(key))
	if err != nil {
		return false
	}
	var e entry
	if err := gob.NewDecoder(bytes.NewReader(text)).Decode(&e); err != nil || e.Package == nil {
		return false
	}
	now := time.Now()
	_ = os.Chtimes(c.file(key), now, now) // so that it is not swept
	c.hold(key, e)
	return true
}

// faultsOf returns the faults of a package that is held.
func (c *cache) faultsOf(key string) load.Faults { return c.seen[key].Faults }

func (c *cache) hold(key string, e entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.seen == nil {
		c.seen = map[string]entry{}
	}
	c.held, c.seen[key] = append(c.held, e.Package), e
}

// put keeps what a package does. That it cannot is no error: a run without a
// cache is only slower.
func (c *cache) put(key string, faults load.Faults, p *effects.Package) {
	e := entry{p, faults}
	c.hold(key, e)
	if c.dir == "" {
		return
	}
	var text bytes.Buffer
	if err := gob.NewEncoder(&text).Encode(e); err != nil {
		return
	}
	if err := os.MkdirAll(filepath.Dir(c.file(key)), 0o755); err == nil {
		_ = atomicfile.Write(c.file(key), text.Bytes(), 0o644)
	}
}

// take returns the packages that were got and put since the last call, sorted.
func (c *cache) take() (own, dependencies []*effects.Package) {
	slices.SortFunc(c.held, func(a, b *effects.Package) int { return strings.Compare(a.Path, b.Path) })
	for _, p := range c.held {
		if p.Dependency {
			dependencies = append(dependencies, p)
		} else {
			own = append(own, p)
		}
	}
	c.held = nil
	return own, dependencies
}

// maxAge is how long a file stays that nobody asks for.
const maxAge = 14 * 24 * time.Hour

// sweep removes old files, at most once a day.
func (c *cache) sweep() {
	if c.dir == "" {
		return
	}
	mark := filepath.Join(c.dir, "swept")
	if info, err := os.Stat(mark); err == nil && time.Since(info.ModTime()) < 24*time.Hour {
		return
	}
	files, _ := filepath.Glob(filepath.Join(c.dir, "??", "*"))
	for _, file := range files {
		if info, err := os.Stat(file); err == nil && time.Since(info.ModTime()) > maxAge {
			_ = os.Remove(file)
		}
	}
	_ = os.WriteFile(mark, nil, 0o644)
}

// salt stands for all that the summaries depend on besides the code.
func (o Options) salt() string {
	h := sha256.New()
	fmt.Fprintln(h, runtime.Version(), o.Root, o.Tags, o.FirstParty, o.Sinks, os.Getenv("GOOS"), os.Getenv("GOARCH"), os.Getenv("GOFLAGS"))
	if exe, err := os.Executable(); err == nil {
		if info, err := os.Stat(exe); err == nil {
			fmt.Fprintln(h, info.Size(), info.ModTime().UnixNano())
		}
	}
	return string(h.Sum(nil))
}
