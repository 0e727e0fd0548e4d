package validate

import (
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/eventtype"
	"github.com/evctl/evctl/internal/schema/sameschema"
)

// topicVersions returns the schemas that serializers have registered for the listed topics,
// such as that of a whole event, unless a bundled version has their id.
func topicVersions(ctx context.Context, store *sources.Store, bundled []*evctl.Schema) (added []*evctl.Schema, _ error) {
	versions, err := store.TopicVersions(ctx)
	for _, v := range versions {
		if !slices.ContainsFunc(bundled, func(other *evctl.Schema) bool { return sources.SameIDs(v, other) }) {
			v.Registry = bundlefile.RemoteOnly
			added = append(added, v)
		}
	}
	return added, err
}

// idWarnings says where the remote registry's ids or numbers do not fit the bundled versions.
func idWarnings(ctx context.Context, versions []*evctl.Schema, types *eventtype.Index) (warnings []string) {
	if !slices.ContainsFunc(versions, sources.HasID) {
		return []string{"the remote registry has no subject of this repository, so the bundle has no schema ids for them, and records with an id need the validator's registry option; " +
			`run evctl registry push, or set registry.subject-name, such as "{subject}-value"`}
	}
	seen := map[string]*evctl.Schema{}
	var ambiguous []string
	for _, v := range versions {
		name := versionName(v)
		mayBeEventType := strings.Contains(types.Type(v.Subject), ".")
		if seen[name] != nil && mayBeEventType && !sameschema.Same(ctx, seen[name], v) {
			ambiguous = append(ambiguous, name)
		}
		seen[name] = v
	}
	if len(ambiguous) == 0 {
		return nil
	}
	return []string{"git and the remote registry have different schemas for " + strings.Join(ambiguous, ", ") +
		", so this bundle refuses envelopes that mean the registry's; for such events, load the schemas from the registry, or keep each version in its own file"}
}
