// Package ui serves the registry's web pages under /ui/. They are rendered on the server, run
// no script and change nothing. A subject that the caller may not read is treated as absent.
package ui

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"html/template"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/pagestyle"
	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/internal/server/inspect"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

//go:embed assets
var assets embed.FS

//go:embed assets/page.css
var pageCSS string

//go:embed assets/icon.svg
var icon string

const policy = "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// Limits of the comparisons and validations that the pages run.
const (
	maxJobs    = 2 // at one time
	jobTimeout = 10 * time.Second
)

// Options configure the pages.
type Options struct {
	Tools     inspect.Tools
	Semantics evctl.Semantics
	MaxBody   int64        // of a form, in bytes
	Logger    *slog.Logger // receives the cause of each status 500
}

type site struct {
	Options
	catalog   *catalog.Catalog
	templates *template.Template
	jobs      chan struct{}
}

// Owns reports whether a request path belongs to the pages.
func Owns(path string) bool { return path == "/ui" || strings.HasPrefix(path, "/ui/") }

// New returns the handler of the paths that [Owns] accepts. All links are relative, so a
// proxy may add a prefix.
func New(c *catalog.Catalog, o Options) http.Handler {
	s := &site{Options: o, catalog: c, jobs: make(chan struct{}, maxJobs)}
	s.templates = template.Must(template.New("").Funcs(functions()).ParseFS(assets, "assets/*.html"))
	mux := http.NewServeMux()
	mux.HandleFunc("GET /ui", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", "ui/")
		w.WriteHeader(http.StatusFound)
	})
	mux.Handle("GET /ui/style.css", file("text/css; charset=utf-8", pagestyle.CSS()+pageCSS))
	mux.Handle("GET /ui/icon.svg", file("image/svg+xml", icon))
	mux.Handle("GET /ui/{$}", s.page("subjects", "Subjects", s.subjects))
	mux.Handle("GET /ui/version", s.page("version", "Version", s.version))
	mux.Handle("GET /ui/compare", s.page("compare", "Compare versions", s.compare))
	for _, method := range []string{"GET", "POST"} {
		mux.Handle(method+" /ui/check", s.page("check", "Check a schema", s.check))
		mux.Handle(method+" /ui/event", s.page("event", "Validate an event", s.event))
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cache-Control", "no-store")
		mux.ServeHTTP(w, r)
	})
}

func file(contentType, content string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", contentType)
		w.Header().Set("Cache-Control", "private, max-age=300")
		io.WriteString(w, content)
	}
}

// A view is the data of a page's template.
type view struct {
	Page, Title string
	User        string
	Restricted  bool   // the user may not read every subject
	Subject     string // the readable subject that the page is about, for the links of the header
	Problem     string
	Data        any
}

// page renders what load puts into the view. An error is shown with the data loaded so far, so
// that a form keeps its input.
func (s *site) page(name, title string, load func(*http.Request, *view) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		v := &view{Page: name, Title: title, User: access.Name(r.Context()), Restricted: !access.Everywhere(r.Context(), access.Read)}
		status := http.StatusOK
		visit := &catalog.Visit{Context: r.Context()}
		leave := sync.OnceFunc(visit.Close)
		defer leave()
		r = r.WithContext(visit)
		err := s.readForm(w, r, visit)
		if err == nil {
			err = load(r, v)
		}
		if err = visit.Explain(err); err != nil {
			status, v.Problem = s.explain(err)
		}
		var page bytes.Buffer
		if err := s.templates.ExecuteTemplate(&page, name+".html", v); err != nil {
			status, message := s.explain(err)
			http.Error(w, message, status)
			return
		}
		leave() // a slow client holds up no other
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.WriteHeader(status)
		w.Write(page.Bytes())
	}
}

// readForm keeps the whole form in memory.
func (s *site) readForm(w http.ResponseWriter, r *http.Request, visit *catalog.Visit) error {
	r.Body = http.MaxBytesReader(w, s.catalog.Body(visit, r.Body, r.ContentLength, s.MaxBody), s.MaxBody)
	err := r.ParseForm()
	if err == nil && r.Method == http.MethodPost {
		err = r.ParseMultipartForm(s.MaxBody)
	}
	if tooLarge, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return catalog.Errorf(http.StatusRequestEntityTooLarge, "The input is over this server's limit of %d bytes.", tooLarge.Limit)
	}
	if catalog.HasCode(err, catalog.CodeBusy) {
		return err
	}
	if err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return catalog.Errorf(http.StatusBadRequest, "The form cannot be read: %v.", err)
	}
	return nil
}

// pasted returns a text area's content without the carriage returns that browsers add.
func pasted(r *http.Request, field string) string {
	return strings.TrimPrefix(strings.ReplaceAll(r.PostForm.Get(field), "\r\n", "\n"), "\ufeff")
}

// explain returns the status and the message for an error. Internal causes go to the log only.
func (s *site) explain(err error) (status int, message string) {
	status, message = http.StatusInternalServerError, "The server could not answer. Its log has the cause."
	if e, ok := errors.AsType[*catalog.Error](err); ok {
		status, message = e.Status, e.Message
	}
	if status == http.StatusInternalServerError {
		s.Logger.Error("page failed", "error", err)
	}
	return status, message
}

// run does costly work within the limits on time and concurrency.
func (s *site) run(ctx context.Context, job func(context.Context) error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, jobTimeout)
	defer cancel()
	select {
	case s.jobs <- struct{}{}:
		defer func() { <-s.jobs }()
		err = job(ctx)
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		return catalog.Errorf(http.StatusServiceUnavailable, "There is no result within this server's limit of %v.", jobTimeout)
	}
	return err
}
