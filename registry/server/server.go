// Package server is a schema registry with the REST interface of Confluent's, stored in SQLite or
// PostgreSQL. [Open] returns it as an http.Handler; listening, TLS and the time limits of
// connections are the duty of the caller's http.Server. `evctl registry serve` is such a caller.
//
// The package may not import compat or envelope, so its caller supplies the Decider and the Page.
// It marks each change as Published, which makes the Decider answer as in a pull request.
//
// Its parts are under internal: rest (routes and rights), catalog (the semantics), schematext (the
// text, print and GUID of a schema), store and ui.
//
// # Guarantees
//
//   - A change is answered after its commit is on disk, even if PostgreSQL's synchronous_commit is off.
//   - A version is stored only if the subject's versions, config, mode and references are still those
//     that it was compared with, on any number of servers.
//   - An id is never given to other content. Imported ids raise their context's counter to at most 2³⁰,
//     so that no import uses up the ids.
//   - A reference to version -1 is stored with the number that the version had then.
//
// # Verdicts
//
// Only the top level of a JSON Schema, and the first message of a Protobuf file, count as an event. The
// server does not compare unused definitions, and lets other messages be removed. Only a schema that the
// registry lacks is validated, so the producers of an imported schema keep working. Comparisons skip
// imported versions that are not valid schemas. A subject whose config names no level inherits the level
// of its context.
//
// An unknown Protobuf option is kept in the text, and left out of format=serialized. A descriptor that
// cannot be printed, such as one with default = inf, may be refused.
//
// # Rights
//
// Lists show only what the user may read, and an id or a GUID is found only through such a subject. An
// alias needs the right on both names. Submitting references, and format=resolved, need the right to
// read all that the references lead to.
//
// Without authentication, the server refuses a browser's writes from other origins, and Host headers
// other than localhost or an IP address. Limits on anonymous clients go by the connection's address, so
// all clients behind a proxy share one limit.
package server

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"runtime/debug"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/internal/server/inspect"
	"github.com/evctl/evctl/registry/server/internal/catalog"
	"github.com/evctl/evctl/registry/server/internal/rest"
	"github.com/evctl/evctl/registry/server/internal/store"
	"github.com/evctl/evctl/registry/server/internal/ui"
)

// Options configure a Server. Store and Decider are required.
type Options struct {
	// Store is a directory for SQLite, or a postgres:// URL. Servers may share a PostgreSQL database.
	Store   string
	Decider evctl.Decider // compat.New()
	// Mode is the compatibility mode where clients have configured none; nil means FULL_ALL.
	Mode      *evctl.Mode
	Semantics evctl.Semantics

	// Users is the file with credentials and rights, which is reloaded when it changes.
	// Without it every caller has every right.
	Users string
	// Issuer is the URL of an OpenID Connect provider whose bearer tokens are accepted if they have
	// the Audience. Their rights are those of the Users with matching claims.
	Issuer, Audience string
	// RequireCertificate refuses a request without a verified client certificate. The handshake
	// should then only verify one that is given, so that /healthz and /readyz need none.
	RequireCertificate bool
	// AnyHost admits unauthenticated requests whatever their Host header is. By default it must
	// be localhost or an IP address, so that a web page cannot reach the server by DNS rebinding.
	AnyHost bool
	// RateLimit is the requests per second of one user, or else of one address; 0 means no limit.
	RateLimit int

	Audit  io.Writer    // gets a JSON line for each change and each denied request; may be nil
	Logger *slog.Logger // gets failures and notices; nil means slog.Default() for failures only

	// Page enables the web pages under /ui/. Package ci/registrypage makes one; nil means no pages.
	Page *Page
}

// A Page supplies the web pages with comparisons of schemas and validation of events.
type Page = inspect.Page

// A Server is an open registry. It is safe for concurrent use.
type Server struct {
	store   *store.Store
	catalog *catalog.Catalog
	guard   *access.Guard
	routes  http.Handler
	metrics metrics
	stop    context.CancelFunc
}

