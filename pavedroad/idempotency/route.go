package idempotency

import (
	"net/http"
	"strings"
)

// patternHost returns the host of a pattern of the form [METHOD ][HOST]/[PATH].
func patternHost(pattern string) string {
	before, _, isPath := strings.Cut(pattern, "/")
	if !isPath {
		return ""
	}
	return before[strings.LastIndexAny(before, " \t")+1:]
}

// A storedRoute is the endpoint of a record that Wrap wrote. The zero value stands for a name
// of another form, whose route may be any.
type storedRoute struct{ method, host, path string }

func parseRoute(endpoint string) storedRoute {
	method, pattern, _ := strings.Cut(endpoint, " ")
	host, path, isPath := strings.Cut(pattern, "/")
	if !isPath || method != strings.ToUpper(method) || strings.Contains(host, " ") {
		return storedRoute{}
	}
	return storedRoute{method, host, "/" + path}
}

func (s storedRoute) servesHost(host string) bool { return s.host == "" || s.host == host }

// servesPath reports whether a router may have sent the request's method and path to the route.
func (s storedRoute) servesPath(r *http.Request) bool {
	return s == storedRoute{} || s.method == r.Method && (s.matches(r.URL.EscapedPath()) || s.matches(targetOf(r).EscapedPath()))
}

// matches knows the wildcards of net/http and chi.
func (s storedRoute) matches(path string) bool {
	patterns, segments := strings.Split(s.path, "/"), strings.Split(path, "/")
	for i, pattern := range patterns {
		switch {
		case i == len(segments):
			return false
		case i == len(patterns)-1 && (pattern == "" || strings.HasSuffix(pattern, "*") || strings.HasSuffix(pattern, "...}")):
			return true
		case pattern == "{$}" && segments[i] != "", pattern != segments[i] && !strings.Contains(pattern, "{"):
			return false
		}
	}
	return len(patterns) == len(segments)
}
