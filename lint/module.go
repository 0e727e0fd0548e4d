package lint

// This file reads go.mod and go.work files, to tell how the modules of a repository depend on each other.

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Unaffected returns the modules whose results the files of o.Changed cannot alter. Such a module holds
// no changed file, and uses no changed module through a replace directive or a workspace.
// Modules are folders relative to o.Root. Unaffected runs no go command.
// If o.Changed is nil, the packages that o.Packages matches count as changed.
func (o Options) Unaffected(modules []string) []string {
	if o.Changed == nil || slices.ContainsFunc(o.Changed, o.isRemovedFile) {
		goMods, allMatch := o.matchingModules(modules)
		if !allMatch { // only the analysis of all modules proves that a pattern has no match
			return nil
		} else if o.Changed == nil {
			o.Changed = goMods
		}
	}
	all := map[string]bool{} // these sets hold absolute folders
	for _, module := range modules {
		all[o.absolute(module)] = true
	}
	changed := o.changedModules(all)
	byPath := o.foldersByModulePath(union(slices.Collect(maps.Keys(all)), slices.Collect(maps.Keys(changed))))
	users := map[string][]string{} // for each module, the unchanged modules that use it directly
	for module := range all {
		if changed[module] {
			continue
		}
		for _, used := range o.uses(module, byPath) {
			users[used] = append(users[used], module)
		}
	}
	// A change spreads from each module to its users.
	affected := maps.Clone(changed)
	for queue := slices.Collect(maps.Keys(changed)); len(queue) > 0; queue = queue[1:] {
		for _, user := range users[queue[0]] {
			if !affected[user] {
				affected[user] = true
				queue = append(queue, user)
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(modules), func(module string) bool { return affected[o.absolute(module)] })
}

// changedModules returns the folders of the modules that hold a file of o.Changed. The result also
// includes each of the given modules whose go.work or vendor folder has changed.
func (o Options) changedModules(modules map[string]bool) map[string]bool {
	changed := map[string]bool{}
	for _, file := range o.Changed {
		dir := filepath.Dir(o.absolute(file))
		if goMod := o.nearest(dir, "go.mod"); goMod != "" {
			changed[filepath.Dir(goMod)] = true
		}
		if filepath.Base(file) == "go.mod" { // the search above misses a deleted go.mod
			changed[dir] = true
		}
		for module := range modules {
			isWorkspace := filepath.Base(file) == "go.work" && isBelow(module, dir)
			isVendored := isBelow(dir, filepath.Join(module, "vendor"))
			if isWorkspace || isVendored {
				changed[module] = true
			}
		}
	}
	return changed
}

// foldersByModulePath maps the path in the module directive of each folder's go.mod to that folder.
func (o Options) foldersByModulePath(folders []string) map[string]string {
	byPath := map[string]string{}
	for _, folder := range folders {
		byPath[o.modulePath(folder)] = folder
	}
	delete(byPath, "")
	return byPath
}

func (o Options) modulePath(folder string) string {
	words := o.goModWords(folder)
	if i := slices.Index(words, "module"); i >= 0 && i+1 < len(words) {
		return words[i+1]
	}
	return ""
}

// uses returns the folders of the modules whose source a module is built with: the targets of replace
// directives and, in a workspace, the modules of byPath that the module requires or imports.
func (o Options) uses(module string, byPath map[string]string) []string {
	used := o.replacements(filepath.Join(module, "go.mod"))
	work := os.Getenv("GOWORK")
	if work == "" || work == "auto" {
		work = o.nearest(module, "go.work")
	}
	if work == "" || work == "off" {
		return used
	}
	o.Dir = module                  // o is a copy; sources lists the files below Dir
	paths := o.goModWords(module)   // the required module paths are among these words
	for _, s := range o.sources() { // a workspace needs no require directive
		paths = append(paths, s.imports...)
	}
	isModulePath := func(prefix string) bool { return byPath[prefix] != "" }
	for _, importPath := range paths {
		folder := byPath[longestPrefix(importPath, isModulePath)] // "" for a foreign path, which equals no module's folder
		used = append(used, folder)
	}
	return union(used, o.replacements(work))
}

// replacements returns the folders that the replace directives of a go.mod or go.work name.
func (o Options) replacements(file string) (folders []string) {
	for line := range strings.Lines(string(o.read(file))) {
		line, _, _ = strings.Cut(line, "//")
		_, target, _ := strings.Cut(line, "=>")
		switch target = strings.Trim(strings.TrimSpace(target), "\"`"); {
		case filepath.IsAbs(target):
			folders = append(folders, filepath.Clean(target))
		case strings.HasPrefix(target, "."):
			folders = append(folders, filepath.Join(filepath.Dir(file), target))
		}
	}
	return folders
}

// MayDeclare reports whether the builds of some modules may contain a function, such as
// (*example.com/bus.Client).Send. They may if one of their go.mod files declares or requires the function's module.
//
// The list all holds all modules of the repository, and some is a part of that list. The function's module
// is the longest prefix of its import path that a go.mod of all mentions.
func (o Options) MayDeclare(function string, some, all []string) bool {
	inAll, inSome := map[string]bool{}, map[string]bool{} // the words of the go.mod files, which include the module paths
	for _, module := range all {
		for _, word := range o.goModWords(o.absolute(module)) {
			inAll[word] = true
			inSome[word] = inSome[word] || slices.Contains(some, module)
		}
	}
	importPath := importPathOf(function)
	if module := longestPrefix(importPath, func(prefix string) bool { return inAll[prefix] }); module != "" {
		return inSome[module]
	}
	firstElement, _, _ := strings.Cut(importPath, "/")
	isStandardLibrary := !strings.Contains(firstElement, ".")
	return isStandardLibrary && len(some) > 0
}

// importPathOf returns example.com/bus for both example.com/bus.Emit and (*example.com/bus.Client).Send.
func importPathOf(function string) string {
	qualified, _, _ := strings.Cut(function, ")")
	dot := max(strings.LastIndexByte(qualified, '.'), 0)
	return strings.TrimLeft(qualified[:dot], "(*")
}

// goModWords returns the words of the go.mod in a folder, without comments and quotes.
func (o Options) goModWords(module string) (words []string) {
	for line := range strings.Lines(string(o.read(filepath.Join(module, "go.mod")))) {
		line, _, _ = strings.Cut(line, "//")
		words = append(words, strings.FieldsFunc(line, func(c rune) bool { return strings.ContainsRune(" \t\r\n\"`()\ufeff", c) })...)
	}
	return words
}

// longestPrefix returns the import path or its nearest parent that passes a test, or "".
func longestPrefix(importPath string, passes func(string) bool) string {
	for importPath != "" && !passes(importPath) {
		importPath = importPath[:max(strings.LastIndexByte(importPath, '/'), 0)]
	}
	return importPath
}

// nearest returns the file of that name in a folder or its nearest parent, or "".
func (o Options) nearest(dir, name string) string {
	for ; o.read(filepath.Join(dir, name)) == nil; dir = filepath.Dir(dir) {
		if dir == filepath.Dir(dir) {
			return ""
		}
	}
	return filepath.Join(dir, name)
}

// absolute is the inverse of [Options.relative].
func (o Options) absolute(name string) string {
	name = filepath.FromSlash(name)
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(o.Root, name)
}

// isBelow reports whether a path is the folder dir or lies inside it.
func isBelow(name, dir string) bool {
	return name == dir || strings.HasPrefix(name, dir+string(filepath.Separator))
}
