package main

import "github.com/evctl/evctl/internal/files/diskcache"

// maxCache limits the size of the verdict cache, in bytes.
const maxCache = 64 << 20

// cache opens the verdict cache. It returns nil if caching is off.
func cache() *diskcache.Cache { return diskcache.OpenCommon("verdicts", maxCache) }

// build identifies this binary in cache keys. Two builds of one version differ.
func build() string { return tool() + " " + diskcache.BuildID() }
