package migrate

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
)

// placeholder is the subject that advances a context's id counter. It is deleted at once.
const placeholder = "evctl-import-placeholder"

// A writer makes the target equal to a snapshot. It sets the mode IMPORT on each scope before the
// first change, and the final modes last, so that another run finds and completes an interrupted one.
type writer struct {
	client
	want, have *snapshot
	importing  map[string]bool // by scope
}

func (w *writer) write(ctx context.Context, progress Progress) (copied int, err error) {
	order, contents := w.want.ordered(), map[schemaID]content{}
	for k, v := range w.have.versions {
		contents[schemaID{prefixOf(k.subject), v.ID}] = v.content
	}
	for i, k := range order {
		if w.have.versions[k] == nil {
			v := *w.want.versions[k]
			id := schemaID{prefixOf(k.subject), v.ID}
			if first, ok := contents[id]; ok { // see unnumbered
				v.content = first
			}
			contents[id] = v.content
			if err := w.change(ctx, k.subject, http.MethodPost, subjectPath(k.subject)+"/versions", v); err != nil {
				return copied, fmt.Errorf("copy %s: %w", k, err)
			}
			copied++
		}
		progress("copying", i+1, len(order))
	}
	for _, k := range slices.Backward(order) {
		if had := w.have.versions[k]; w.want.versions[k].deleted && (had == nil || !had.deleted) {
			if err := w.change(ctx, k.subject, http.MethodDelete, k.path(), nil); err != nil {
				return copied, err
			}
		}
	}
	for prefix, id := range w.want.maxIDs {
		if err := w.reserve(ctx, prefix, id); err != nil {
			return copied, err
		}
	}
	for _, scope := range slices.Backward(slices.Sorted(maps.Keys(w.want.settings))) { // the registry's own come last
		if err := w.settle(ctx, scope); err != nil {
			return copied, err
		}
	}
	return copied, nil
}

func (w *writer) change(ctx context.Context, scope, method, path string, body any) error {
	for _, outer := range []string{"", prefixOf(scope), scope} {
		if !w.importing[outer] && (outer == scope || w.have.settings[outer].mode == "READONLY_OVERRIDE") {
			if err := w.setMode(ctx, outer, "IMPORT"); err != nil {
				return err
			}
			w.importing[outer] = true
		}
	}
	return w.call(ctx, method, path, body, nil)
}

// setMode removes the scope's mode if mode is "".
func (w *writer) setMode(ctx context.Context, scope, mode string) error {
	if mode != "" {
		return w.call(ctx, http.MethodPut, scopePath("mode", scope)+"?force=true", map[string]string{"mode": mode}, nil)
	}
	if err := w.call(ctx, http.MethodDelete, scopePath("mode", scope), nil, nil); !isAbsent(err) {
		return err
	}
	return nil
}

// reserve keeps the target from giving out the ids of schemas that the source has deleted
// permanently: old events may still carry them.
func (w *writer) reserve(ctx context.Context, prefix string, id int) error {
	subject := prefix + placeholder
	_, leftOver := w.have.settings[subject]
	if !leftOver && id <= w.have.maxIDs[prefix] {
		return nil
	}
	if err := w.get(ctx, idPath(prefix, id), nil); isAbsent(err) {
		text := fmt.Sprintf(`{"type":"fixed","name":"EvctlImportPlaceholder","size":%d}`, id)
		if err := w.change(ctx, subject, http.MethodPost, subjectPath(subject)+"/versions", map[string]any{"id": id, "schema": text}); err != nil {
			return err
		}
	} else if err != nil || !leftOver {
		return err
	}
	for _, query := range []string{"", "?permanent=true"} {
		if err := w.change(ctx, subject, http.MethodDelete, subjectPath(subject)+query, nil); err != nil && !isAbsent(err) {
			return err
		}
	}
	return w.setMode(ctx, subject, "")
}

// settle gives a scope its final config and mode.
func (w *writer) settle(ctx context.Context, scope string) error {
	want, have := w.want.settings[scope], w.have.settings[scope]
	if !equivalent(want.config, have.config) {
		method, update := http.MethodPut, map[string]any{}
		for name := range have.config {
			update[name] = nil
		}
		if maps.Copy(update, want.config); len(want.config) == 0 {
			method = http.MethodDelete
		}
		if err := w.change(ctx, scope, method, scopePath("config", scope), update); err != nil {
			return err
		}
	}
	if w.importing[scope] || want.mode != have.mode {
		return w.setMode(ctx, scope, want.mode)
	}
	return nil
}
