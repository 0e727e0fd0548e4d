// Package frameworks holds the recipes of docs/library/frameworks.md, and tests each router with
// each database library. It is a module of its own, so that no other module requires a framework.
package frameworks

import (
	"net/http"

	"github.com/gin-gonic/gin"
	"github.com/go-chi/chi/v5"
	"github.com/labstack/echo/v4"

	"github.com/evctl/evctl/pavedroad/idempotency"
)

func routeChi[Tx any](r chi.Router, keys *idempotency.Middleware[Tx], pay func(http.ResponseWriter, *http.Request) error) {
	r.Method(http.MethodPost, "/orders/{id}/pay", keys.Handle("pay", pay))
}

func idempotentEcho[Tx any](keys *idempotency.Middleware[Tx], operation string) echo.MiddlewareFunc {
	return func(next echo.HandlerFunc) echo.HandlerFunc {
		return func(c echo.Context) error {
			outer := c.Response()
			defer c.SetResponse(outer)
			client := &echoClient{ResponseWriter: outer}
			keys.Handle(operation, func(w http.ResponseWriter, r *http.Request) error {
				c.SetRequest(r)
				c.SetResponse(echo.NewResponse(w, c.Echo()))
				err := next(c)
				if err == nil || c.Response().Committed {
					return err
				}
				c.Error(err) // the service's HTTPErrorHandler writes the response
				if c.Response().Status/100 == 4 {
					return nil
				}
				client.unmapped = err
				return err
			}).ServeHTTP(client, c.Request())
			return client.unmapped
		}
	}
}

// An echoClient withholds the 500 for an error that outer middleware may still map.
type echoClient struct {
	http.ResponseWriter
	unmapped error
}

func (w *echoClient) WriteHeader(status int) {
	if w.unmapped != nil && status == http.StatusInternalServerError {
		w.Header().Del("Content-Type")
		return
	}
	w.unmapped = nil
	w.ResponseWriter.WriteHeader(status)
}

func (w *echoClient) Write(p []byte) (int, error) {
	if w.unmapped != nil {
		return len(p), nil
	}
	return w.ResponseWriter.Write(p)
}

func idempotentGin[Tx any](keys *idempotency.Middleware[Tx], operation string) gin.HandlerFunc {
	return func(c *gin.Context) {
		outer := c.Writer
		defer func() { c.Writer = outer }()
		defer c.Abort() // a replay must not reach the handler
		client := &ginClient{ResponseWriter: outer}
		keys.Handle(operation, func(w http.ResponseWriter, r *http.Request) error {
			inner := &ginWriter{ResponseWriter: outer, to: w}
			c.Request, c.Writer = r, inner
			c.Next()
			if err := c.Errors.Last(); err != nil && inner.status/100 != 4 {
				client.unmapped = !inner.written
				return err
			}
			inner.WriteHeaderNow()
			return nil
		}).ServeHTTP(client, c.Request)
		if outer.Size() > 0 {
			c.Errors = nil // or the error middleware would add a second body
		}
	}
}

// A ginClient withholds the body of a 500, so that outer middleware can still map the error.
type ginClient struct {
	gin.ResponseWriter
	unmapped bool
}

func (w *ginClient) Write(p []byte) (int, error) {
	if w.unmapped && w.Status() == http.StatusInternalServerError {
		w.Header().Del("Content-Type")
		return len(p), nil
	}
	return w.ResponseWriter.Write(p)
}

// A ginWriter holds the response back until the commit. gin sets headers after the status.
type ginWriter struct {
	gin.ResponseWriter
	to      http.ResponseWriter
	status  int
	written bool
}

func (w *ginWriter) Header() http.Header               { return w.to.Header() }
func (w *ginWriter) WriteHeader(status int)            { w.status = status }
func (w *ginWriter) Status() int                       { return max(w.status, http.StatusOK) }
func (w *ginWriter) Written() bool                     { return w.written }
func (w *ginWriter) Flush()                            {}
func (w *ginWriter) WriteString(s string) (int, error) { return w.Write([]byte(s)) }

func (w *ginWriter) Write(p []byte) (int, error) {
	w.status = w.Status()
	w.WriteHeaderNow()
	return w.to.Write(p)
}

func (w *ginWriter) WriteHeaderNow() {
	if w.written = w.status > 0; w.written {
		w.to.WriteHeader(w.status)
	}
}

func routeConnect[Tx any](mux *http.ServeMux, keys *idempotency.Middleware[Tx], procedure string, service http.Handler) {
	mux.Handle(procedure, keys.Handle(procedure, func(w http.ResponseWriter, r *http.Request) error {
		service.ServeHTTP(w, r)
		return nil
	}))
}
