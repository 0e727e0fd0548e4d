package rest

import (
	"net/http"
	"slices"
	"strconv"

	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// maxListed is the largest page of GET /schemas.
const maxListed = 1000

// A schemaBody is every response that holds a schema. Each route sets the fields that it reports.
type schemaBody struct {
	Subject string `json:"subject,omitempty"`
	Version int    `json:"version,omitempty"`
	ID      int    `json:"id,omitempty"`
	GUID    string `json:"guid"`
	catalog.Content
	MaxID   int   `json:"maxId,omitempty"`
	Time    int64 `json:"ts,omitempty"`
	Deleted bool  `json:"deleted,omitempty"`
}

// text applies the parameter format.
func (h *handler) text(r *request, e catalog.Entry) (string, error) {
	format := r.format()
	if format == "resolved" { // includes the text of the references
		if err := h.requireReferences(r, e.Subject, e.References); err != nil {
			return "", err
		}
	}
	text, err := h.catalog.Format(r.ctx, e.Schema, format)
	if err != nil || r.http.Method == http.MethodPost { // a registration that is committed must not get 429
		return text, err
	}
	return text, h.catalog.ReserveAnswer(r.ctx, len(text))
}

// content applies the parameters format and referenceFormat.
func (h *handler) content(r *request, e catalog.Entry) (c catalog.Content, err error) {
	c = e.Content
	if r.param("referenceFormat") == "qualified" {
		c.References = slices.Clone(c.References)
		for i, ref := range c.References {
			c.References[i].Subject = qualify(e.Context, ref.Subject)
		}
	}
	c.Text, err = h.text(r, e)
	return c, err
}

func (h *handler) describe(r *request, e catalog.Entry) (any, error) {
	content, err := h.content(r, e)
	return schemaBody{Subject: e.Subject, Version: e.Version, ID: e.ID, GUID: e.GUID, Content: content, Time: e.Time, Deleted: e.Deleted}, err
}

func (h *handler) listSchemas(r *request) (any, error) {
	entries, err := h.catalog.Entries(r.ctx, r.qualify(r.param("subjectPrefix")), r.show(), r.flag("latestOnly"))
	if err != nil {
		return nil, err
	}
	ruleType := r.param("ruleType")
	listed, err := page(r, filter(entries, func(e catalog.Entry) bool {
		return r.mayRead(e.Subject) && (ruleType == "" || hasRule(e.RuleSet, ruleType))
	}), maxListed)
	if err != nil {
		return nil, err
	}
	bytes := 0
	for _, e := range listed {
		bytes += len(e.Text)
	}
	return listed, h.catalog.ReserveAnswer(r.ctx, bytes)
}

func hasRule(set *catalog.RuleSet, ruleType string) bool {
	return set != nil && slices.ContainsFunc(slices.Concat(set.MigrationRules, set.DomainRules, set.EncodingRules),
		func(rule catalog.Rule) bool { return rule.Type == ruleType })
}

// byID returns a readable version that holds the path's id. Without one the id is not found.
func (h *handler) byID(r *request) (catalog.Entry, error) {
	id, err := integer(r.args[0])
	if err != nil {
		return catalog.Entry{}, err
	}
	subject := r.qualify(r.param("subject"))
	if access.Everywhere(r.ctx, access.Read) {
		return h.catalog.ByID(r.ctx, id, subject, nil)
	}
	return h.catalog.ByID(r.ctx, id, subject, r.mayRead)
}

func (h *handler) schemaByID(r *request) (any, error) {
	e, err := h.byID(r)
	if err != nil {
		return nil, err
	}
	body, key := schemaBody{GUID: e.GUID}, r.format()
	cached := (key == "" || key == "serialized") && r.param("referenceFormat") == ""
	if r.param("subject") != "" {
		body.Subject, body.Version = e.Subject, e.Version
		key += "/" + strconv.Itoa(e.Version) + "/" + e.Subject
	}
	if r.flag("fetchMaxId") {
		if body.MaxID, err = h.catalog.LastID(r.ctx, e.Context); err != nil {
			return nil, err
		}
		cached = false
	}
	build := func() (_ []byte, err error) {
		body.Content, err = h.content(r, e)
		return encode(body, err)
	}
	var data []byte
	if cached {
		data, err = e.Memo("rest/"+key, build)
	} else {
		data, err = build()
	}
	return encoded(data), err
}

func (h *handler) textByID(r *request) (any, error) {
	e, err := h.byID(r)
	if err != nil {
		return nil, err
	}
	text, err := h.text(r, e)
	return encoded(text), err
}

// uses returns the readable versions that hold the path's id.
func (h *handler) uses(r *request) ([]catalog.Entry, error) {
	e, err := h.byID(r)
	if err != nil {
		return nil, err
	}
	entries, err := h.catalog.Uses(r.ctx, e.ID, catalog.Qualify(e.Context, ""), r.show())
	return r.readableEntries(entries), err
}

func (h *handler) subjectsOfID(r *request) (any, error) {
	entries, err := h.uses(r)
	if err != nil {
		return nil, err
	}
	return page(r, slices.Compact(collect(entries, func(e catalog.Entry) string { return e.Subject })), -1)
}

func (h *handler) versionsOfID(r *request) (any, error) {
	type use struct {
		Subject string `json:"subject"`
		Version int    `json:"version"`
	}
	entries, err := h.uses(r)
	if err != nil {
		return nil, err
	}
	return page(r, collect(entries, func(e catalog.Entry) use { return use{e.Subject, e.Version} }), -1)
}

// byGUID returns the readable versions that hold the path's GUID, if any.
func (h *handler) byGUID(r *request) ([]catalog.Entry, error) {
	entries, err := h.catalog.ByGUID(r.ctx, r.args[0])
	if catalog.HasCode(err, catalog.CodeSchemaNotFound) {
		return nil, nil
	}
	return r.readableEntries(entries), err
}

func (h *handler) schemaByGUID(r *request) (any, error) {
	entries, err := h.byGUID(r)
	if err != nil {
		return nil, err
	}
	if len(entries) == 0 {
		return nil, catalog.Errorf(catalog.CodeSchemaNotFound, "Schema %s not found", r.args[0])
	}
	content, err := h.content(r, entries[0])
	return schemaBody{GUID: entries[0].GUID, Content: content}, err
}

func (h *handler) idsOfGUID(r *request) (any, error) {
	type contextID struct {
		Context string `json:"context"`
		ID      int    `json:"id"`
	}
	entries, err := h.byGUID(r)
	ids := []contextID{}
	for _, e := range entries {
		if id := (contextID{e.Context, e.ID}); !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids, err
}
