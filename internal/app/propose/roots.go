package propose

import (
	"path"
	"slices"
	"strings"
)

// roots returns the folders of possible services, sorted: Go modules with a main package, or their
// parts if several have a main package and migrations or OpenAPI, services in other languages, and
// folders of OpenAPI documents that belong to none of them.
func (v *inventory) roots() []string {
	var roots []string
	for _, module := range v.modules {
		mains := slices.DeleteFunc(slices.Clone(v.mains), func(main string) bool { return v.moduleOf(main) != module })
		if len(mains) == 0 {
			continue
		}
		var parts []string
		for _, file := range slices.Concat(v.documents, v.migrations) {
			if v.moduleOf(file) != module {
				continue
			}
			for !slices.ContainsFunc(mains, func(main string) bool { return within(file, main) }) {
				file = path.Dir(file)
			}
			if file != module && !slices.Contains(parts, file) {
				parts = append(parts, file)
			}
		}
		if len(parts) < 2 {
			parts = []string{module}
		}
		roots = append(roots, parts...)
	}
	roots = append(roots, v.services...)
	programs := slices.Clone(roots)
	for _, document := range v.documents {
		folder := path.Dir(document)
		for folder != "." && isDocumentation(folder) {
			folder = path.Dir(folder)
		}
		if len(programs) > 0 && hasSegment(folder, "doc docs documentation") { // the folder describes the programs
			continue
		}
		holdsProgram := slices.ContainsFunc(programs, func(root string) bool { return within(folder, root) })
		if v.moduleOf(document) == "" && !holdsProgram && named(programs, document) == "" && !v.isClient(".", document) && v.builtBy(document) == nil {
			roots = append(roots, folder)
		}
	}
	slices.Sort(roots)
	return slices.Compact(roots)
}

// moduleOf returns the Go module that holds a path, or "" if there is none or a project in
// another language lies between.
func (v *inventory) moduleOf(file string) string {
	module, project := innermost(v.modules, file), innermost(v.projects, file)
	if project != "" && !within(project, module) {
		return ""
	}
	return module
}

// isClient reports whether a file belongs to a client below a service's folder.
func (v *inventory) isClient(root, file string) bool {
	generated := innermost(v.generated, file)
	return generated != "" && !within(generated, root) || hasSegment(path.Dir(strings.TrimPrefix(file, root+"/")), "client clients sdk sdks")
}

// ownerOf returns the service that a file belongs to, or "": the one that holds the file, the one
// that its path names, or the only one. The files of a library belong to none.
func (v *inventory) ownerOf(roots []string, file string) string {
	root, module := innermost(roots, file), v.moduleOf(file)
	if module != "" && !slices.ContainsFunc(roots, func(root string) bool { return within(module, root) }) {
		return ""
	}
	if module == "" && root != "" && v.moduleOf(root) != "" { // a project in another language inside the service
		return ""
	}
	if root == "" {
		root = named(roots, file)
	}
	if root == "" && len(roots) == 1 && v.moduleOf(roots[0]) != "" {
		root = roots[0]
	}
	if root == "" || v.isClient(root, file) {
		return ""
	}
	return root
}

// named returns the only root whose folder name is a folder or the stem of a path, or "".
func named(roots []string, file string) string {
	found := ""
	for _, root := range roots {
		if hasSegment(strings.ReplaceAll(file, ".", "/"), strings.ToLower(path.Base(root))) {
			if found != "" {
				return ""
			}
			found = root
		}
	}
	return found
}
