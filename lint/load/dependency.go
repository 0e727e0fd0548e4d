package load

import (
	"os"
	"slices"
)

// Limits of the source of dependencies that is checked with its function bodies.
const (
	maxDependencyBytes   = 1 << 20 // of one package
	maxDependenciesBytes = 8 << 20 // of all; those nearest to the repository come first
)

// A Reading says whether the function bodies of a dependency are analysed.
type Reading int

// The readings.
const (
	Declarations Reading = iota // the bodies do not matter
	Bodies                      // the package is visited like an own one
	TooLarge                    // the bodies matter, and exceed a limit
)

// findDependencies chooses the dependencies whose function bodies are analysed. These are the packages that the
// catalogue does not describe, and through which the repository imports a library with effects or a missing package:
//
//	own code → example.com/company/bus (marked) → a Kafka client
//
// The first loop finds the packages that lead to such a library. The second goes breadth-first
// from own code, and marks these packages within the limits of size.
func (k *checker) findDependencies() {
	if k.config.Acts == nil || k.config.Known == nil {
		return
	}
	leads := map[*unit]bool{} // the uncatalogued dependencies that lead to such a library
	mayAct := func(u *unit) bool {
		isMissing := u.Error != nil && len(u.GoFiles) == 0
		return leads[u] || isMissing || k.config.Acts(u.ImportPath)
	}
	var queue []*unit
	for _, u := range k.units { // imports come first
		if u.own {
			queue = append(queue, u)
		}
		isDependency := !u.own && !u.Standard
		if isDependency && slices.ContainsFunc(u.imports, mayAct) {
			leads[u] = !k.config.Known(u.ImportPath)
		}
	}
	left := int64(maxDependenciesBytes)
	for ; len(queue) > 0; queue = queue[1:] {
		for _, u := range queue[0].imports {
			isDecided := u.reading != Declarations
			if !leads[u] || isDecided {
				continue
			}
			u.reading = TooLarge
			if size := u.size(); size <= min(maxDependencyBytes, left) {
				u.reading = Bodies
				left -= size
				queue = append(queue, u)
			}
		}
	}
}

func (u *unit) size() (bytes int64) {
	for _, name := range u.files() {
		if info, err := os.Stat(name); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}

// visited reports whether the package goes to the visitor, unless it is cached.
func (u *unit) visited() bool { return u.own || u.reading == Bodies }

func (k *checker) reading(path string) Reading {
	if u := k.byPath[path]; u != nil {
		return u.reading
	}
	return Declarations
}
