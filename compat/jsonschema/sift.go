package jsonschema

import (
	"context"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/search"
	"github.com/evctl/evctl/internal/files/diskcache"
)

// Remember has [Engine.Sift] keep compiled forms in the cache. The tool's name
// must change whenever they may. Call it before the engine is used.
func (e *Engine) Remember(cache *diskcache.Cache, tool string) { e.disk = diskCache{cache, tool} }

// siftTime bounds the time for one pack of versions: what is left then is
// compared, with a budget of its own.
const siftTime = time.Second

// Sift filters out compatible versions: it returns, in order, those that are not
// proved compatible with new in all of dirs, and so need [Engine.Compare]. It needs
// their compiled forms, not their texts.
func (e *Engine) Sift(ctx context.Context, versions []*evctl.Schema, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) (left []*evctl.Schema) {
	for len(versions) > 0 {
		n := packSize(versions)
		left, versions = append(left, e.sift(ctx, versions[:n], new, dirs, sem)...), versions[n:]
	}
	return left
}

// packSize returns how many of the first versions form a pack. A pack is in memory whole,
// so it ends with the version that takes it over minKept bytes.
func packSize(versions []*evctl.Schema) (n int) {
	for bytes := 0; n < min(len(versions), packed) && bytes <= minKept; n++ {
		bytes += len(versions[n].Text)
	}
	return n
}

func (e *Engine) sift(ctx context.Context, versions []*evctl.Schema, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) (left []*evctl.Schema) {
	cache := e.borrow(versions[0], new)
	defer e.giveBack(cache)
	if _, open := cache.entry(new).definitions(); open { // forms do not hold the definitions
		return versions
	}
	after, err := cache.form(ctx, cache.entry(new), sem)
	if err != nil {
		return versions
	}
	forms, err := cache.forms(ctx, e.disk, versions, sem)
	if err != nil {
		return versions
	}
	ctx, cancel := context.WithTimeout(ctx, siftTime)
	defer cancel()
	for i, before := range forms {
		if slices.ContainsFunc(dirs, func(dir evctl.Direction) bool { return !cache.proves(ctx, before, after, dir, sem.Policy) }) {
			left = append(left, versions[i])
		}
	}
	return left
}

func (cache *compileCache) proves(ctx context.Context, before, after form, dir evctl.Direction, policy evctl.Policy) bool {
	if dir == evctl.Forward {
		before, after = after, before
	}
	c := cache.pose(ctx, policy, before.writer, after.reader)
	return c.search.Find(c.writes, c.reads.Not()).Status == search.Empty && (c.lens == nil || c.written().Status == search.Found)
}
