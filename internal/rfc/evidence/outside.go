package evidence

import (
	"bytes"
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// This file finds the parts of a service that lie outside its folder. In doubt, a part is taken.

// addAround takes the nearest build around the service, the files and build settings further up, the modules
// of the workspace that the service uses, and what has the service's name elsewhere.
func (w *walk) addAround() (err error) {
	build, workspace := "", ""
	for dir := w.folder; err == nil; dir = path.Dir(dir) {
		entries, _ := fs.ReadDir(w.FS, dir)
		if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return !e.IsDir() && isManifest(e.Name()) }) {
			if build == "" {
				err, build = w.addFolder(dir, true), dir
			} else {
				workspace = dir
			}
		}
		for _, e := range entries {
			switch name := path.Join(dir, e.Name()); {
			case w.own:
			case e.IsDir() && matches(e.Name(), "gradle buildSrc build-logic .mvn"):
				err = cmp.Or(err, w.addFolder(name, false))
			case !e.IsDir() && !isAside(name, false, true):
				err = cmp.Or(err, w.addFile(name, e))
			}
		}
		if dir == path.Dir(dir) {
			break
		}
	}
	var modules []string
	own := path.Base(cmp.Or(build, w.folder))
	w.search(".", searchDepth, func(name string, e fs.DirEntry) {
		switch dir := path.Dir(name); {
		case e.IsDir() && e.Name() == own && !w.own:
			err = cmp.Or(err, w.addFolder(name, false))
		case e.IsDir():
		case isManifest(e.Name()) && workspace != "" && below(dir, workspace) && !below(w.folder, dir):
			modules = append(modules, dir)
		case !w.own && isNamedAfter(e.Name(), own):
			err = cmp.Or(err, w.addFile(name, e))
		}
	})
	if workspace != "" {
		err = cmp.Or(err, w.addModules(append(slices.Compact(modules), w.submodulesIn(workspace)...)))
	}
	return err
}

// isNamedAfter reports whether a file has the name of a service. Configuration may have further words, as values-orders.yaml does.
func isNamedAfter(base, service string) bool {
	words := func(name string) string {
		return "-" + strings.ReplaceAll(strings.ReplaceAll(name, ".", "-"), "_", "-") + "-"
	}
	return strings.TrimSuffix(base, path.Ext(base)) == service ||
		strings.Contains(words(base), words(service)) && matches(base, "*.yaml *.yml *.toml *.properties *.conf *.env .env.* *.tf *.tfvars")
}

// searchDepth is how many folders below the repository's root a module or a namesake is looked for.
const searchDepth = 5

// search calls found for each entry below a folder, except for those of services and of folders already taken.
func (w *walk) search(dir string, depth int, found func(name string, e fs.DirEntry)) {
	entries, _ := fs.ReadDir(w.FS, dir)
	if w.visited[dir] || !below(w.folder, dir) && slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return w.isForeign(dir, e.Name()) }) {
		return
	}
	for _, e := range entries {
		name := path.Join(dir, e.Name())
		if isAside(name, e.IsDir(), true) || w.git.Submodules[name] != "" {
			continue
		}
		if !below(w.folder, name) {
			found(name, e)
		}
		if e.IsDir() && depth > 0 {
			w.search(name, depth-1, found)
		}
	}
}

