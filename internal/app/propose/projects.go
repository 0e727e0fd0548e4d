package propose

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/rfc/openapi"
)

// A build is a folder with manifests.
type build struct {
	manifest
	folder    string
	parts     []string // its folder, and those of the repository's libraries that it uses
	routes    []string
	unmounted []string // the routes without the prefixes of other files, which a document may leave to its servers
	takesKeys bool     // its source names the header
	hasOutbox bool     // its source names one
}

// addManifest merges a manifest into the build of its folder.
func (v *inventory) addManifest(file string, m manifest) {
	if m.fault != nil {
		v.unread = append(v.unread, Note{file, "cannot be read, so a service may be missing: " + m.fault.Error()})
	}
	folder := path.Dir(file)
	if path.Base(folder) == "requirements" {
		folder = path.Dir(folder)
	}
	b := cmp.Or(v.builds[folder], &build{folder: folder})
	b.name, b.role = cmp.Or(b.name, m.name), max(b.role, m.role)
	for _, name := range m.needs {
		b.needs = append(b.needs, normal(name))
	}
	v.builds[folder] = b
}

func normal(name string) string {
	return strings.NewReplacer(".", "-", "_", "-").Replace(strings.ToLower(name))
}

// uses returns the first dependency that a pattern matches, or "".
func (b *build) uses(pattern string) string {
	if i := slices.IndexFunc(b.needs, regexp.MustCompile(pattern).MatchString); i >= 0 {
		return b.needs[i]
	}
	return ""
}

// findServices keeps the builds that are no library, and that have a web framework, a broker's
// client, migrations or an OpenAPI document. What a library has counts for the builds that use it.
func (v *inventory) findServices(files fs.FS) {
	maps.DeleteFunc(v.builds, func(folder string, _ *build) bool { return slices.Contains(v.modules, folder) })
	folders := slices.Sorted(maps.Keys(v.builds))
	v.linkBuilds(files, folders)
	has := func(b *build, list []string) bool {
		return slices.ContainsFunc(list, func(file string) bool {
			return innermost(folders, file) == b.folder && within(innermost(append(v.modules, "."), file), b.folder) && !v.isClient(".", file)
		})
	}
	for _, folder := range slices.Backward(folders) { // inner folders first
		b := v.builds[folder]
		isWorkspace := slices.ContainsFunc(v.services, func(inner string) bool { return within(folder, inner) })
		switch {
		case b.role == library || b.role == parent || v.isClient(".", folder+"/"):
		case b.uses(webFrameworks) != "" || b.uses(brokerClients) != "",
			!isWorkspace && !isDocumentation(folder) && v.moduleOf(path.Dir(folder)) == "" && has(b, slices.Concat(v.migrations, v.programmed, v.documents)):
			v.services = append(v.services, folder)
		}
	}
	v.projects = append(v.projects, v.services...)
	reader, sources := newRouteReader(), map[string][]string{}
	for _, file := range v.sources {
		folder := innermost(folders, file)
		sources[folder] = append(sources[folder], file)
	}
	for _, folder := range folders {
		if len(v.users(folder)) > 0 {
			v.builds[folder].readSources(files, sources[folder], reader)
		}
	}
	v.served = map[string]string{}
	for _, file := range v.documents {
		v.served[file] = v.serverOf(files, file)
	}
}

// readSources finds the build's routes, and the words that its source names.
func (b *build) readSources(files fs.FS, sources []string, reader routeReader) {
	var routes []route
	mounts := newMounts(files, sources)
	for _, file := range sources {
		text := head(files, file, 1<<20)
		found, prefix := reader.routes(file, text)
		routes = append(routes, found...)
		mounts.read(file, text, prefix)
		lower := strings.ToLower(text)
		b.takesKeys, b.hasOutbox = b.takesKeys || strings.Contains(lower, "idempotency-key"), b.hasOutbox || strings.Contains(lower, "outbox")
	}
	for _, one := range routes {
		if name := reader.name(mounts.place(one)); name != "" {
			b.routes, b.unmounted = append(b.routes, name), append(b.unmounted, reader.name(one))
		}
	}
}