// Open opens the store, and creates or migrates it if needed. ctx bounds the opening only.
func Open(ctx context.Context, o Options) (*Server, error) {
	if o.Store == "" || o.Decider == nil {
		return nil, errors.New("server: Options.Store and Options.Decider are required")
	}
	notices := cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	o.Logger = cmp.Or(o.Logger, slog.Default())
	s := &Server{}
	var err error
	s.guard, err = access.New(access.Options{
		Users: o.Users, Issuer: o.Issuer, Audience: o.Audience, RequireCertificate: o.RequireCertificate,
		AnyHost: o.AnyHost, RateLimit: o.RateLimit, Audit: o.Audit, Logger: o.Logger,
	})
	if err != nil {
		return nil, err
	}
	if s.store, err = store.Open(ctx, o.Store); err != nil {
		return nil, err
	}
	if s.store.Created() {
		notices.Info("created an empty store", "id", s.store.ID())
	}
	settings := catalog.Options{Decider: o.Decider, Semantics: o.Semantics, Logger: o.Logger}
	if o.Mode != nil {
		settings.Level = strings.Replace(o.Mode.String(), "_ALL", "_TRANSITIVE", 1)
	}
	if s.catalog, err = catalog.Open(ctx, s.store, settings); err != nil {
		return nil, errors.Join(err, s.store.Close())
	}
	for _, e := range s.catalog.Miscounted() {
		o.Logger.Warn("an earlier release or the source of an import may have reprinted this Protobuf schema, and Java consumers may decode a nested message after a map as another one; "+
			"a producer that counts the map's entry gets a new id", "subject", e.Subject, "version", e.Version, "id", e.ID)
	}
	s.routes = s.route(o)
	ctx, s.stop = context.WithCancel(context.WithoutCancel(ctx))
	go s.guard.Watch(ctx)
	return s, nil
}

// route returns the handler of admitted requests.
func (s *Server) route(o Options) http.Handler {
	api := rest.New(s.catalog, rest.Options{Logger: o.Logger, Version: version()})
	pages := api
	if o.Page != nil {
		pages = ui.New(s.catalog, ui.Options{Tools: inspect.ToolsOf(o.Page), Semantics: o.Semantics, MaxBody: rest.MaxBody, Logger: o.Logger})
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case path == "/metrics":
			s.metrics.write(w, s.catalog)
		case ui.Owns(path):
			pages.ServeHTTP(w, r)
		default:
			api.ServeHTTP(w, r)
		}
	})
}

// version is that of the program, for clients that ask the registry for one.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}
	return "(devel)"
}

// ServeHTTP answers the REST interface, /metrics, /healthz and /readyz. The last two need no credentials.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/healthz", "/readyz": // an open server answers reads from memory, whatever state its store is in
		io.WriteString(w, "ok\n")
	default:
		start, response := time.Now(), &access.Response{ResponseWriter: w, Status: http.StatusOK}
		s.guard.Serve(response, r, start, s.routes)
		s.metrics.observe(r.Method, response.Status, time.Since(start))
	}
}

// Close closes the store. Call it after the last request has ended.
func (s *Server) Close() error {
	s.stop()
	s.catalog.Close()
	return s.store.Close()
}

// Backup writes a consistent copy of a store, which servers may be using. See Options.Store for the location.
func Backup(ctx context.Context, location string, w io.Writer) error {
	return store.Backup(ctx, location, w)
}

// Restore fills an empty store of either kind from a backup, completely or not at all.
func Restore(ctx context.Context, location string, r io.Reader) error {
	return RestoreAbove(ctx, location, r, 0)
}

// RestoreAbove is Restore, after which every context gives out only ids above lastID. Pass the
// highest id that may have been given out since the backup.
func RestoreAbove(ctx context.Context, location string, r io.Reader, lastID int) error {
	return catalog.Restore(ctx, location, r, lastID)
}
