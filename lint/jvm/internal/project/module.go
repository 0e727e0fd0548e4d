package project

import (
	"encoding/xml"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A Module is a folder whose sources one build step compiles.
type Module struct {
	Dir     string
	Sources []*Source
	Classes int // the class files that were found

	name         string           // by which other modules depend on it
	dependencies []string         // names of modules and of libraries
	sees         map[*Module]bool // itself, and its dependencies at any depth
	users        []*Module        // those that see it
}

// Sees reports whether a module is or depends on another. Each module sees the jars, which have no module.
func (m *Module) Sees(other *Module) bool { return other == nil || m != nil && m.sees[other] }

// RunsWith reports whether some application holds both modules.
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
}

// A build is what the build file of a folder declares for production code.
type build struct {
	name         string
	dependencies []string
}

// readBuild returns no dependencies for a file that it cannot read: the build has refused such a file too.
func readBuild(files fs.FS, dir string) build {
	if text, err := readFile(files, path.Join(dir, "pom.xml")); err == nil {
		return readPOM(string(text))
	}
	b := build{name: kebab(path.Base(dir))}
	for _, name := range []string{"build.gradle", "build.gradle.kts"} {
		text, _ := readFile(files, path.Join(dir, name))
		b.dependencies = append(b.dependencies, gradleDependencies(string(text))...)
	}
	return b
}

func readPOM(text string) build {
	var pom struct {
		Name         string `xml:"artifactId"`
		Dependencies []struct {
			Name  string `xml:"artifactId"`
			Scope string `xml:"scope"`
		} `xml:"dependencies>dependency"`
	}
	decoder := xml.NewDecoder(strings.NewReader(strings.ToValidUTF8(text, "?")))
	decoder.Strict = false
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // names are ASCII
	_ = decoder.Decode(&pom)
	b := build{name: strings.TrimSpace(pom.Name)}
	for _, d := range pom.Dependencies {
		if strings.TrimSpace(d.Scope) != "test" {
			b.dependencies = append(b.dependencies, strings.TrimSpace(d.Name))
		}
	}
	return b
}

// gradleDependencies returns the last name of each project, and the name of each library, in
// the declarations of a Gradle script. It reads text, and evaluates nothing.
func gradleDependencies(script string) (names []string) {
	declaration := regexp.MustCompile(`(?m)(?:^|\{)\s*"?(?:implementation|api|runtimeOnly|compileOnly|compile)"?[ (](.*)`)
	name := regexp.MustCompile(`project\s*\(.*?([\w.-]+)["']|projects(?:\.(\w+))+|libs\.([\w.]+)|["'][\w.-]+:([\w.-]+)`)
	for _, line := range declaration.FindAllStringSubmatch(script, -1) {
		for _, m := range name.FindAllStringSubmatch(line[1], -1) {
			names = append(names, kebab(strings.Join(m[1:], "")))
		}
	}
	return names
}

// kebab writes orderApi, order.api and order_api as order-api.
func kebab(name string) string {
	var out strings.Builder
	for i, r := range name {
		switch {
		case r == '.' || r == '_':
			r = '-'
		case i > 0 && r >= 'A' && r <= 'Z':
			out.WriteByte('-')
		}
		out.WriteRune(r)
	}
	return strings.ToLower(out.String())
}
