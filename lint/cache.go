package lint

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"go/build"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/load"
)

// maxCacheBytes limits the size of lint's entries on the disk.
const maxCacheBytes = 512 << 20

// A cache keeps the summaries of packages, and the results of the rules for whole builds (judgements).
// It also records which packages belong to the build that is being loaded.
//
// The disk may be emptied at any time:
// a missing or damaged entry is computed again. Entries also hold for a checkout in another folder.
type cache struct {
	disk    *diskcache.Cache // nil: nothing outlasts the run
	options Options

	mu      sync.Mutex
	loaded  []string          // keys of the packages of the build that is being loaded
	entries map[string]*entry // by key, for all builds of the run
}

// An entry is the summary of a package, with the package's compile errors and missing imports.
type entry struct {
	faults  load.Faults
	summary *effects.Package
	encoded *gob.Decoder // set while summary is nil: an entry from the disk is decoded on first use
}

// An entryHeader precedes a summary on the disk.
type entryHeader struct {
	Faults load.Faults
	Root   string // the folder of the checkout; the faults hold absolute file names, and are valid only there
}

// openCache returns the cache in evctl's common folder.
func (o Options) openCache() *cache {
	c := &cache{options: o, entries: map[string]*entry{}}
	if !o.NoCache {
		c.disk = diskcache.OpenCommon("lint", maxCacheBytes)
	}
	return c
}

// salt returns the part of every cache key that stands for the inputs other than the code.
func (o Options) salt() string {
	return fmt.Sprintln(diskcache.BuildID(), build.Default.GOARCH, o.FirstParty, o.Sinks)
}

// read returns the decoder of the values under a key, or nil if they are missing or damaged.
func (c *cache) read(key string) *gob.Decoder {
	data, ok := c.disk.Get(diskcache.KeyOf([]byte(key)))
	if !ok {
		return nil
	}
	return gob.NewDecoder(bytes.NewReader(data))
}

// write stores values under a key. A failure is no error: a run without a cache is only slower.
func (c *cache) write(key string, values ...any) {
	if c.disk == nil {
		return
	}
	var data bytes.Buffer
	encoder := gob.NewEncoder(&data)
	for _, v := range values {
		if err := encoder.Encode(v); err != nil {
			return
		}
	}
	c.disk.Put(diskcache.KeyOf([]byte(key)), data.Bytes())
}

// get implements load.Config.Cached.
// It reports whether the cache has a package's summary, and if so adds the package to the build.
func (c *cache) get(_, key string) bool {
	e := c.entries[key] // needs no lock: the loader calls get before its workers start
	if e == nil {
		e = c.readEntry(key)
	}
	if e != nil {
		c.add(key, e)
	}
	return e != nil
}

// readEntry returns nil if the disk has no usable entry.
func (c *cache) readEntry(key string) *entry {
	var header entryHeader
	decoder := c.read(key)
	if decoder == nil || decoder.Decode(&header) != nil {
		return nil
	}
	hasFaults := header.Faults.Errors > 0 || len(header.Faults.Missing) > 0
	if hasFaults && header.Root != c.options.Root {
		return nil
	}
	return &entry{faults: header.Faults, encoded: decoder}
}

// faultsOf returns the faults of a package that get has found.
func (c *cache) faultsOf(key string) load.Faults { return c.entries[key].faults }

// put stores a package's summary, and adds the package to the build.
func (c *cache) put(key string, faults load.Faults, summary *effects.Package) {
	c.add(key, &entry{faults: faults, summary: summary})
	portable := *summary
	portable.Dir = c.options.relative(summary.Dir)
	c.write(key, entryHeader{faults, c.options.Root}, &portable)
}

// add keeps an entry in memory, and adds its package to the current build.
func (c *cache) add(key string, e *entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.loaded = append(c.loaded, key)
	c.entries[key] = e
}

// takeBuild returns the sorted keys of the build's packages, and starts the next build.
func (c *cache) takeBuild() []string {
	keys := union(c.loaded, nil)
	c.loaded = nil
	return keys
}

// summaries returns the packages with the keys, sorted by import path.
func (c *cache) summaries(keys []string) (own, dependencies []*effects.Package, err error) {
	var all []*effects.Package
	for _, key := range keys {
		e := c.entries[key]
		if e.summary == nil {
			if err := e.encoded.Decode(&e.summary); err != nil {
				return nil, nil, fmt.Errorf("decode a cached summary; set EVCTL_CACHE=off to do without the cache: %w", err)
			}
			e.encoded = nil
			e.summary.Dir = c.options.absolute(e.summary.Dir) // put has stored it relative to the root
		}
		all = append(all, e.summary)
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
