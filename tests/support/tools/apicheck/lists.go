package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	supportedFile      = "api/supported.txt"
	notRecommendedFile = "api/not-recommended.txt"
	movedFile          = "api/moved.txt"
	unreleasedMark     = " // unreleased"
)

// A list is the content of one file of api/.
type list struct {
	header   string          // comment lines
	released map[string]bool // by feature; false if the line has unreleasedMark
}

func readList(file string) (list, error) {
	text, err := os.ReadFile(file)
	l := list{released: map[string]bool{}}
	for line := range strings.Lines(string(text)) {
		switch line = strings.TrimSpace(line); {
		case strings.HasPrefix(line, "#"):
			l.header += line + "\n"
		case line != "":
			feature, unreleased := strings.CutSuffix(line, unreleasedMark)
			l.released[feature] = !unreleased
		}
	}
	return l, err
}

func (l list) has(feature string) bool {
	_, ok := l.released[feature]
	return ok
}

func (l list) format() []byte {
	text := []byte(l.header)
	for _, feature := range slices.Sorted(maps.Keys(l.released)) {
		text = append(text, feature...)
		if !l.released[feature] {
			text = append(text, unreleasedMark...)
		}
		text = append(text, '\n')
	}
	return text
}

// readMoves returns the listed paths of the internal packages that moved, by their
// present paths. No client can import such a package, so its move is no break.
func readMoves(root string) (map[string]string, error) {
	l, err := readList(filepath.Join(root, movedFile))
	moved := map[string]string{}
	for line := range l.released {
		listed, present, ok := strings.Cut(line, " ")
		if !ok || !isInternal(listed) {
			return nil, fmt.Errorf("%s: want the listed and the present path of an internal package, got %q", movedFile, line)
		}
		moved[present] = listed
	}
	return moved, err
}

// lists holds one list for each tier.
type lists struct{ supported, notRecommended list }

func readLists(root string) (ls lists, err error) {
	if ls.supported, err = readList(filepath.Join(root, supportedFile)); err != nil {
		return ls, err
	}
	ls.notRecommended, err = readList(filepath.Join(root, notRecommendedFile))
	return ls, err
}

// tierOf returns the list that a feature belongs in. A package is supported only if
// that list has the package's line.
func (ls lists) tierOf(feature string) list {
	if pkg, _, _ := strings.Cut(feature, ","); ls.supported.has(pkg) {
		return ls.supported
	}
	return ls.notRecommended
}

// leaks reports whether a feature lets a client look inside an internal type. A struct
// without exported members is opaque, and may be exposed.
func leaks(feature string) bool {
	pkg, _, _ := strings.Cut(feature, ",")
	return isInternal(pkg) && !strings.HasSuffix(feature, " struct") && !strings.HasSuffix(feature, comparableSuffix)
}

// unlisted returns the features that neither list has. A type that becomes
// comparable, because a private field was removed, is not an addition.
func (ls lists) unlisted(current features) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(current)), func(feature string) bool {
		return ls.supported.has(feature) || ls.notRecommended.has(feature) || strings.HasSuffix(feature, comparableSuffix)
	})
}

// update makes the unreleased lines match the current API. It never drops a released
// line, so it cannot hide an incompatible change. A line stays in the list that has it.
func (ls lists) update(current features) {
	for _, l := range []list{ls.supported, ls.notRecommended} {
		maps.DeleteFunc(l.released, func(feature string, released bool) bool { return !released && !current[feature] })
	}
	for feature := range current {
		if l := ls.tierOf(feature); !leaks(feature) && !l.has(feature) {
			l.released[feature] = false
		}
	}
}

func (ls lists) compare(current features) (problems []string) {
	for _, l := range []list{ls.supported, ls.notRecommended} {
		for _, feature := range slices.Sorted(maps.Keys(l.released)) {
			switch {
			case current[feature]:
			case l.released[feature]:
				problems = append(problems, "incompatible (released, but removed or changed; restore it): "+feature)
			default:
				problems = append(problems, "stale (listed, but removed or changed; run make api): "+feature)
			}
		}
	}
	for _, feature := range ls.unlisted(current) {
		if leaks(feature) {
			problems = append(problems, "internal (an exported signature exposes it; use an exported or opaque type, or unexport the member): "+feature)
		} else if !ls.refuses(feature) {
			problems = append(problems, "unlisted (unexport it, or run make api if it is for users): "+feature)
		}
	}
	return problems
}
