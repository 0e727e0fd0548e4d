package migrate

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
)

// placeholder is the subject that advances a context's id counter. It is deleted at once,
// and the server knows its name.
const placeholder = "evctl-import-placeholder"

// unfinished is the scope whose mode puts the whole target into the mode IMPORT, in which it gives out no id.
const unfinished = ":.__IMPORT:"

// A writer makes the target equal to a snapshot. It marks the target as unfinished before the
// first change. What the target refuses is taken out of the snapshot, with a note.
type writer struct {
	client
	want, have *snapshot
	marked     bool
	copied     int
}

func (w *writer) write(ctx context.Context, progress Progress) error {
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
			if err := w.change(ctx, http.MethodPost, subjectPath(k.subject)+"/versions", v); err == nil {
				contents[id] = v.content
				w.copied++
			} else if reason, ok := refusal(err); ok {
				w.want.skip(k, reason)
			} else {
				return fmt.Errorf("copy %s: %w", k, err)
			}
		}
		progress("copying", i+1, len(order))
	}
	for _, k := range slices.Backward(order) {
		if v, had := w.want.versions[k], w.have.versions[k]; v != nil && v.deleted && (had == nil || !had.deleted) {
			err := w.change(ctx, http.MethodDelete, k.path(), nil)
			if reason, ok := refusal(err); ok {
				v.deleted = false
				w.want.notef("%s is deleted in the source and stays live: %s", k, reason)
			} else if err != nil {
				return err
			}
		}
	}
	if err := w.raiseCounters(ctx); err != nil {
		return err
	}
	for prefix, id := range w.want.maxIDs {
		if err := w.reserve(ctx, prefix, id); err != nil {
			return err
		}
	}
	for _, scope := range slices.Sorted(maps.Keys(w.want.settings)) {
		if err := w.settle(ctx, scope); err != nil {
			return err
		}
	}
	return nil
}

// mark makes the target give out no id until finish, also if this process is killed.
func (w *writer) mark(ctx context.Context) error {
	w.marked = true
	return w.call(ctx, http.MethodPut, scopePath("mode", unfinished)+"?force=true", map[string]string{"mode": "IMPORT"}, nil)
}

// markEmpty marks a store that has neither a subject nor the mark. Such a store can have no conflict.
func (w *writer) markEmpty(ctx context.Context) error {
	_, subjects, err := list(ctx, w.client)
	if err != nil || len(subjects) > 0 {
		return err
	}
	if err := w.get(ctx, scopePath("mode", unfinished), nil); !isAbsent(err) {
		return err
	}
	return w.mark(ctx)
}

// finish removes the mark, which may be that of an interrupted run.
func (w *writer) finish(ctx context.Context) error {
	return unlessAbsent(w.call(ctx, http.MethodDelete, scopePath("mode", unfinished), nil, nil))
}

func (w *writer) change(ctx context.Context, method, path string, body any) error {
	if w.marked {
		err := w.call(ctx, method, path, body, nil)
		if _, refused := refusal(err); !refused {
			return err
		}
	}
	// A refusal counts only with a fresh mark: another import may have removed the earlier one.
	if err := w.mark(ctx); err != nil {
		return fmt.Errorf("mark the store as unfinished: %v", err) // not to be taken for a refusal of the change
	}
	return w.call(ctx, method, path, body, nil)
}

// reserve keeps the target from giving out the ids of schemas that the source has deleted
// permanently, or that were skipped: old events may still carry them.
func (w *writer) reserve(ctx context.Context, prefix string, id int) error {
	subject := subjectPath(prefix + placeholder)
	_, leftOver := w.have.settings[prefix+placeholder]
	if !leftOver && id <= w.have.lastID(prefix) {
		return nil
	}
	if err := w.get(ctx, idPath(prefix, id), nil); isAbsent(err) {
		text := fmt.Sprintf(`{"type":"fixed","name":"EvctlImportPlaceholder","size":%d}`, id)
		err := w.change(ctx, http.MethodPost, subject+"/versions", map[string]any{"id": id, "schema": text})
		if _, spent := refusal(err); err != nil && !spent {
			return err
		}
	} else if err != nil || !leftOver {
		return err
	}
	for _, query := range []string{"", "?permanent=true"} {
		if err := unlessAbsent(w.change(ctx, http.MethodDelete, subject+query, nil)); err != nil {
			return err
		}
	}
	return nil
}

// settle gives a scope its config and mode. A setting that the target refuses keeps its value.
func (w *writer) settle(ctx context.Context, scope string) error {
	want, have := w.want.settings[scope], w.have.settings[scope]
	refused := false
	set := func(kind string, remove bool, body any) error {
		method := http.MethodPut
		if remove {
			method = http.MethodDelete
		}
		err := w.change(ctx, method, scopePath(kind, scope)+"?force=true", body)
		var reason string
		if reason, refused = refusal(err); refused {
			w.want.notef("%s: skipped the %s: %s", scopeName(scope), kind, reason)
			return nil
		}
		return err
	}
	if !equivalent(want.config, have.config) {
		update := map[string]any{}
		for name := range have.config {
			update[name] = nil
		}
		maps.Copy(update, want.config)
		if want.inheritsLevel {
			update["compatibility"] = nil
		}
		if err := set("config", len(want.config) == 0, update); err != nil {
			return err
		} else if refused {
			want.config = have.config
		}
	}
	if want.mode != have.mode {
		if err := set("mode", want.mode == "", map[string]string{"mode": want.mode}); err != nil {
			return err
		} else if refused {
			want.mode = have.mode
		}
	}
	w.want.settings[scope] = want
	return nil
}
