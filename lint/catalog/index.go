package catalog

import (
	"slices"
	"strconv"
	"strings"
)

// An index holds the entries of all major versions of a name under one key.
type index map[family][]Entry

// majorLimit exceeds every major version. A larger number in a path is no version.
const majorLimit = 1000

// A family is a name without the major version in its import path. Both a/b/v2.F and a/b/v3.F have the family a/b.F.
type family string

// add stores an entry, and replaces an entry of the same name. It copies the slice, which a cloned index may share.
func (x index) add(e Entry) {
	f, _ := cutMajor(e.Func)
	otherVersions := slices.DeleteFunc(slices.Clone(x[f]), func(old Entry) bool { return old.Func == e.Func })
	x[f] = append(otherVersions, e)
}

// find returns the entry of a name. If the name's major version has none, it returns the entry
// of the nearest lower version, or else of the nearest higher version.
func (x index) find(name string) (Entry, bool) {
	f, major := cutMajor(name)
	var best Entry
	bestDistance, found := 0, false
	for _, e := range x[f] {
		_, listed := cutMajor(e.Func)
		distance := major - listed
		if listed > major {
			distance = majorLimit + (listed - major) // a higher version ranks after all lower versions
		}
		if !found || distance < bestDistance {
			best, bestDistance, found = e, distance, true
		}
	}
	return best, found
}

// has reports whether a name has an entry in exactly its major version.
func (x index) has(name string) bool {
	f, _ := cutMajor(name)
	return slices.ContainsFunc(x[f], func(e Entry) bool { return e.Func == name })
}

func (x index) each(visit func(Entry) bool) {
	for _, entries := range x {
		for _, e := range entries {
			if !visit(e) {
				return
			}
		}
	}
}

// cutMajor removes the type parameters and the major version from a name, and returns the version:
// 9 for (github.com/redis/go-redis/v9.Cmdable).Set, and 1 for a name without a version.
func cutMajor(name string) (family, int) {
	if open, end := strings.IndexByte(name, '['), strings.LastIndexByte(name, ']'); 0 <= open && open < end {
		name = name[:open] + name[end+1:]
	}
	// Each turn examines the next "/v" from offset i on. It is a version if digits and then a dot or a slash follow.
	for i := 0; ; {
		at := strings.Index(name[i:], "/v")
		if at < 0 {
			return family(name), 1
		}
		start := i + at
		end := start + len("/v")
		for end < len(name) && '0' <= name[end] && name[end] <= '9' {
			end++
		}
		major, err := strconv.Atoi(name[start+len("/v") : end])
		endsElement := end < len(name) && strings.IndexByte("./", name[end]) >= 0
		if err == nil && major < majorLimit && endsElement {
			return family(name[:start] + name[end:]), major
		}
		i = end
	}
}
