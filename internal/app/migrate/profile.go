package migrate

import (
	"context"
	"net/http"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text"
)

// allContexts is the scope whose settings every context inherits.
const allContexts = ":.__GLOBAL:"

const keepsVerdicts = "so that changes which the old registry accepts still pass"

// isOtherProduct reports whether the source is no evctl server. Such a server lists its
// counters or, in early releases, answers with an empty commit id.
func isOtherProduct(ctx context.Context, source client, s *snapshot) bool {
	if s.counters != nil {
		return false
	}
	var version struct{ CommitID *string }
	err := source.get(ctx, "/v1/metadata/version", &version)
	return err != nil || version.CommitID == nil || *version.CommitID != ""
}

// setRegistryProfile gives the profile generated to an empty target that has no profile. It runs
// before the copy, since the target of an interrupted import is no longer empty.
func (w *writer) setRegistryProfile(ctx context.Context, want *snapshot) error {
	_, subjects, err := list(ctx, w.client)
	if err != nil || len(subjects) > 0 {
		return err
	}
	root, err := readSettings(ctx, w.client, "")
	if err != nil || root.config["profile"] != nil {
		return err
	}
	for _, scope := range []string{allContexts, ""} { // GET /config shows only the second
		if err := w.change(ctx, http.MethodPut, scopePath("config", scope), map[string]any{"profile": evctl.Generated}); err != nil {
			return err
		}
	}
	want.notef("the registry: set the profile generated, %s", keepsVerdicts)
	return nil
}

// addSubjectProfiles gives the profile generated to each imported subject for which no scope sets one.
func (s *snapshot) addSubjectProfiles() {
	added := 0
	for _, k := range s.keys() {
		own, outer := s.settings[k.subject], s.settings[prefixOf(k.subject)]
		if own.config["profile"] != nil || outer.config["profile"] != nil {
			continue
		}
		if own.config == nil {
			own.inherit(outer)
		}
		own.config["profile"] = string(evctl.Generated)
		s.settings[k.subject] = own
		added++
	}
	if added > 0 {
		s.notef("%s: set the profile generated, %s", text.Count(added, "imported subject", "imported subjects"), keepsVerdicts)
	}
}

// inherit starts the config of a subject that needs one only for its profile. Any config hides
// the metadata and rules of the context, so those are copied.
func (s *settings) inherit(outer settings) {
	s.config, s.inheritsLevel = map[string]any{}, true
	for _, name := range []string{"compatibility", "defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet"} {
		if value, ok := outer.config[name]; ok {
			s.config[name] = value
		}
	}
}
