package propose

import (
	"cmp"
	"path"
	"regexp"
	"strings"
)

// A routeReader finds POST and PATCH routes in the text of other languages than Go. It misses
// routes that are computed, and prefixes that another file adds.
type routeReader struct {
	patterns  map[string]*regexp.Regexp // by extension, with the groups prefix, or method and path
	parameter *regexp.Regexp
}

func newRouteReader() routeReader {
	const (
		text   = "[\"'`]"
		chars  = "[^\"'`$\\s]*"
		prefix = text + `(?P<prefix>` + chars + `)` + text
		route  = text + `(?P<path>` + chars + `)` + text
		rooted = text + `(?P<path>(?:/` + chars + `)?)` + text
		method = `(?P<method>(?i:post|patch))`
		value  = `\(\s*(?:(?:value|path)\s*[=:]\s*)?[\[{]?\s*`
	)
	decorated := `@Controller(?:\(\)|` + value + prefix + `)|@` + method + `(?:\(\)|` + value + route + `)`
	jvm := regexp.MustCompile(decorated + `|@RequestMapping` + value + prefix + `[\]}]?\s*(?:\)|,\s*(?:produces|consumes))|@` + method + `Mapping(?:` + value + route + `|\s|\(\s*(?:\)|produces|consumes))`)
	node := regexp.MustCompile(decorated + `|\b(?:app|server|fastify|\w*[rR]outer)\s*\.` + method + `(?:<[^()]*>)?\(\s*` + rooted)
	return routeReader{
		parameter: regexp.MustCompile(`\{(\w+)[^}]*\}|<(?:\w+:)?(\w+)>|\B:(\w+)`),
		patterns: map[string]*regexp.Regexp{
			".java": jvm, ".kt": jvm, ".ts": node, ".js": node, ".mjs": node,
			".py": regexp.MustCompile(`(?:APIRouter|Blueprint)\([^)]*?prefix\s*=\s*` + prefix + `|@\w+\.` + method + `\(\s*` + rooted +
				`|@\w+\.route\(\s*` + rooted + `[^)]*methods\s*=[^)]*?` + method),
			".cs": regexp.MustCompile(`(?:MapGroup|\[Route)\(` + prefix + `|\.Map` + method + `\(\s*` + route + `|\[Http` + method + `(?:\]|\(` + route + `)`),
			".rb": regexp.MustCompile(`(?m)^\s*` + method + `[ (]+` + route),
		},
	}
}

// isSource reports whether routes are looked for in a file.
func isSource(name string) bool {
	return hasSegment(path.Ext(name), ".java .kt .ts .js .mjs .py .cs .rb") && !hasSegment(strings.NewReplacer(".", "/", "_", "/").Replace(name), "test tests spec min")
}

// routes returns routes such as "POST /orders/{id}". Each has the last prefix before it in the file.
func (r routeReader) routes(file, text string) (routes []string) {
	pattern, prefix := r.patterns[strings.ToLower(path.Ext(file))], ""
	lower := strings.ToLower(text)
	if !strings.Contains(lower, "post") && !strings.Contains(lower, "patch") || strings.Contains(text, "@FeignClient") || strings.Contains(text, "@Client") {
		return nil
	}
	controller := strings.ToLower(strings.TrimSuffix(path.Base(file), "Controller.cs"))
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		found := map[string]string{}
		for i, name := range pattern.SubexpNames() {
			found[name] = cmp.Or(found[name], match[i])
		}
		switch {
		case found["method"] == "":
			prefix = strings.ReplaceAll(found["prefix"], "[controller]", controller)
		case prefix+found["path"] != "":
			routes = append(routes, strings.ToUpper(found["method"])+" "+r.parameter.ReplaceAllString(path.Join("/", prefix, found["path"]), "{$1$2$3}"))
		}
	}
	return routes
}
