package jackson

import (
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// Settings returns the configuration of the applications that hold a module, in their default profile.
// It leaves a key empty if they differ in it.
func (x *Index) Settings(module *project.Module) map[string]string {
	all := map[string]string{}
	for _, s := range x.settingsOf(module) {
		if s.Profile != "" {
			continue
		}
		if earlier, isSet := all[s.Key]; isSet && earlier != s.Value {
			s.Value = ""
		}
		all[s.Key] = s.Value
	}
	return all
}

// ProductionSettings is Settings with the overrides of the profile prod. A key without such an
// override is "?" if a profile that may be production's gives it another value.
func (x *Index) ProductionSettings(module *project.Module) map[string]string {
	all, isProduction := x.Settings(module), map[string]bool{}
	for _, s := range x.settingsOf(module) {
		switch {
		case s.Profile == "prod" || s.Profile == "production":
			all[s.Key], isProduction[s.Key] = s.Value, true
		case slices.Contains([]string{"", "test", "dev", "local"}, s.Profile):
		case !isProduction[s.Key] && all[s.Key] != s.Value:
			all[s.Key] = "?"
		}
	}
	return all
}
