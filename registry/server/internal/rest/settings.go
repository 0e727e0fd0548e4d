package rest

import (
	"net/http"
	"strings"

	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// scope returns the subject or context that a path of /config or /mode names, or "" for the
// registry. Every caller may read the registry's settings, since every subject inherits them.
func (r *request) scope(right access.Right) (string, error) {
	scope := catalog.Canonical(r.qualify(r.args[0]))
	guarded := scope
	if context, _ := catalog.Split(scope); context == ".__GLOBAL" || catalog.Qualify(context, "") == catalog.UnfinishedScope {
		guarded = ""
	}
	if guarded == "" && right == access.Read {
		return scope, nil
	}
	return scope, r.require(right, guarded)
}

func (h *handler) getConfig(r *request) (any, error) {
	scope, err := r.scope(access.Read)
	if err != nil {
		return nil, err
	}
	return h.catalog.Config(r.ctx, scope, r.flag("defaultToGlobal"))
}

func (h *handler) setConfig(r *request) (any, error) {
	var update catalog.ConfigUpdate
	scope, err := r.scope(access.Admin)
	if err == nil {
		err = r.decode(&update, http.StatusUnprocessableEntity)
	}
	if err != nil {
		return nil, err
	}
	return h.catalog.SetConfig(r.ctx, scope, update)
}

func (h *handler) deleteConfig(r *request) (any, error) {
	scope, err := r.scope(access.Admin)
	if err != nil {
		return nil, err
	}
	return h.catalog.DeleteConfig(r.ctx, scope)
}

type modeBody struct {
	Mode string `json:"mode"`
}

func (h *handler) getMode(r *request) (any, error) {
	scope, err := r.scope(access.Read)
	if err != nil {
		return nil, err
	}
	mode, err := h.catalog.Mode(r.ctx, scope, r.flag("defaultToGlobal"))
	return modeBody{mode}, err
}

func (h *handler) setMode(r *request) (any, error) {
	var body modeBody
	scope, err := r.scope(access.Admin)
	if err == nil {
		err = r.decode(&body, catalog.CodeInvalidMode)
	}
	if err != nil {
		return nil, err
	}
	mode, err := h.catalog.SetMode(r.ctx, scope, body.Mode, r.flag("force"))
	if err == nil { // the mode in force would hide this one under READONLY_OVERRIDE
		access.Record(r.ctx, access.Change{Setting: modeBody{mode}})
	}
	return modeBody{mode}, err
}

func (h *handler) deleteMode(r *request) (any, error) {
	scope, err := r.scope(access.Admin)
	if err != nil {
		return nil, err
	}
	mode, err := h.catalog.DeleteMode(r.ctx, scope, r.flag("recursive"))
	return modeBody{mode}, err
}

// listContexts lists the default context, and those of which the caller may read the whole or a subject.
func (h *handler) listContexts(r *request) (any, error) {
	contexts, err := h.catalog.Contexts(r.ctx)
	var subjects []string
	if err == nil && !access.Everywhere(r.ctx, access.Read) {
		subjects, err = h.catalog.Subjects(r.ctx, ":*:", catalog.WithDeleted)
	}
	if err != nil {
		return nil, err
	}
	visible := map[string]bool{catalog.DefaultContext: true}
	for _, subject := range filter(subjects, r.mayRead) {
		context, _ := catalog.Split(subject)
		visible[context] = true
	}
	return page(r, filter(contexts, func(name string) bool {
		return strings.HasPrefix(name, r.param("contextPrefix")) && (visible[name] || r.mayRead(catalog.Qualify(name, "")))
	}), -1)
}

func (h *handler) deleteContext(r *request) (any, error) {
	name, err := contextName(r.args[0])
	if err == nil {
		err = r.require(access.Admin, catalog.Qualify(name, ""))
	}
	if err != nil {
		return nil, err
	}
	return nil, h.catalog.DeleteContext(r.ctx, name)
}
