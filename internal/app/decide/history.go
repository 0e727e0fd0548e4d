package decide

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
)

// History returns what a new version of a subject is compared with, oldest first: its
// states in local, and the versions that only published has. published is local
// joined with a remote registry, or local itself.
func History(ctx context.Context, local *dir.Registry, published evctl.Source, subject string) ([]dir.State, error) {
	states, err := local.States(ctx, subject)
	if err != nil {
		return nil, err
	}
	versions, err := published.Versions(ctx, subject)
	if err != nil {
		return nil, err
	}
	known := map[int]bool{}
	for _, state := range states {
		known[state.Version] = true
	}
	for _, v := range versions {
		if known[v.Version] {
			continue
		}
		at := slices.IndexFunc(states, func(state dir.State) bool { return state.Version > v.Version })
		if at < 0 {
			at = len(states)
		}
		states = slices.Insert(states, at, dir.State{Schema: v})
	}
	return states, nil
}

// Schemas returns the schemas of the states.
func Schemas(states []dir.State) []*evctl.Schema {
	schemas := make([]*evctl.Schema, len(states))
	for i, state := range states {
		schemas[i] = state.Schema
	}
	return schemas
}

// SkippedNote tells which published versions of a subject were not compared.
func SkippedNote(subject string, versions []int) string {
	versions = slices.Compact(slices.Sorted(slices.Values(versions)))
	list := strings.ReplaceAll(strings.Trim(fmt.Sprint(versions), "[]"), " ", ", ")
	return fmt.Sprintf("%s: skipped invalid published %s %s", subject, text.Plural(len(versions), "version", "versions"), list)
}
