package project

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// A Module is a folder whose sources one build step compiles.
type Module struct {
	Dir     string
	Sources []*Source
	Classes int // the number of class files that were found

	name         string           // the name by which other modules depend on the module
	dependencies []string         // names of modules and of libraries
	sees         map[*Module]bool // the module itself, and the modules that it depends on at any depth
	users        []*Module        // the inverse of sees: the module itself, and the modules that depend on it
}

// Sees reports whether a module is or depends on another. Each module sees the jars, which have no module.
func (m *Module) Sees(other *Module) bool { return other == nil || m != nil && m.sees[other] }

// RunsWith reports whether some application holds both modules. An application is any module
// together with its dependencies. Unlike Sees, RunsWith does not need one of the two to depend on the other.
func (m *Module) RunsWith(other *Module) bool {
	return m == nil || slices.ContainsFunc(m.users, func(user *Module) bool { return user.Sees(other) })
}

// HasEventRegistry reports whether an application that holds the module has Spring Modulith's
// registry, which stores each event in the transaction that raises it.
func (m *Module) HasEventRegistry() bool {
	isRegistry := func(dependency string) bool {
		_, store, _ := strings.Cut(dependency, "modulith-")
		store = strings.TrimPrefix(strings.TrimPrefix(store, "starter-"), "events-")
		return slices.Contains([]string{"jdbc", "jpa", "mongodb", "neo4j"}, store)
	}
	return m.runsWithLibrary(isRegistry)
}

// HasCloudStream reports whether an application that holds the module declares Spring Cloud Stream.
func (m *Module) HasCloudStream() bool {
	return m.runsWithLibrary(func(dependency string) bool {
		return strings.Contains(dependency, "cloud-stream") || strings.Contains(dependency, "cloud-starter-stream")
	})
}

// runsWithLibrary reports whether an application that holds the module has a dependency that passes a test.
func (m *Module) runsWithLibrary(passes func(dependency string) bool) bool {
	return m != nil && slices.ContainsFunc(m.users, func(user *Module) bool {
		for seen := range user.sees {
			if slices.ContainsFunc(seen.dependencies, passes) {
				return true
			}
		}
		return false
	})
}

// connect reads the build files, and finds which modules depend on which.
func connect(files fs.FS, modules []*Module) {
	byName := map[string][]*Module{}
	builds := map[string]build{}
	for _, m := range modules {
		for dir := m.Dir; ; dir = path.Dir(dir) { // a parent gives its dependencies to its modules
			if _, known := builds[dir]; !known {
				builds[dir] = readBuild(files, dir)
			}
			m.dependencies = append(m.dependencies, builds[dir].dependencies...)
			if dir == "." {
				break
			}
		}
		m.name = builds[m.Dir].name
		byName[m.name] = append(byName[m.name], m)
	}
	for _, m := range modules {
		m.followDependencies(byName)
	}
}

// followDependencies finds the modules that m sees, and adds m to their users.
func (m *Module) followDependencies(byName map[string][]*Module) {
	m.sees = map[*Module]bool{}
	for work := []*Module{m}; len(work) > 0; work = work[1:] {
		next := work[0]
		if m.sees[next] {
			continue
		}
		m.sees[next] = true
		next.users = append(next.users, m)
		for _, name := range next.dependencies {
			work = append(work, byName[name]...)
		}
	}
}