// addModules takes the modules whose name stands in a manifest of the service or of a module already taken.
func (w *walk) addModules(modules []string) error {
	declaration := regexp.MustCompile(`(?s)<parent>.*?</parent>|(?:\bname"?\s*[:=]\s*["']|<artifactId>)([^"'<]+)`)
	names := map[string][][]byte{}
	for _, module := range modules {
		names[module] = [][]byte{folded([]byte(path.Base(module)))}
		for file := range strings.FieldsSeq("package.json pom.xml pyproject.toml setup.py Cargo.toml composer.json") {
			text, _ := fs.ReadFile(w.FS, path.Join(module, file)) // the folder's name remains
			found := declaration.FindAllSubmatch(text, 2)
			if i := slices.IndexFunc(found, func(match [][]byte) bool { return match[1] != nil }); i >= 0 {
				names[module] = append(names[module], folded(found[i][1]))
			}
		}
	}
	for i := 0; i < len(w.manifests); i++ {
		text := folded(w.manifests[i])
		for _, module := range modules {
			if slices.ContainsFunc(names[module], func(name []byte) bool { return bytes.Contains(text, name) }) {
				if err := w.addFolder(module, false); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// folded returns the same text for key-store, key_store and keyStore.
func folded(text []byte) []byte {
	return slices.DeleteFunc(bytes.ToLower(text), func(c byte) bool { return c == '-' || c == '_' })
}

// addCopied takes what a Dockerfile copies from outside the service. The file does not name the context of
// its build. A source that lies further up shows a wider one, and so does the path of the file's own folder.
func (w *walk) addCopied(dockerfile string, text []byte) (err error) {
	home := path.Dir(dockerfile)
	context, whole := home, false
	for dir := home; dir != "."; {
		dir = path.Dir(dir)
		own := strings.ReplaceAll(regexp.QuoteMeta(Relative(dir, home)), "/", `[/\\.]+`) // a module's name has dots
		if found, _ := regexp.Match(`(^|\W)`+own+`(\W|$)`, text); found {
			context = dir
		}
	}
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\\\n", " ")) {
		words := strings.FieldsFunc(line, func(c rune) bool { return strings.ContainsRune(" \t\n[]\",", c) })
		if len(words) < 3 || !matches(strings.ToUpper(words[0]), "COPY ADD") || strings.Contains(line, "--from=") {
			continue
		}
		for _, source := range words[1 : len(words)-1] {
			whole = whole || slices.Contains([]string{".", "/", "*"}, path.Clean(source))
			dir, to := w.locate(dockerfile, source)
			if to != "" && below(context, dir) {
				context = dir
			}
			if to != "" && !w.visited[dir] && !below(dockerfile, to) {
				err = cmp.Or(err, w.add(to))
			}
		}
	}
	if whole && !w.own {
		err = cmp.Or(err, w.addFolder(context, true))
	}
	return err
}

// addMapped takes the folders that a tsconfig names, as its paths and references do. A name starts at the
// file's folder. Only one in paths starts at baseUrl, which a file that is extended may set to any folder above.
func (w *walk) addMapped(config string, text []byte) (err error) {
	home, inherits := path.Dir(config), bytes.Contains(text, []byte(`"extends"`))
	var bases []string
	paths := regexp.MustCompile(`"paths"\s*:\s*\{("[^"]*"|[^"}])*`).FindAll(text, -1)
	for _, m := range regexp.MustCompile(`"baseUrl"\s*:\s*"([^"]*)"`).FindAllSubmatch(text, -1) {
		bases = append(bases, path.Join(home, string(m[1])))
	}
	for _, quoted := range regexp.MustCompile(`"[\w.-]+/[^"]*"`).FindAll(text, -1) {
		source := strings.Trim(string(quoted), `"`)
		if matches(path.Base(source), "*.json *.[jt]s *.[jt]sx *.[mc][jt]s") {
			source = path.Dir(source)
		}
		dir, to := w.locate(config, source)
		mapped := bytes.Contains(slices.Concat(paths...), quoted) && (inherits || slices.Contains(bases, dir))
		if to != "" && (dir == home || mapped) && !below(config, to) && w.listed(to).IsDir() {
			err = cmp.Or(err, w.addFolder(to, false))
		}
	}
	return err
}

// locate returns the nearest folder above a file that has a source, and the source's path there, or "".
// A pattern stands for the folder in which it starts.
func (w *walk) locate(file, source string) (dir, to string) {
	if i := strings.IndexAny(source, "*?$"); i >= 0 {
		source = path.Dir(source[:i+1])
	}
	for dir = file; dir != "." && path.Clean(source) != "."; {
		if dir = path.Dir(dir); w.listed(path.Join(dir, source)) != nil {
			return dir, path.Join(dir, source)
		}
	}
	return "", ""
}
