package dir

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
)

// Recall names the layouts that the branch had earlier, so that the deleted versions of a subject
// are found after a move of its folder. former is called once, if a change adds a version.
func (r *Registry) Recall(former func(context.Context) []Layout) { r.history.former = former }

// deletedFiles returns the deleted files that stood for a version or an alias of a subject,
// newest first, as far as the clone has them. The subject may belong to another registry.
func (r *Registry) deletedFiles(ctx context.Context, s *subject) ([]removal, error) {
	if r.history == nil || r.history.commit == "" {
		return nil, nil
	}
	ever, err := r.withFormerPlaces(ctx)
	if err != nil {
		return nil, err
	}
	var places []string
	if s.inPlace() && s.pattern != nil {
		places = append(places, s.pattern.base())
	}
	if ever.layout.Dir != "" {
		places = append(places, ever.layout.root())
	}
	for _, m := range ever.matchers {
		if !m.inPlace {
			places = append(places, m.base())
		}
	}
	removals, err := ever.removalsIn(ctx, places, "")
	if err != nil && !errors.As(err, new(*git.Error)) { // version files need no history
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(removals), func(gone removal) bool { return gone.subject != cmp.Or(s.family, s.name) }), nil
}

// withFormerPlaces returns the registry with every place at which the branch has had version files.
func (r *Registry) withFormerPlaces(ctx context.Context) (_ *Registry, err error) {
	h := r.history
	if h.former == nil {
		return cmp.Or(h.ever, r), nil
	}
	layout, known := r.layout, map[string]bool{path.Join(r.layout.root(), embeddedFiles): r.layout.Dir != ""}
	for _, p := range layout.Patterns {
		known[p.Path] = true
	}
	layout.Patterns = slices.Clip(layout.Patterns)
	for _, then := range h.former(ctx) {
		if then.Dir != "" {
			then.Patterns = append(then.Patterns, Pattern{Path: path.Join(then.root(), embeddedFiles)})
		}
		for _, p := range then.Patterns {
			if _, err := compile(p); err == nil && !known[p.Path] && strings.Contains(p.Path, "{version}") {
				layout.Patterns, known[p.Path] = append(layout.Patterns, p), true
			}
		}
	}
	if len(layout.Patterns) > len(r.layout.Patterns) {
		if h.ever, err = Published(ctx, h.repo, h.commit, layout); err != nil {
			return nil, err
		}
	}
	h.former = nil
	return cmp.Or(h.ever, r), nil
}

// embeddedFiles is the embedded layout as a pattern.
const embeddedFiles = "{subject}/{version}"
