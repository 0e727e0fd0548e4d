package rest

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// An action answers a request with a value to encode, or with nil for no content.
type action func(*request) (any, error)

type route struct {
	method  string
	pattern []string // "*" matches any segment
	serve   action
}

// table lists the routes; the most frequent comes first.
func (h *handler) table() []route {
	on := func(method, pattern string, serve action) route {
		return route{method, strings.FieldsFunc(pattern, func(r rune) bool { return r == '/' }), serve}
	}
	return []route{
		on("GET", "/schemas/ids/*", h.schemaByID),
		on("GET", "/schemas/ids/*/schema", h.textByID),
		on("GET", "/schemas/ids/*/subjects", h.subjectsOfID),
		on("GET", "/schemas/ids/*/versions", h.versionsOfID),
		on("GET", "/schemas/guids/*", h.schemaByGUID),
		on("GET", "/schemas/guids/*/ids", h.idsOfGUID),
		on("GET", "/schemas/types", constant([]string{"JSON", "PROTOBUF", "AVRO"})),
		on("GET", "/schemas", h.listSchemas),

		on("GET", "/subjects", h.listSubjects),
		on("POST", "/subjects/*", h.lookup),
		on("DELETE", "/subjects/*", h.deleteSubject),
		on("GET", "/subjects/*/metadata", h.withMetadata),
		on("GET", "/subjects/*/versions", h.listVersions),
		on("POST", "/subjects/*/versions", h.register),
		on("GET", "/subjects/*/versions/*", h.getVersion),
		on("DELETE", "/subjects/*/versions/*", h.deleteVersion),
		on("GET", "/subjects/*/versions/*/schema", h.getText),
		on("GET", "/subjects/*/versions/*/referencedby", h.referencedBy),
		on("POST", "/compatibility/subjects/*/versions", h.check),
		on("POST", "/compatibility/subjects/*/versions/*", h.check),

		on("GET", "/config", h.getConfig),
		on("PUT", "/config", audited(h.setConfig, h.configInForce)),
		on("DELETE", "/config", audited(h.deleteConfig, h.configInForce)),
		on("GET", "/config/*", h.getConfig),
		on("PUT", "/config/*", audited(h.setConfig, h.configInForce)),
		on("DELETE", "/config/*", audited(h.deleteConfig, h.configInForce)),
		on("GET", "/mode", h.getMode),
		on("PUT", "/mode", h.setMode),
		on("DELETE", "/mode", audited(h.deleteMode, h.modeInForce)),
		on("GET", "/mode/*", h.getMode),
		on("PUT", "/mode/*", h.setMode),
		on("DELETE", "/mode/*", audited(h.deleteMode, h.modeInForce)),
		on("GET", "/contexts", h.listContexts),
		on("DELETE", "/contexts/*", h.deleteContext),

		on("GET", "/backup", h.backup),
		on("GET", "/counters", h.getCounters),
		on("PUT", "/counters", h.raiseCounters),
		on("GET", "/", constant(struct{}{})),
		on("POST", "/", constant(struct{}{})),
		on("GET", "/v1/metadata/id", h.clusterID),
		on("GET", "/v1/metadata/version", constant(map[string]string{"version": h.options.Version, "commitId": ""})),
	}
}

func constant(result any) action { return func(*request) (any, error) { return result, nil } }

func (h *handler) clusterID(*request) (any, error) {
	clusters := map[string]string{"kafka-cluster": h.catalog.ClusterID(), "schema-registry-cluster": "schema-registry"}
	return map[string]any{"scope": map[string]any{"path": []string{}, "clusters": clusters}}, nil
}

// backup answers with the server's memory, in the format that a restore reads.
func (h *handler) backup(r *request) (any, error) {
	if err := r.require(access.Admin, ""); err != nil {
		return nil, err
	}
	data, err := h.catalog.Backup(r.ctx)
	return encoded(data), err
}

func (h *handler) getCounters(r *request) (any, error) {
	if err := r.require(access.Read, ""); err != nil {
		return nil, err
	}
	return h.catalog.Counters(r.ctx)
}

func (h *handler) raiseCounters(r *request) (any, error) {
	var counters map[string]int
	err := r.require(access.Admin, "")
	if err == nil {
		err = r.decode(&counters, catalog.CodeNotPermitted)
	}
	if err == nil {
		err = h.catalog.RaiseCounters(r.ctx, counters)
	}
	if err != nil {
		return nil, err
	}
	access.Record(r.ctx, access.Change{Setting: counters})
	return h.catalog.Counters(r.ctx)
}

// route finds a request's action, and sets its context and arguments. The action of OPTIONS is nil.
func (h *handler) route(r *request) (action, error) {
	var buffer [8]string
	path := segments(r.http.URL, buffer[:0])
	if len(path) > 2 && path[0] == "contexts" {
		var err error
		if r.context, err = contextName(path[1]); err != nil {
			return nil, err
		}
		path = path[2:]
	}
	method := r.http.Method
	if method == http.MethodHead {
		method = http.MethodGet
	}
	var allow []string
	for i := range h.routes {
		if route := &h.routes[i]; route.match(path, &r.args) {
			if route.method == method {
				return route.serve, nil
			}
			allow = append(allow, route.method)
		}
	}
	if allow == nil {
		return nil, notFound(path)
	}
	if slices.Contains(allow, http.MethodGet) {
		allow = append(allow, http.MethodHead)
	}
	r.writer.Header().Set("Allow", strings.Join(append(allow, http.MethodOptions), ", "))
	if method == http.MethodOptions {
		return nil, nil
	}
	return nil, statusError(http.StatusMethodNotAllowed)
}

// match reports whether the path fits the pattern, and if so stores the segments for "*".
func (r *route) match(path []string, args *[2]string) bool {
	if len(path) != len(r.pattern) {
		return false
	}
	var found [2]string
	n := 0
	for i, want := range r.pattern {
		if want == "*" && path[i] != "" {
			found[n] = path[i]
			n++
		} else if want != path[i] {
			return false
		}
	}
	*args = found
	return true
}

// segments appends the parts of a path, each decoded once, so that a subject may hold a slash.
func segments(u *url.URL, list []string) []string {
	path := u.Path
	if u.RawPath != "" {
		path = u.RawPath
	}
	for path = strings.TrimLeft(path, "/"); path != ""; {
		var segment string
		segment, path, _ = strings.Cut(path, "/")
		if u.RawPath != "" {
			segment, _ = url.PathUnescape(segment) // net/url has validated the escapes
		}
		list = append(list, segment)
	}
	return list
}

// contextName accepts "team", ".team" and ":.team:", and returns ".team".
func contextName(segment string) (string, error) {
	name := strings.TrimSuffix(strings.TrimPrefix(segment, ":"), ":")
	if strings.Contains(name, ":") {
		return "", catalog.Errorf(http.StatusBadRequest, "Invalid context name '%s': it must not contain a colon", name)
	}
	return "." + strings.TrimPrefix(name, "."), nil
}

// notFound names the feature if the path belongs to a part of Confluent's API that is not served.
func notFound(path []string) error {
	e := statusError(http.StatusNotFound)
	feature := ""
	switch {
	case len(path) == 5 && path[0] == "subjects" && path[4] == "tags":
		feature = "editing tags"
	case len(path) == 3 && path[0] == "v1" && path[2] == "deployment":
		feature = "deployment metadata"
	case slices.Contains([]string{"exporters", "dek-registry", "catalog", "associations"}, path[0]):
		feature = "/" + path[0]
	default:
		return e
	}
	e.Message += ": this registry does not support " + feature
	return e
}
