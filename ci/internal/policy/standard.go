package policy

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	allrules "github.com/evctl/evctl/internal/app/rules"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir"
)

// A Standard is the platform group's configuration. A repository is compared with
// the standard as a change is with its base branch.
type Standard struct {
	config  *config.Config
	Ignored []string // a warning for each key that holds for one repository only
	Unknown []string // a warning for each rule that does not exist
}

// keysOf returns the keys of evctl.yaml that have a scope, sorted.
func keysOf(scope keyScope) []string {
	keys := configDirections()
	maps.DeleteFunc(keys, func(_ string, key configKey) bool { return key.scope != scope })
	return slices.Sorted(maps.Keys(keys))
}

// NewStandard takes a configuration and its text. A key that the text leaves out has its default.
func NewStandard(cfg config.Config, text []byte) (*Standard, error) {
	doc, err := yamldoc.Parse(cfg.File, text)
	if err != nil {
		return nil, err
	}
	if !doc.Root().Get("semantics", "protobuf").Exists() {
		cfg.Semantics.Protobuf = evctl.Wire // init takes any level from buf.yaml
	}
	s := &Standard{config: &cfg}
	for _, key := range keysOf(perRepository) {
		if key == "consumers" && cfg.Org.Follow != "" {
			continue // org.follow must be an entry of consumers
		}
		if value := doc.Root().Get(strings.Split(key, ".")...); value.Exists() {
			s.Ignored = append(s.Ignored, fmt.Sprintf("%s: %s has no effect here: set the key in each repository's evctl.yaml", value.Position(), key))
		}
	}
	if err := cfg.ResolveRules(allrules.All()); err != nil {
		s.Unknown = strings.Split(err.Error(), "\n")
	}
	return s, nil
}

// A Deviation is a setting under which more passes than under the standard.
type Deviation struct {
	Setting  string
	Is, Want string
	Subjects []string // whose checks the setting loosens; sorted

	isFromDefault bool // Want is evctl's default, since there is no group
}

func (d Deviation) String() string {
	if d.isFromDefault {
		return fmt.Sprintf("%s is %s (the default: %s)", d.Setting, d.Is, d.Want)
	}
	return fmt.Sprintf("%s is %s (the group's: %s)", d.Setting, d.Is, d.Want)
}

// LoweredRules returns the rules about schemas whose severity is below its default.
func LoweredRules(own *config.Config, subjects map[string]dir.Settings) (found []Deviation) {
	names := slices.Sorted(maps.Keys(subjects))
	for _, l := range severitiesDirection(nil, nil, own.Rules) {
		if setting := "rules." + l.below; judgesSchemas(setting) {
			found = append(found, Deviation{Setting: setting, Is: l.is, Want: l.was, Subjects: names, isFromDefault: true})
		}
	}
	return found
}

// Compare returns the deviations of a repository with these files and subjects.
func (s *Standard) Compare(own *config.Config, files fs.FS, subjects map[string]dir.Settings) (found []Deviation) {
	names := slices.Sorted(maps.Keys(subjects))
	directions, state := configDirections(), change.None(files)
	for _, key := range keysOf(inStandard) {
		for _, l := range directions[key].direction(state, valueOf(s.config, key).Interface(), valueOf(own, key).Interface()) {
			if strings.HasPrefix(key, "lint.jvm.") && !hasJVMSources(files) || key == "lint.python.enabled" && !codefacts.HasPythonService(files) {
				continue
			}
			d := Deviation{Setting: key, Is: l.is, Want: l.was}
			if l.below != "" {
				d.Setting += "." + l.below
			}
			if judgesSchemas(d.Setting) {
				d.Subjects = names
			}
			found = append(found, d)
		}
	}
	return append(found, s.compareSubjects(own, subjects)...)
}

func hasJVMSources(files fs.FS) bool {
	sources, _ := discover.Glob(files, []string{"**/*.java", "**/*.kt"})
	return len(sources) > 0
}

// judgesSchemas reports whether a setting can hide a finding about a subject.
func judgesSchemas(setting string) bool {
	prefixes := []string{"semantics.", "rules.parse/", "rules.schema/", "rules.compat/", "rules.registry/"}
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(setting, prefix) })
}

// compareSubjects compares the mode and the policy: those of the configuration, and those that each subject ends up with.
func (s *Standard) compareSubjects(own *config.Config, subjects map[string]dir.Settings) (found []Deviation) {
	add := func(setting string, is, want any, subjects ...string) {
		d := Deviation{Setting: setting, Is: fmt.Sprint(is), Want: fmt.Sprint(want), Subjects: subjects}
		if i := slices.IndexFunc(found, func(other Deviation) bool { return other.String() == d.String() }); i >= 0 {
			found[i].Subjects = append(found[i].Subjects, subjects...)
			return
		}
		found = append(found, d)
	}
	if is, want := own.Compatibility.Mode, s.config.Compatibility.Mode; registry.Looser(is, want) {
		add("compatibility", is, want)
	}
	wantsStrict := s.config.Semantics.Policy == evctl.Strict
	if wantsStrict && own.Semantics.Policy != evctl.Strict {
		add("semantics.policy", evctl.Lenient, evctl.Strict)
	}
	for _, name := range slices.Sorted(maps.Keys(subjects)) {
		settings := subjects[name]
		setting, mode := "compatibility", own.Mode(name)
		if settings.Mode != nil {
			setting, mode = "mode in subject.yaml of "+name, *settings.Mode
		} else if mode != own.Compatibility.Mode || s.config.Mode(name) != s.config.Compatibility.Mode {
			setting = "the mode of " + name + " under overrides"
		}
		if want := s.config.Mode(name); registry.Looser(mode, want) {
			add(setting, mode, want, name)
		}
		setting = "semantics.policy"
		if settings.Policy != "" {
			setting = "policy in subject.yaml of " + name
		}
		if wantsStrict && cmp.Or(settings.Policy, own.Semantics.Policy) != evctl.Strict {
			add(setting, evctl.Lenient, evctl.Strict, name)
		}
	}
	return found
}
