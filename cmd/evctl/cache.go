package main

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"

	"github.com/evctl/evctl/internal/files/diskcache"
)

// maxCache limits the size of the disk cache, in bytes.
const maxCache = 64 << 20

// cache opens the verdict cache in $EVCTL_CACHE, or else in the user's cache
// directory. It returns nil, which disables caching, with EVCTL_CACHE=off or if
// there is no such directory.
func cache() *diskcache.Cache {
	dir := os.Getenv("EVCTL_CACHE")
	if dir == "off" {
		return nil
	}
	if dir == "" {
		user, err := os.UserCacheDir()
		if err != nil {
			return nil
		}
		dir = filepath.Join(user, "evctl")
	}
	return diskcache.Open(filepath.Join(dir, "verdicts"), maxCache)
}

// build identifies this binary in cache keys. Two builds of one version differ.
func build() string {
	name := tool()
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" || s.Key == "vcs.modified" {
				name += " " + s.Value
			}
		}
	}
	if exe, err := os.Executable(); err == nil {
		if info, err := os.Stat(exe); err == nil {
			name += fmt.Sprintf(" %d %d", info.Size(), info.ModTime().UnixNano())
		}
	}
	return name
}