// linkBuilds gives each build the dependencies of its parents and libraries. A build that
// another one needs is a library, unless it is known to be a program.
func (v *inventory) linkBuilds(files fs.FS, folders []string) {
	byName := map[string]*build{}
	for _, folder := range folders {
		b := v.builds[folder]
		if b.role != parent && exists(files, path.Join(folder, "Dockerfile")) {
			b.role = program
		}
		if b.role != program && b.name != "" {
			byName[strings.ReplaceAll(normal(b.name), "-", "")] = b // Gradle writes order-core as orderCore
		}
	}
	for _, folder := range folders {
		b := v.builds[folder]
		b.parts = []string{folder}
		for _, outer := range folders {
			if v.builds[outer].role == parent && outer != folder && within(outer, folder) && slices.ContainsFunc([]string{"pom.xml", "build.gradle", "build.gradle.kts"}, func(name string) bool { return exists(files, path.Join(folder, name)) }) {
				b.needs = append(b.needs, v.builds[outer].needs...)
			}
		}
		for i := 0; i < len(b.needs); i++ {
			if used := byName[strings.ReplaceAll(b.needs[i], "-", "")]; used != nil && !slices.Contains(b.parts, used.folder) {
				used.role, b.parts = max(used.role, library), append(b.parts, used.folder)
				b.needs = append(b.needs, slices.DeleteFunc(slices.Clone(used.needs), func(name string) bool { return slices.Contains(b.needs, name) })...)
			}
		}
	}
}

// users returns the services that a build is a part of.
func (v *inventory) users(folder string) []string {
	return slices.DeleteFunc(slices.Clone(v.services), func(service string) bool { return !slices.Contains(v.builds[service].parts, folder) })
}

// routesOf returns the routes of a service and its libraries.
func (v *inventory) routesOf(service string) (routes []string) {
	for _, part := range v.builds[service].parts {
		routes = append(routes, v.builds[part].routes...)
	}
	return routes
}

// serverOf returns the only service whose routes are most of a document's POST and PATCH operations, or "".
func (v *inventory) serverOf(files fs.FS, document string) (server string) {
	if len(v.services) == 0 {
		return ""
	}
	doc, err := openapi.ParseIn(files, document, []byte(head(files, document, openapi.MaxBytes+1)))
	if err != nil {
		return ""
	}
	parameter := regexp.MustCompile(`\{[^}]*\}`)
	shape := func(route string) string { return parameter.ReplaceAllString(strings.TrimSuffix(route, "/"), "*") }
	mutating := slices.DeleteFunc(doc.Operations, func(o openapi.Operation) bool { return o.Method != "POST" && o.Method != "PATCH" })
	for _, service := range v.services {
		routes, n := map[string]bool{}, 0
		for _, part := range v.builds[service].parts {
			for _, route := range slices.Concat(v.builds[part].routes, v.builds[part].unmounted) {
				routes[shape(route)] = true
			}
		}
		for _, o := range mutating {
			if routes[shape(o.Method+" "+o.Path)] {
				n++
			}
		}
		if 2*n > len(mutating) {
			if server != "" {
				return ""
			}
			server = service
		}
	}
	return server
}

// builtBy returns the services in other languages than Go that a file belongs to: the one that
// serves the document, those that the file's build is a part of, the one that its path names, or the only one.
func (v *inventory) builtBy(file string) []string {
	home := innermost(slices.Concat(slices.Collect(maps.Keys(v.builds)), v.modules), file)
	holder := innermost(v.services, file)
	users := v.users(home)
	switch isDocument := slices.Contains(v.documents, file); {
	case slices.Contains(v.services, home) && !v.isClient(home, file):
		return []string{home}
	case v.served[file] != "":
		return []string{v.served[file]}
	case v.isClient(".", file) || slices.Contains(v.modules, home) || isDocument && len(users) > 1:
		return nil
	case len(users) > 0:
		return users
	case holder != "" && isDocumentation(home): // the manifest of a generator of documentation
		return []string{holder}
	case home != "" && !slices.ContainsFunc(v.services, func(service string) bool { return within(home, service) }):
		return nil // another project, such as a front end
	case named(v.services, file) != "":
		return []string{named(v.services, file)}
	case len(v.services) == 1 && len(v.mains) == 0 && !isDocument:
		return v.services
	}
	return nil
}
