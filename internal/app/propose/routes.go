package propose

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A route is what one file says of an operation.
type route struct{ file, method, prefix, path string }

// A routeReader finds mutating routes in the text of other languages than Go. It misses routes that are computed.
type routeReader struct {
	patterns          map[string]*regexp.Regexp // by extension, with the groups prefix, or method and path
	method, parameter *regexp.Regexp
}

func newRouteReader() routeReader {
	const (
		text   = "[\"'`]"
		chars  = "[^\"'`$\\s]*"
		prefix = text + `(?P<prefix>` + chars + `)` + text
		quoted = text + `(?P<path>` + chars + `)` + text
		rooted = text + `(?P<path>(?:/` + chars + `)?)` + text
		method = `(?P<method>(?i:post|patch|put|delete))`
		value  = `\(\s*(?:(?:value|path)\s*[=:]\s*)?[\[{]?\s*`
	)
	decorated := `@Controller(?:\(\)|` + value + prefix + `)|@` + method + `(?:\(\)|` + value + quoted + `)`
	jvm := regexp.MustCompile(decorated + `|@RequestMapping` + value + prefix + `[\]}]?\s*(?:\)|,\s*(?:produces|consumes))|@` + method + `Mapping(?:` + value + quoted + `|\s|\(\s*(?:\)|produces|consumes))`)
	node := regexp.MustCompile(decorated + `|\b(?:app|server|fastify|\w*[rR]outer)\s*\.` + method + `(?:<[^()]*>)?\(\s*` + rooted)
	return routeReader{
		method:    regexp.MustCompile(method),
		parameter: regexp.MustCompile(`\{(\w+)[^}]*\}|<(?:\w+:)?(\w+)>|\B:(\w+)`),
		patterns: map[string]*regexp.Regexp{
			".java": jvm, ".kt": jvm, ".ts": node, ".js": node, ".mjs": node,
			".py": regexp.MustCompile(`(?:APIRouter|Blueprint)\([^)]*?prefix\s*=\s*` + prefix + `|@\w+\.` + method + `\(\s*` + rooted +
				`|@\w+\.route\(\s*` + rooted + `[^)]*methods\s*=\s*[\[({](?P<method>[^\])}]+)`),
			".cs": regexp.MustCompile(`(?:MapGroup|\[Route)\(` + prefix + `|\.Map` + method + `\(\s*` + quoted + `|\[Http` + method + `(?:\]|\(` + quoted + `)`),
			".rb": regexp.MustCompile(`(?m)^\s*` + method + `[ (]+` + quoted),
		},
	}
}

// isSource reports whether routes are looked for in a file.
func isSource(name string) bool {
	return hasSegment(path.Ext(name), ".java .kt .ts .js .mjs .py .cs .rb") && !hasSegment(strings.NewReplacer(".", "/", "_", "/").Replace(name), "test tests spec min")
}

// routes returns the routes of a file, each with the last prefix before it, and the last prefix of all.
func (r routeReader) routes(file, text string) (routes []route, prefix string) {
	pattern, lower := r.patterns[strings.ToLower(path.Ext(file))], strings.ToLower(text)
	mayMatch := slices.ContainsFunc([]string{"post", "patch", "put", "delete", "prefix"}, func(word string) bool { return strings.Contains(lower, word) })
	if !mayMatch || strings.Contains(text, "@FeignClient") || strings.Contains(text, "@Client") {
		return nil, ""
	}
	controller := strings.ToLower(strings.TrimSuffix(path.Base(file), "Controller.cs"))
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		found := map[string]string{}
		for i, name := range pattern.SubexpNames() {
			found[name] = cmp.Or(found[name], match[i])
		}
		if found["method"] == "" {
			prefix = strings.ReplaceAll(found["prefix"], "[controller]", controller)
		}
		for _, method := range r.method.FindAllString(found["method"], -1) {
			routes = append(routes, route{file, strings.ToUpper(method), prefix, found["path"]})
		}
	}
	return routes, prefix
}

// name returns a name such as "POST /orders/{id}", or "" if no part of the path is known.
// A last slash is kept where the usual frameworks take the path without it for another.
func (r routeReader) name(one route) string {
	if one.prefix+one.path == "" {
		return ""
	}
	whole := path.Join("/", one.prefix, one.path)
	if whole != "/" && strings.HasSuffix(one.path, "/") && hasSegment(path.Ext(one.file), ".py .java .kt") {
		whole += "/"
	}
	return one.method + " " + r.parameter.ReplaceAllString(whole, "{$1$2$3}")
}
