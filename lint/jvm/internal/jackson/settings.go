package jackson

import "github.com/evctl/evctl/lint/jvm/internal/project"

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
