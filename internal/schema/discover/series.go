package discover

import (
	"path"
	"slices"
	"strings"
)

// A Place is where a path names a version, other than as the whole name of a file. The
// three parts make up the path.
type Place struct {
	Before string // ends in a slash or a separator, or is empty; may include the version's v
	Name   string // the version, or latest or current
	After  string // starts with a slash, or is the file's ending
}

// PlaceOf finds the version in a path: after the file's name, as in parcel-1.2.0.avsc,
// order.v2.json or OrderV2.avsc, or else in the nearest folder. A version with dots comes before a plain one.
func PlaceOf(file string) (place Place, ok bool) {
	for _, p := range placesOf(file) {
		v, isVersion := ParseVersion(p.Name)
		const firstYear = 1000
		switch {
		case isVersion && v.Parts[0] >= firstYear:
		case isVersion && !v.Plain():
			return p, true
		case !ok && (isVersion || IsAlias(p.Name)):
			place, ok = p, true
		}
	}
	return place, ok
}

// placesOf returns the ends of a file's name, longest first, and then its folders, nearest first.
func placesOf(file string) (places []Place) {
	stem := SubjectName(file)
	start := len(file) - len(path.Base(file))
	for i := start; i < len(stem); i++ {
		switch afterSeparator := i > start && strings.ContainsRune(separators, rune(stem[i-1])); {
		case (afterSeparator && (stem[i] == 'v' || stem[i] == 'V') || i > start && stem[i] == 'V') && NamesVersion(stem[i:]):
			places = append(places, Place{stem[:i+1], stem[i+1:], file[len(stem):]})
		case afterSeparator || i == start && stem != Stem(file):
			places = append(places, Place{stem[:i], stem[i:], file[len(stem):]})
		}
	}
	for folder := path.Dir(file); folder != "."; folder = path.Dir(folder) {
		before, name := path.Split(folder)
		places = append(places, Place{before, name, file[len(folder):]})
	}
	return places
}

// Unversioned returns a path without its ending, and without all that people write for a version
// as a folder or at the end of a name: a number, a date, a pre-release, latest or current.
func Unversioned(file string) string {
	var names []string
	for name := range strings.SplitSeq(SubjectName(file), "/") {
		for i := range len(name) {
			starts := i == 0 || name[i] == 'V' || strings.IndexByte(separators, name[i-1]) >= 0
			if starts && looksLikeVersion(name[i:]) {
				name = strings.TrimRight(name[:i], separators)
				break
			}
		}
		if name != "" {
			names = append(names, name)
		}
	}
	return path.Join(names...)
}

// separators may stand between a name and its version.
const separators = "._-@"

// looksLikeVersion is wider than ParseVersion. A long number must start like a year.
func looksLikeVersion(text string) bool {
	const digits, short = "0123456789", 3
	number := strings.TrimPrefix(strings.ToLower(text), "v")
	length := len(number) - len(strings.TrimLeft(number, digits))
	label := strings.Trim(number, digits+separators)
	return IsAlias(text) || length > 0 && (length <= short || strings.HasPrefix(number, "20")) &&
		slices.Contains([]string{"", "alpha", "beta", "rc", "preview", "snapshot"}, label)
}
