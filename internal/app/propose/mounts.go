package propose

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A mount puts the routes of a file below a prefix.
type mount struct {
	parent   string // the file that does so
	prefix   string
	replaces bool // Flask drops the prefix of the blueprint
}

// mounts finds the prefixes that one file of a Python or JavaScript build adds to the routes of another.
type mounts struct {
	files   fs.FS
	sources []string
	of      map[string][]mount // by the file that is mounted
	global  string             // of NestJS
}

func newMounts(files fs.FS, sources []string) *mounts {
	return &mounts{files: files, sources: sources, of: map[string][]mount{}}
}

// read records the mounts in a file, whose own router has a prefix.
func (m *mounts) read(file, text, own string) {
	const (
		arguments = `(?:[^()]|\([^()]*\))*`
		value     = `(?P<prefix>["'][^"']*["']|[\w.]+)`
		parent    = `(?m)^[ \t]*(?P<parent>\w+)\.`
	)
	var pattern string
	switch ext := path.Ext(file); {
	case ext == ".py" && (strings.Contains(text, ".include_router(") || strings.Contains(text, ".register_blueprint(")):
		pattern = parent + `(?:include_router|register_blueprint)\(\s*(?P<child>[\w.]+)(?:` + arguments + `prefix\s*=\s*` + value + `\s*[,)])?`
	case hasSegment(ext, ".ts .js .mjs") && (strings.Contains(text, ".use(") || strings.Contains(text, ".setGlobalPrefix(")):
		pattern = parent + `use\(\s*(?:` + value + `\s*,(?:` + arguments + `,)?\s*)?(?P<child>\w+|require\(["'][^"']+["']\))\s*\)`
		for _, prefix := range groups(`(?m)^\s*\w+\.setGlobalPrefix\(\s*`+value, text) {
			m.global = m.evaluate(prefix)
		}
	default:
		return
	}
	call := regexp.MustCompile(pattern)
	for _, match := range call.FindAllStringSubmatch(text, -1) {
		group := func(name string) string { return match[call.SubexpIndex(name)] }
		one := mount{parent: file, prefix: m.evaluate(group("prefix"))}
		if one.replaces = one.prefix != "" && strings.Contains(match[0], "register_blueprint"); group("parent") != "app" {
			one.prefix = own + one.prefix
		}
		if child := m.imported(file, text, group("child")); child != "" && !slices.Contains(m.of[child], one) {
			m.of[child] = append(m.of[child], one)
		}
	}
}

// evaluate returns a string, or the only path that the build assigns to a name, or "".
func (m *mounts) evaluate(expression string) string {
	if text := strings.Trim(expression, `"'`); text != expression || text == "" {
		return text
	}
	name := expression[strings.LastIndex(expression, ".")+1:]
	var values []string
	for _, file := range m.sources {
		if text := head(m.files, file, 1<<20); name != "" && strings.Contains(text, name) {
			values = append(values, groups(`(?m)^\s*(?:export |const )*`+name+`\s*(?::\s*\w+\s*)?=\s*["'](/[^"']*)["'];?\s*$`, text)...)
		}
	}
	if values = slices.Compact(values); len(values) != 1 {
		return ""
	}
	return values[0]
}

// imported returns the only source from which a file imports a router, or "".
func (m *mounts) imported(file, text, router string) string {
	name, member, _ := strings.Cut(router, ".")
	var module string // a path without an extension; an absolute import of Python is the end of one
	if path.Ext(file) == ".py" {
		found := regexp.MustCompile(`(?m)^\s*from (\.*)([\w.]*) import (?:\([^)]*?|.*?)\b(?:(\w+) as )?` + name + `\b`).FindStringSubmatch(text)
		if found == nil {
			return ""
		}
		module = strings.ReplaceAll(found[2], ".", "/")
		if member != "" {
			module = path.Join(module, cmp.Or(found[3], name))
		}
		if found[1] != "" {
			module = path.Join(path.Dir(file), strings.Repeat("../", len(found[1])-1), module)
		}
	} else if found := groups(`^require\(["'](\.[^"']*?)(?:\.m?js)?["']`, router); found != nil {
		module = path.Join(path.Dir(file), found[0])
	} else if found := groups(`\b`+regexp.QuoteMeta(name)+`\b[\w\s,}]*(?:from|=\s*require\()\s*["'](\.[^"']*?)(?:\.m?js)?["']`, text); found != nil {
		module = path.Join(path.Dir(file), found[0])
	}
	candidates := slices.DeleteFunc(slices.Clone(m.sources), func(source string) bool {
		stem := "/" + strings.TrimSuffix(source, path.Ext(source))
		return !slices.ContainsFunc([]string{"", "/index", "/__init__"}, func(end string) bool { return strings.HasSuffix(stem, "/"+module+end) })
	})
	if module == "" || len(candidates) != 1 {
		return ""
	}
	return candidates[0]
}

// place adds to a route the prefixes above its file, as far as each file is mounted once.
func (m *mounts) place(one route) route {
	seen := map[string]bool{}
	for file := one.file; len(m.of[file]) == 1 && !seen[file]; file = m.of[file][0].parent {
		above := m.of[file][0]
		if seen[file] = true; above.replaces && file == one.file {
			one.prefix = ""
		}
		one.prefix = path.Join(above.prefix, one.prefix)
	}
	one.prefix = path.Join(m.global, one.prefix)
	return one
}
