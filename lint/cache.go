package lint

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"
	"fmt"
	"hash/crc32"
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

// A cache keeps what packages do, one file a package and state of it, and the judgements
// of builds. It may be emptied at any time; what cannot be read is worked out again.
type cache struct {
	dir string // empty: nothing is kept

	mu   sync.Mutex
	held []string          // keys of the build that is being loaded
	seen map[string]*entry // by key, for the other builds of the run
}

// An entry is what a package does, and what is wrong with it.
type entry struct {
	faults  load.Faults
	summary *effects.Package
	rest    *gob.Decoder // holds the summary until a judgement needs it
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

// read returns the decoder of a file, or nil if the file is missing or damaged.
func (c *cache) read(key string) *gob.Decoder {
	if c.dir == "" {
		return nil
	}
	text, err := os.ReadFile(c.file(key))
	size := len(text) - crc32.Size
	if err != nil || size < 0 || crc32.ChecksumIEEE(text[:size]) != binary.BigEndian.Uint32(text[size:]) {
		return nil
	}
	now := time.Now()
	_ = os.Chtimes(c.file(key), now, now) // so that it is not swept
	return gob.NewDecoder(bytes.NewReader(text[:size]))
}

// write stores values in a file. That it cannot is no error: a run without a cache is only slower.
func (c *cache) write(key string, values ...any) {
	if c.dir == "" {
		return
	}
	var text bytes.Buffer
	encoder := gob.NewEncoder(&text)
	for _, v := range values {
		if err := encoder.Encode(v); err != nil {
			return
		}
	}
	if err := os.MkdirAll(filepath.Dir(c.file(key)), 0o755); err == nil {
		_ = atomicfile.Write(c.file(key), binary.BigEndian.AppendUint32(text.Bytes(), crc32.ChecksumIEEE(text.Bytes())), 0o644)
	}
}

// get holds what is known of a package. It reports whether there is anything.
func (c *cache) get(_, key string) bool {
	e := c.seen[key] // the loader asks before it visits any package
	if e == nil {
		if e = (&entry{rest: c.read(key)}); e.rest == nil || e.rest.Decode(&e.faults) != nil {
			return false
		}
	}
	c.hold(key, e)
	return true
}

// faultsOf returns the faults of a package that is held.
func (c *cache) faultsOf(key string) load.Faults { return c.seen[key].faults }

func (c *cache) hold(key string, e *entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.seen == nil {
		c.seen = map[string]*entry{}
	}
	c.held, c.seen[key] = append(c.held, key), e
}

// put keeps what a package does.
func (c *cache) put(key string, faults load.Faults, p *effects.Package) {
	c.hold(key, &entry{faults: faults, summary: p})
	c.write(key, faults, p)
}

// take returns the keys of the packages that were got and put since the last call, sorted.
func (c *cache) take() []string {
	keys := c.held
	c.held = nil
	slices.Sort(keys)
	return keys
}

// summaries returns the packages with the keys, sorted.
func (c *cache) summaries(keys []string) (own, dependencies []*effects.Package, err error) {
	var all []*effects.Package
	for _, key := range keys {
		e := c.seen[key]
		if e.rest != nil {
			if err := e.rest.Decode(&e.summary); err != nil {
				return nil, nil, fmt.Errorf("read %s, which may be deleted: %w", c.file(key), err)
			}
		}
		all, e.rest = append(all, e.summary), nil
	}
	slices.SortFunc(all, func(a, b *effects.Package) int { return strings.Compare(a.Path, b.Path) })
	for _, p := range all {
		if p.Dependency {
			dependencies = append(dependencies, p)
		} else {
			own = append(own, p)
		}
	}
	return own, dependencies, nil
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
