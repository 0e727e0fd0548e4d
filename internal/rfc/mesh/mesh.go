// Package mesh reads how often proxies and gRPC channels repeat a mutating request, and their budgets and timeouts:
// Istio, Envoy, the Gateway API, Envoy Gateway, Linkerd and gRPC service configs.
//
// A file is recognized by its content, so any list under retries in a contract takes any of these
// kinds. If a route may mean several Istio installations or several Gateways of one name, the one
// that retries most counts. An ExtensionRef filter is undecided.
package mesh

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// A Route is a way to a host through one layer.
type Route struct {
	Layer    string // such as Istio VirtualService orders
	Host     string // the first label of a host, or a cluster; empty if it is not known
	Retries  int    // of a mutating request, beside the first attempt
	Default  bool   // Retries is the product's default
	Position evctl.Position
}

// A File is what one file configures.
type File struct {
	Routes   []Route
	Budgets  []Budget
	Timeouts []Timeout
	Defaults bool // it says which product runs the routes of other files, or with which defaults
	// Unknown are the settings that may cause retries and are not understood.
	Unknown []evctl.Related
	Err     error // a *yamldoc.Error; the other fields are empty then
}

// A Source is the name and text of a file.
type Source struct {
	Name string
	Text []byte
}

// MaxRetries bounds a number of retries, so that products of several stay small.
const MaxRetries = 1000

// Read returns one File for each source. Objects are recognized by their content, and a
// policy may target a route in another source. Self is the host of a gRPC service config.
func Read(self string, sources []Source) []File {
	files := make([]File, len(sources))
	objects := make([][]yamldoc.Node, len(sources))
	targets, site := map[target][]backend{}, newPlatform()
	for i, source := range sources {
		var docs []*yamldoc.Document
		if docs, files[i].Err = yamldoc.ParseRendered(source.Name, source.Text); files[i].Err != nil {
			continue
		}
		objects[i] = Objects(docs)
		for _, object := range objects[i] {
			indexTargets(targets, object)
			files[i].Defaults = site.index(object) || files[i].Defaults
		}
	}
	for i := range files {
		r := reader{File: files[i], self: self, targets: targets, platform: site}
		for _, object := range objects[i] {
			r.object(object)
		}
		if files[i] = r.File; r.Err != nil {
			files[i] = File{Err: r.Err}
		}
	}
	return files
}

// Objects returns the roots of documents, with a Kubernetes List replaced by its items.
func Objects(docs []*yamldoc.Document) []yamldoc.Node {
	var out []yamldoc.Node
	for _, doc := range docs {
		if root := doc.Root(); strings.HasSuffix(root.Get("kind").Text(), "List") {
			out = append(out, root.Get("items").Items()...)
		} else {
			out = append(out, root)
		}
	}
	return out
}

// Host returns the part of a host that names the service.
func Host(host string) string {
	if strings.Contains(host, "{{") || strings.Contains(host, "${") {
		return ""
	}
	host = host[strings.LastIndex(host, "|")+1:] // Istio's clusters: outbound|80||orders.shop
	if i := strings.IndexAny(host, ".:"); i >= 0 {
		return host[:i]
	}
	return host
}

type reader struct {
	File
	self     string
	targets  map[target][]backend
	platform *platform
}

func (r *reader) object(object yamldoc.Node) {
	kind := object.Get("kind").Text()
	name := kind + " " + object.Get("metadata", "name").Text()
	switch kind {
	case "VirtualService":
		r.istio("Istio "+name, object)
	case "HTTPRoute", "GRPCRoute":
		r.gatewayRoute(name, object)
	case "BackendTrafficPolicy":
		r.trafficPolicy(name, object)
	case "Service":
		r.linkerd(name, object, []backend{{host: object.Get("metadata", "name").Text()}})
	case "ServiceProfile":
		r.serviceProfile("Linkerd "+name, object)
	case "DestinationRule":
		r.destinationRule("Istio "+name, object.Get("spec"))
	case "XBackendTrafficPolicy":
		r.retryConstraint(name, object.Get("spec"))
	default:
		r.search(object)
	}
}

// search finds Envoy's virtual hosts and gRPC's method configs at any depth. Any other
// key that names retries is unknown.
func (r *reader) search(node yamldoc.Node) {
	for _, entry := range node.Entries() {
		switch key := fold(entry.Key); {
		case key == "virtualhosts":
			for _, host := range entry.Value.Items() {
				r.virtualHost(host)
			}
		case key == "methodconfig":
			for _, method := range entry.Value.Items() {
				r.grpcMethod(method)
			}
		case key == meshRetryKey:
			r.meshDefault(entry.Value)
		case key == "mesh" && embedded(entry.Value).Exists():
			r.search(embedded(entry.Value))
		case key == "circuitbreakers":
			r.envoyCluster(node)
		case key == "retrythrottling":
			r.budget("gRPC service config", r.self, entry.Value, 1, "tokenRatio")
		case namesRetries(key) || enablesRetries(fold(entry.Value.Text())):
			r.unknown(entry.Value, "the setting %s is not understood", entry.Key)
		default:
			r.search(entry.Value)
		}
	}
	for _, item := range node.Items() {
		r.search(item)
	}
}

