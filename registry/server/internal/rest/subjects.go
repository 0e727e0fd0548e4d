package rest

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

func (h *handler) listSubjects(r *request) (any, error) {
	prefix := r.qualify(r.param("subjectPrefix"))
	if r.context == "" && !r.query().Has("subjectPrefix") {
		prefix = ":*:"
	}
	subjects, err := h.catalog.Subjects(r.ctx, prefix, r.showListed())
	if err != nil {
		return nil, err
	}
	return page(r, filter(subjects, r.mayRead), -1)
}

func (h *handler) listVersions(r *request) (any, error) {
	subject, err := h.subject(r, access.Read)
	if err != nil {
		return nil, err
	}
	show, negative := r.showListed(), r.flag("deletedAsNegative")
	if negative && show == catalog.Live {
		show = catalog.WithDeleted
	}
	versions, err := h.catalog.Versions(r.ctx, subject, show)
	if err != nil {
		return nil, err
	}
	return page(r, collect(versions, func(e catalog.Entry) int {
		if negative && e.Deleted {
			return -e.Version
		}
		return e.Version
	}), -1)
}

func collect[T any](entries []catalog.Entry, value func(catalog.Entry) T) []T {
	list := make([]T, len(entries))
	for i, e := range entries {
		list[i] = value(e)
	}
	return list
}

// version returns the version that the path names.
func (h *handler) version(r *request, show catalog.Show) (catalog.Entry, error) {
	subject, err := h.subject(r, access.Read)
	if err != nil {
		return catalog.Entry{}, err
	}
	number, err := catalog.ParseVersion(r.args[1])
	if err != nil {
		return catalog.Entry{}, err
	}
	e, err := h.catalog.Version(r.ctx, subject, number, show)
	return r.found(subject, e, err)
}

func (h *handler) getVersion(r *request) (any, error) {
	e, err := h.version(r, r.show())
	if err != nil {
		return nil, err
	}
	return h.describe(r, e)
}

func (h *handler) getText(r *request) (any, error) {
	e, err := h.version(r, r.show())
	if err != nil {
		return nil, err
	}
	text, err := h.text(r, e)
	return encoded(text), err
}

func (h *handler) referencedBy(r *request) (any, error) {
	e, err := h.version(r, catalog.WithDeleted)
	if err != nil {
		return nil, err
	}
	referrers, err := h.catalog.ReferencedBy(r.ctx, e.Subject, e.Version, r.show())
	if err != nil {
		return nil, err
	}
	return page(r, slices.Compact(collect(r.readableEntries(referrers), func(e catalog.Entry) int { return e.ID })), -1)
}

func (h *handler) withMetadata(r *request) (any, error) {
	subject, err := h.subject(r, access.Read)
	if err != nil {
		return nil, err
	}
	keys, values, properties := r.query()["key"], r.query()["value"], map[string]string{}
	for i := range min(len(keys), len(values)) {
		properties[keys[i]] = values[i]
	}
	e, err := h.catalog.WithMetadata(r.ctx, subject, properties, r.show())
	if e, err = r.found(subject, e, err); err != nil {
		return nil, err
	}
	return h.describe(r, e)
}

// submission returns the subject and the schema of a registration, a lookup or a check.
func (h *handler) submission(r *request, right access.Right) (string, catalog.Request, error) {
	var body struct {
		catalog.Request
		Add    []json.RawMessage `json:"schemaTagsToAdd"`
		Remove []json.RawMessage `json:"schemaTagsToRemove"`
	}
	subject, err := h.subject(r, right)
	if err == nil {
		err = r.decode(&body, catalog.CodeInvalidSchema)
	}
	if err == nil && len(body.Add)+len(body.Remove) > 0 {
		err = catalog.Errorf(catalog.CodeInvalidSchema, "This registry does not support editing tags: write them into the schema")
	}
	if err == nil {
		err = h.requireReferences(r, subject, body.References)
	}
	body.Normalize, body.Java = r.flag("normalize"), isJava(r.http.Header)
	body.Go = strings.HasPrefix(r.http.Header.Get("Confluent-Client-Version"), "go/")
	return subject, body.Request, err
}

