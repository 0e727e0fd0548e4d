package rest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/evctl/evctl/internal/syntax/textenc"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// Limits of a request body. The schema inside is a string, and has limits of its own.
const (
	MaxBody   = 8 << 20
	maxDepth  = 32
	maxValues = 20_000 // decoded, an empty object takes a hundred times its text
)

type request struct {
	ctx     context.Context // the visit
	visit   catalog.Visit
	catalog *catalog.Catalog
	http    *http.Request
	writer  http.ResponseWriter
	context string    // from the prefix /contexts/{name}, or empty
	args    [2]string // the path's variable segments
	values  url.Values
}

func (r *request) query() url.Values {
	if r.values == nil && r.http.URL.RawQuery != "" {
		r.values = r.http.URL.Query()
	}
	return r.values
}

func (r *request) param(name string) string { return r.query().Get(name) }
func (r *request) flag(name string) bool    { return strings.EqualFold(r.param(name), "true") }

func (r *request) format() string { return strings.ToLower(r.param("format")) }

// show reads the parameter deleted.
func (r *request) show() catalog.Show {
	if r.flag("deleted") {
		return catalog.WithDeleted
	}
	return catalog.Live
}

// showListed also reads deletedOnly, which lists of subjects and versions take.
func (r *request) showListed() catalog.Show {
	if r.flag("deletedOnly") {
		return catalog.OnlyDeleted
	}
	return r.show()
}

// qualify puts a subject or a prefix into the path's context, unless it names its own.
func (r *request) qualify(name string) string {
	if r.context == "" || strings.HasPrefix(name, ":*:") {
		return name
	}
	return qualify(r.context, name)
}

func qualify(context, name string) string {
	if strings.HasPrefix(name, ":.") {
		return name
	}
	return catalog.Qualify(context, name)
}

// page applies offset and limit to a list. Most is the default and the largest limit, or -1.
func page[T any](r *request, list []T, most int) ([]T, error) {
	var offset, limit int
	for name, n := range map[string]*int{"offset": &offset, "limit": &limit} {
		if text := r.param(name); text != "" {
			var err error
			if *n, err = integer(text); err != nil {
				return nil, err
			}
		}
	}
	if limit <= 0 || most >= 0 && limit > most {
		limit = most
	}
	return catalog.Page(list, offset, limit), nil
}

// integer reads a number of a path or a query. Confluent answers 404 if it is none.
func integer(text string) (int, error) {
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		return 0, statusError(http.StatusNotFound)
	}
	return int(n), nil
}

// decode reads the JSON body into v. Unknown properties are ignored. A string that
// contains NUL is refused with nulCode, the route's code for an invalid value.
func (r *request) decode(v any, nulCode int) error {
	data, err := r.body()
	if err != nil {
		return err
	}
	if data, err = textenc.ToUTF8(data); err != nil || !utf8.Valid(data) {
		return catalog.Errorf(http.StatusBadRequest, "The request body is not UTF-8 or UTF-16")
	}
	data = bytes.TrimSpace(data)
	depth, values, nul := scan(data)
	switch {
	case len(data) == 0 || string(data) == "null":
		return catalog.Errorf(http.StatusUnprocessableEntity, "The request body must not be empty")
	case depth > maxDepth:
		return catalog.Errorf(http.StatusBadRequest, "The request body is nested over the limit of %d levels", maxDepth)
	case values > maxValues:
		return catalog.Errorf(http.StatusBadRequest, "The request body is over the limit of %d members and items", maxValues)
	}
	err = json.Unmarshal(data, v)
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		if e.Field == "" {
			return catalog.Errorf(http.StatusBadRequest, "The request body must be a JSON object, found %s", e.Value)
		}
		return catalog.Errorf(http.StatusBadRequest, "Property '%s' has the wrong type: found %s", e.Field[strings.LastIndex(e.Field, ".")+1:], e.Value)
	}
	if e, ok := errors.AsType[*json.SyntaxError](err); ok {
		return catalog.Errorf(http.StatusBadRequest, "Malformed JSON at byte %d: %v", e.Offset, e)
	}
	if err != nil {
		return catalog.Errorf(http.StatusBadRequest, "Malformed JSON: %v", err)
	}
	if nul {
		return catalog.Errorf(nulCode, "The request contains a NUL byte")
	}
	return nil
}

func (r *request) body() ([]byte, error) {
	if r.http.ContentLength <= MaxBody {
		data, err := io.ReadAll(r.catalog.Body(&r.visit, http.MaxBytesReader(r.writer, r.http.Body, MaxBody), r.http.ContentLength, MaxBody))
		if err == nil || catalog.HasCode(err, catalog.CodeBusy) {
			return data, err
		}
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return nil, statusError(http.StatusRequestTimeout)
		}
		if _, large := errors.AsType[*http.MaxBytesError](err); !large {
			return nil, catalog.Errorf(http.StatusBadRequest, "The request body is incomplete")
		}
	}
	return nil, catalog.Errorf(catalog.CodeTooLarge, "Register operation failed because schema is too large: the limit of a request is %d bytes", MaxBody)
}

// scan returns how deep a JSON text is nested, about how many values it has, and whether a string has an escaped NUL.
func scan(data []byte) (deepest, values int, nul bool) {
	depth, quoted := 0, false
	for i := 0; i < len(data); i++ {
		switch c := data[i]; {
		case c == '"':
			quoted = !quoted
		case c == '\\':
			i++
			nul = nul || bytes.HasPrefix(data[i:], []byte("u0000"))
		case quoted:
		case c == '{' || c == '[':
			depth++
			deepest = max(deepest, depth)
		case c == ',':
			values++
		case c == '}' || c == ']':
			depth--
		}
	}
	return deepest, values, nul
}