func namesRetries(key string) bool {
	return strings.Contains(key, "retry") || strings.Contains(key, "retries") || strings.Contains(key, "hedg")
}

// enablesRetries reports whether a value embeds a retry policy, or lets nginx repeat a mutating request.
func enablesRetries(value string) bool {
	return strings.Contains(value, "retrypolicy") || strings.Contains(value, "nonidempotent")
}

// otherRetries reports the keys of a mapping that name retries and are not among the known ones.
func (r *reader) otherRetries(node yamldoc.Node, known string) {
	for _, entry := range node.Entries() {
		if key := fold(entry.Key); namesRetries(key) && !slices.Contains(strings.Fields(known), key) {
			r.unknown(entry.Value, "the setting %s is not understood", entry.Key)
		}
	}
}

// A backend is a host behind a route.
type backend struct {
	host      string
	readsOnly bool
}

// add records a route to each backend. Retries of reads do not count.
func (r *reader) add(route Route, backends []backend) {
	for _, b := range backends {
		one := route
		if one.Host = Host(b.host); b.readsOnly {
			one.Retries, one.Default = 0, false
		}
		r.Routes = append(r.Routes, one)
	}
}

// mirror records a copy of each request as one further attempt.
func (r *reader) mirror(layer string, setting yamldoc.Node, backends []backend) {
	if setting.IsMapping() || len(setting.Items()) > 0 {
		r.add(Route{Layer: layer + " (by mirroring)", Retries: 1, Position: setting.Position()}, backends)
	}
}

// policy returns the route that a mapping of retry settings describes. The count is under
// the key given, or else is the fallback; other keys than the known ones are reported.
func (r *reader) policy(layer string, settings yamldoc.Node, key string, fallback int, known string) Route {
	if !settings.IsMapping() {
		r.unknown(settings, "the retry settings of %s are not a mapping", layer)
		return Route{Layer: layer, Position: settings.Position()}
	}
	for _, entry := range settings.Entries() {
		if name := fold(entry.Key); name != fold(key) && !slices.Contains(strings.Fields(known), name) {
			r.unknown(entry.Value, "the retry setting %s is not understood", entry.Key)
		}
	}
	return r.count(layer, get(settings, key), Route{Layer: layer, Retries: fallback, Default: fallback > 0, Position: settings.Position()})
}

// count returns a route with the number of retries in a node, or the fallback without one.
func (r *reader) count(layer string, node yamldoc.Node, fallback Route) Route {
	if !node.Exists() {
		return fallback
	}
	n, err := strconv.Atoi(node.Text())
	if (err != nil || n < 0 || n > MaxRetries) && r.Err == nil {
		r.Err = &yamldoc.Error{Position: node.Position(), Message: fmt.Sprintf("invalid retry count %q: want a number from 0 to %d", node.Text(), MaxRetries)}
	}
	return Route{Layer: layer, Retries: n, Position: node.Position()}
}

func (r *reader) unknown(node yamldoc.Node, format string, args ...any) {
	r.Unknown = append(r.Unknown, evctl.Related{Position: node.Position(), Message: fmt.Sprintf(format, args...)})
}

// fold gives the spellings of a protobuf field one form: num_retries, numRetries, NumRetries.
func fold(key string) string { return strings.ToLower(strings.ReplaceAll(key, "_", "")) }

// get follows keys in any spelling.
func get(node yamldoc.Node, keys ...string) yamldoc.Node {
	for _, key := range keys {
		entries := node.Entries()
		i := slices.IndexFunc(entries, func(e yamldoc.Entry) bool { return fold(e.Key) == fold(key) })
		if i < 0 {
			return yamldoc.Node{}
		}
		node = entries[i].Value
	}
	return node
}

// isSet reports whether a key has a value other than null.
func isSet(node yamldoc.Node) bool {
	return node.IsMapping() || node.Text() != "" || node.Items() != nil
}

// IsRead reports whether a method, or a regular expression of alternatives, names only safe methods.
func IsRead(pattern string) bool {
	for method := range strings.SplitSeq(strings.Trim(pattern, "^$()"), "|") {
		if !slices.Contains([]string{"GET", "HEAD", "OPTIONS", "TRACE"}, strings.ToUpper(method)) {
			return false
		}
	}
	return true
}

// onlyReads reports whether there are matches, and each is limited to safe methods.
func onlyReads(matches []yamldoc.Node, method func(yamldoc.Node) string) bool {
	return len(matches) > 0 && !slices.ContainsFunc(matches, func(m yamldoc.Node) bool { return !IsRead(method(m)) })
}
