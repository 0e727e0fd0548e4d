package validate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/bundlefile"
)

// topicVersions returns the schemas that serializers have registered for the listed topics,
// such as that of a whole event, unless a bundled version has their id.
func topicVersions(ctx context.Context, cfg *config.Config, bundled []*evctl.Schema) (added []*evctl.Schema, _ error) {
	remote, err := sources.OpenVerbatim(cfg.Registry)
	if err != nil {
		return nil, err
	}
	suffix := "" // Glue's serializers name a schema after its topic
	if cfg.Registry.URL != "" {
		suffix = "-value"
	}
	for _, topic := range slices.Sorted(maps.Keys(cfg.Envelope.Topics)) {
		if strings.HasSuffix(topic, "*") {
			continue
		}
		versions, err := remote.Versions(ctx, topic+suffix)
		if err != nil {
			return nil, fmt.Errorf("fetch the schemas of topic %s: %w", topic, sources.WithOfflineHint(err))
		}
		for _, v := range versions {
			if !slices.ContainsFunc(bundled, func(other *evctl.Schema) bool { return sameIDs(v, other) }) {
				v.Registry = bundlefile.RemoteOnly
				added = append(added, v)
			}
		}
	}
	return added, nil
}

// idWarnings says where the remote registry's ids or numbers do not fit the bundled versions.
func idWarnings(versions []*evctl.Schema) (warnings []string) {
	if !slices.ContainsFunc(versions, hasID) {
		return []string{"the remote registry has no subject of this repository, so the bundle has no schema ids for them, and records with an id may fail; " +
			`run evctl registry push, or set registry.subject-name, such as "{subject}-value"`}
	}
	seen := map[string]bool{}
	var ambiguous []string
	for _, v := range versions {
		name := versionName(v)
		mayBeEventType := strings.Contains(v.Subject, ".")
		if seen[name] && mayBeEventType {
			ambiguous = append(ambiguous, name)
		}
		seen[name] = true
	}
	if len(ambiguous) == 0 {
		return nil
	}
	return []string{"git and the remote registry have different schemas for " + strings.Join(ambiguous, ", ") +
		", so this bundle refuses envelopes that mean the registry's; for such events, load the schemas from the registry, or keep each version in its own file"}
}

func hasID(v *evctl.Schema) bool { return v.ID != 0 || v.GlueID != "" }
