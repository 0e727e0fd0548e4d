package sources

import (
	"context"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/registry/dir"
)

// ChooseNaming returns the subject name template for the configured remote registry, and the
// reason for that choice. A template in use stays, unless only another one finds subjects.
// connected says that the empty template is in use too.
func ChooseNaming(ctx context.Context, cfg *config.Config, connected bool) (template, reason string, _ error) {
	remote, err := OpenRemote(cfg.Registry)
	if err != nil {
		return "", "", err
	}
	listed, err := remote.RemoteSubjects(ctx)
	if err != nil {
		return "", "", err
	}
	local, err := dir.Open(WorkTree(ctx, cfg), Layout(cfg))
	if err != nil {
		return "", "", err
	}
	finds := func(template string) bool { return NamesOf(template, local).Known(listed) > 0 }
	configured, detected := cfg.Registry.SubjectName, DetectNaming(local, listed)
	switch {
	case configured != "" && (finds(configured) || !finds(detected)), connected && finds(configured):
		return configured, "as configured", nil
	case detected != "":
		return detected, "detected", nil
	}
	return "{subject}" + topicSuffix(cfg.Registry), "the serializers' default", nil
}
