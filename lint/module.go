package lint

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
func (o Options) Unaffected(modules []string) []string {
	left, changed := map[string]bool{}, map[string]bool{} // by absolute folder
	for _, module := range modules {
		left[o.absolute(module)] = true
	}
	for _, file := range o.Changed {
		dir := filepath.Dir(o.absolute(file))
		if own := o.nearest(dir, "go.mod"); own != "" {
			changed[filepath.Dir(own)] = true
		}
		for module := range left {
			isWorkspace := filepath.Base(file) == "go.work" && isBelow(module, dir)
			isVendored := isBelow(dir, filepath.Join(module, "vendor"))
			if isWorkspace || isVendored {
				changed[module] = true
			}
		}
		if filepath.Base(file) == "go.mod" { // which may be gone
			changed[dir] = true
		}
	}
	byPath := map[string]string{} // the folder of each module, by the path in its module directive
	for _, module := range union(slices.Collect(maps.Keys(left)), slices.Collect(maps.Keys(changed))) {
		if words := o.words(module); slices.Contains(words[:max(len(words)-1, 0)], "module") {
			byPath[words[slices.Index(words, "module")+1]] = module
		}
	}
	maps.DeleteFunc(left, func(module string, _ bool) bool { return changed[module] })
	// Remove the modules that use a changed module, directly or not. The modules that are left are unaffected.
	users := map[string][]string{}
	for module := range left {
		for _, used := range o.uses(module, byPath) {
			users[used] = append(users[used], module)
		}
	}
	for queue := slices.Collect(maps.Keys(changed)); len(queue) > 0; queue = queue[1:] {
		for _, user := range users[queue[0]] {
			if left[user] {
				delete(left, user)
				queue = append(queue, user)
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(modules), func(module string) bool { return !left[o.absolute(module)] })
}

// uses returns the folders of the modules whose source a module is built with.
func (o Options) uses(module string, byPath map[string]string) []string {
	used := o.replacements(filepath.Join(module, "go.mod"))
	work := os.Getenv("GOWORK")
	if work == "" || work == "auto" {
		work = o.nearest(module, "go.work")
	}
	if work == "" || work == "off" {
		return used
	}
	o.Dir = module
	paths := o.words(module)
	for _, s := range o.sources() { // a workspace needs no require directive
		paths = append(paths, s.imports...)
	}
	for _, importPath := range paths {
		used = append(used, byPath[longestPrefix(importPath, func(prefix string) bool { return byPath[prefix] != "" })])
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

// MayDeclare reports whether a function, such as (*example.com/bus.Client).Send, belongs to a module that the
// go.mod of a module in some declares or requires. The list all holds all modules of the repository.
// The function's module is the longest prefix of its import path that any of their go.mod files names.
func (o Options) MayDeclare(function string, some, all []string) bool {
	named := map[string]bool{} // each word of any go.mod; true if the go.mod of a module in some has it
	for _, module := range all {
		for _, word := range o.words(o.absolute(module)) {
			named[word] = named[word] || slices.Contains(some, module)
		}
	}
	importPath := strings.TrimLeft(function[:max(strings.LastIndexByte(strings.Split(function, ")")[0], '.'), 0)], "(*")
	if module := longestPrefix(importPath, func(prefix string) bool { _, ok := named[prefix]; return ok }); module != "" {
		return named[module]
	}
	return len(some) > 0 && !strings.Contains(strings.Split(importPath, "/")[0], ".") // the standard library
}

// words returns the words of a module's go.mod, without comments and quotes.
func (o Options) words(module string) (words []string) {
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

func isBelow(name, dir string) bool {
	return name == dir || strings.HasPrefix(name, dir+string(filepath.Separator))
}
