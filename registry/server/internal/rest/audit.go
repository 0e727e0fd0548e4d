package rest

import (
	"context"

	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// audited gives the audit log the setting that is in force after a change. The request does not
// tell it: a setting that is deleted or cleared falls back to that of an enclosing scope.
func audited(change action, inForce func(ctx context.Context, scope string) (any, error)) action {
	return func(r *request) (any, error) {
		result, err := change(r)
		if err != nil {
			return nil, err
		}
		// The line is written even if the client has left.
		if setting, err := inForce(context.WithoutCancel(r.ctx), catalog.Canonical(r.qualify(r.args[0]))); err == nil {
			access.Record(r.ctx, access.Change{Setting: setting})
		}
		return result, nil
	}
}

func (h *handler) configInForce(ctx context.Context, scope string) (any, error) {
	return h.catalog.Config(ctx, scope, true)
}

func (h *handler) modeInForce(ctx context.Context, scope string) (any, error) {
	mode, err := h.catalog.Mode(ctx, scope, true)
	return modeBody{mode}, err
}
