package load

import (
	"os"
	"slices"
)

// Limits of the source of dependencies that is checked with its function bodies.
const (
	maxDependencyBytes   = 1 << 20 // the limit for one package
	maxDependenciesBytes = 8 << 20 // the limit for all packages together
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
//	own code → example.com/company/bus (chosen) → a Kafka client
//
// It records the choice in unit.reading.
func (k *checker) findDependencies() {
	if k.config.Acts == nil || k.config.Known == nil {
		return
	}
	k.chooseReadings(k.leadingToEffects())
}

// leadingToEffects returns the uncatalogued dependencies that import a library with effects or a missing
// package, directly or through other such dependencies. A missing package counts, because it may have effects.
func (k *checker) leadingToEffects() map[*unit]bool {
	leads := map[*unit]bool{}
	mayAct := func(u *unit) bool {
		isMissing := u.Error != nil && len(u.GoFiles) == 0
		return leads[u] || isMissing || k.config.Acts(u.ImportPath)
	}
	for _, u := range k.units { // imports come first
		isDependency := !u.own && !u.Standard
		if isDependency && slices.ContainsFunc(u.imports, mayAct) {
			leads[u] = !k.config.Known(u.ImportPath)
		}
	}
	return leads
}

// chooseReadings gives the reading Bodies or TooLarge to the wanted dependencies that own code reaches.
// It goes breadth-first, so that the nearest packages are the first to use up the limit of size.
func (k *checker) chooseReadings(wanted map[*unit]bool) {
	var queue []*unit
	for _, u := range k.units {
		if u.own {
			queue = append(queue, u)
		}
	}
	left := int64(maxDependenciesBytes)
	for ; len(queue) > 0; queue = queue[1:] {
		for _, u := range queue[0].imports {
			isDecided := u.reading != Declarations
			if !wanted[u] || isDecided {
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

// getsSummary reports whether the package has a summary, whether from the cache or from a visit in this run.
func (u *unit) getsSummary() bool { return u.own || u.reading == Bodies }

func (k *checker) reading(path string) Reading {
	if u := k.byPath[path]; u != nil {
		return u.reading
	}
	return Declarations
}
