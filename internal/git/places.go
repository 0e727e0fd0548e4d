package git

import (
	"maps"
	"path"
	"slices"
	"strings"
)

// PlaceOf returns the place of a file and its neighbours, short of the whole repository.
func PlaceOf(file string) string {
	if folder := path.Dir(file); folder != "." {
		return folder
	}
	return file
}

// A placeSet holds clean paths of files and folders.
type placeSet map[string]bool

// covers reports whether the set has a place, or a folder above it.
func (s placeSet) covers(place string) bool {
	for !s[place] {
		parent := path.Dir(place)
		if parent == place {
			return false
		}
		place = parent
	}
	return true
}

// maxPlaces bounds the places of one search, since git matches each file against each place.
const maxPlaces = 64

// widen returns at most maxPlaces places that cover the given ones. It replaces the deepest first.
func widen(places []string) []string {
	places = outermost(places)
	for len(places) > maxPlaces {
		deepest := 0
		for _, place := range places {
			deepest = max(deepest, strings.Count(place, "/"))
		}
		for i, place := range places {
			if strings.Count(place, "/") == deepest {
				places[i] = path.Dir(place)
			}
		}
		places = outermost(places)
	}
	return places
}

// outermost leaves out the places that lie in another.
func outermost(places []string) []string {
	kept := placeSet{}
	for _, place := range cleanPaths(places) { // a folder sorts before its files
		if !kept.covers(place) {
			kept[place] = true
		}
	}
	return slices.Sorted(maps.Keys(kept))
}

// literal starts a pathspec without wildcards.
const literal = ":(literal)"

func pathspecs(places, names []string) []string {
	var specs []string
	for _, place := range places {
		specs = append(specs, literal+place)
	}
	for _, name := range names {
		specs = append(specs, ":(glob)**/"+name)
	}
	return specs
}

// cleanPaths returns the distinct paths as git prints them, sorted.
func cleanPaths(paths []string) []string {
	cleaned := make([]string, len(paths))
	for i, name := range paths {
		cleaned[i] = path.Clean(name)
	}
	slices.Sort(cleaned)
	return slices.Compact(cleaned)
}

func hasLineBreak(name string) bool { return strings.ContainsAny(name, "\r\n") }