// isJava reports whether a request names Confluent's Java client, or the JDK's connection that it uses by default.
func isJava(header http.Header) bool {
	return strings.HasPrefix(header.Get("Confluent-Client-Version"), "java/") || strings.HasPrefix(header.Get("User-Agent"), "Java/")
}

func (h *handler) register(r *request) (any, error) {
	subject, request, err := h.submission(r, access.Register)
	change := access.Change{Version: request.Version, ID: request.ID, Imported: request.ID > 0}
	defer func() { access.Record(r.ctx, change) }()
	if request.Force = r.flag("force"); err == nil && (request.ID > 0 || request.Force) {
		err = r.require(access.Admin, subject)
	}
	if err != nil {
		return nil, err
	}
	e, err := h.catalog.Register(r.ctx, subject, request)
	if catalog.HasCode(err, catalog.CodeIncompatible) {
		if text := h.withheld(r, subject); text != "" {
			err = catalog.Errorf(catalog.CodeIncompatible,
				`Schema being registered is incompatible with an earlier schema for subject "%s", details: [%s]`, subject, text)
		}
	}
	if err != nil {
		return nil, err
	}
	change.Version, change.ID = e.Version, e.ID
	content, err := h.content(r, e)
	return schemaBody{ID: e.ID, Version: e.Version, GUID: e.GUID, Content: content}, err
}

func (h *handler) lookup(r *request) (any, error) {
	subject, request, err := h.submission(r, access.Read)
	if err != nil {
		return nil, err
	}
	e, err := h.catalog.Lookup(r.ctx, subject, request, r.show())
	if e, err = r.found(subject, e, err); err != nil {
		return nil, err
	}
	return h.describe(r, e)
}

type verdictBody struct {
	Compatible bool     `json:"is_compatible"`
	Messages   []string `json:"messages,omitzero"`
}

func (h *handler) check(r *request) (any, error) {
	subject, request, err := h.submission(r, access.Read)
	number := 0
	if err == nil && r.args[1] != "" {
		number, err = catalog.ParseVersion(r.args[1])
	}
	if err != nil {
		return nil, err
	}
	request.Profile = evctl.Profile(r.param("profile"))
	verdict, err := h.catalog.Check(r.ctx, subject, number, request)
	switch {
	case !r.flag("verbose"):
		return verdictBody{Compatible: verdict.Compatible}, err
	case catalog.HasCode(err, catalog.CodeInvalidSchema):
		return verdictBody{Messages: []string{err.Error()}}, nil
	case len(verdict.Messages) > 0:
		if text := h.withheld(r, subject); text != "" {
			verdict.Messages = []string{text}
		}
	}
	return verdictBody{verdict.Compatible, verdict.Messages}, err
}

// deletion returns the subject of a delete, and whether the delete is permanent.
func (h *handler) deletion(r *request) (subject string, permanent bool, err error) {
	right := access.Write
	if permanent = r.flag("permanent"); permanent {
		right = access.Admin
	}
	subject, err = h.subject(r, right)
	return subject, permanent, err
}

func (h *handler) deleteSubject(r *request) (any, error) {
	subject, permanent, err := h.deletion(r)
	if err != nil {
		return nil, err
	}
	versions, err := h.catalog.DeleteSubject(r.ctx, subject, permanent)
	if err == nil {
		access.Record(r.ctx, access.Change{Versions: versions})
	}
	return versions, err
}

func (h *handler) deleteVersion(r *request) (any, error) {
	subject, permanent, err := h.deletion(r)
	if err != nil {
		return nil, err
	}
	number, err := catalog.ParseVersion(r.args[1])
	if err != nil {
		return nil, err
	}
	e, _ := h.catalog.Version(r.ctx, subject, number, catalog.WithDeleted) // a permanent delete takes the id away
	if number, err = h.catalog.DeleteVersion(r.ctx, subject, number, permanent); err != nil {
		return nil, err
	}
	change := access.Change{Version: number}
	if e.Subject == subject && e.Version == number {
		change.ID = e.ID
	}
	access.Record(r.ctx, change)
	return number, nil
}
