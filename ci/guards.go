package ci

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	exceptionrules "github.com/evctl/evctl/contracts/exceptions/rules"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/internal/text/newvalue"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/rules"
)

// guards reports the settings under which more passes than on the base branch.
func (r *run) guards(s *sides) []evctl.Finding {
	found := slices.Concat(r.loosenedKeys(), r.loosenedSubjects(s))
	if len(found) > 0 && r.selected.family("exception") {
		r.ledger.saw("exception", "settings", len(found))
	}
	return append(found, r.loosenedModes(s)...)
}

func (r *run) loosenedKeys() (found []evctl.Finding) {
	if r.base == nil {
		return nil
	}
	directions := configDirections()
	for _, key := range slices.Sorted(maps.Keys(directions)) {
		if strings.HasPrefix(key, "registry.") && !r.base.Registry.Remote() {
			continue // the other keys of registry are compared by subject
		}
		for _, l := range directions[key](r.scope, valueOf(r.base, key).Interface(), valueOf(r.written, key).Interface()) {
			found = append(found, r.guardFinding(key, l))
		}
	}
	return found
}

func (r *run) guardFinding(key string, l loosening) evctl.Finding {
	var keys []any
	for name := range strings.SplitSeq(key, ".") {
		keys = append(keys, name)
	}
	setting, pointer := key, "/"+strings.ReplaceAll(key, ".", "/")
	if l.below != "" {
		keys = append(keys, l.below)
		setting, pointer = "severity of "+l.below, pointer+"/"+strings.ReplaceAll(l.below, "/", "~1")
	}
	at := r.written.Position(keys...)
	at.File = cmp.Or(at.File, r.base.File)
	return exceptions.Loosening{Position: at, Setting: setting, Pointer: pointer, Was: l.was, Is: l.is}.Finding()
}

// loosenedSubjects compares the subject.yaml of the published subjects that the change touches.
func (r *run) loosenedSubjects(s *sides) (found []evctl.Finding) {
	directions := subjectDirections()
	for _, name := range s.subjects {
		if !s.isPublished(name) || !s.has(name) {
			continue
		}
		was, is := reflect.ValueOf(s.git.Settings(name)), reflect.ValueOf(s.current.Settings(name))
		for _, key := range slices.Sorted(maps.Keys(directions)) {
			d := directions[key]
			if d.field == "" {
				continue
			}
			for _, l := range d.direction(r.scope, was.FieldByName(d.field).Interface(), is.FieldByName(d.field).Interface()) {
				f := exceptions.Loosening{Position: s.current.SettingsPosition(name, key), Setting: key + " of " + name, Pointer: "/" + key, Was: l.was, Is: l.is}.Finding()
				f.Subject = name
				found = append(found, f)
			}
		}
	}
	return found
}

// loosenedModes reports a configuration that asks for less compatibility than the base
// branch's. Modes in subject.yaml are dir.Compare's to report.
func (r *run) loosenedModes(s *sides) (found []evctl.Finding) {
	if r.base == nil || s.git == nil {
		return nil
	}
	report := func(key, subject, what string, was, is any) {
		f := rules.ModeDrift.At(r.written.Position(key), "%s was loosened from %s to %s", what, was, is)
		newvalue.Set(&f, fmt.Sprint(is))
		f.Position.File = cmp.Or(f.Position.File, r.base.File)
		f.Subject, f.Path, f.Key = subject, "/"+key, "configuration"
		found = append(found, f)
	}
	if r.base.Semantics.Policy == evctl.Strict && r.written.Semantics.Policy != evctl.Strict {
		report("semantics", "", "the policy", evctl.Strict, evctl.Lenient)
	}
	was, is := r.base.Compatibility.Mode, r.written.Compatibility.Mode
	if registry.Looser(is, was) {
		report("compatibility", "", "the mode", was, is)
		return found
	}
	for _, subject := range s.git.Subjects() {
		if was, is := r.base.Mode(subject), r.written.Mode(subject); registry.Looser(is, was) {
			report("overrides", subject, "the mode of "+subject, was, is)
		}
	}
	return found
}

// uncovered turns the removal of a subject or version that is still there, and that
// only the change's paths and excludes miss, into a loosening.
func (r *run) uncovered(found []evctl.Finding, underBase *sides) {
	layout := layoutOf(r.config)
	for i, f := range found {
		if f.Rule != rules.SubjectRemoved.ID && f.Rule != rules.VersionRemoved.ID || !underBase.has(f.Subject) || !exists(r.scope.current, f.Position.File) {
			continue
		}
		key, what := "schemas", f.Subject
		if f.Old != nil {
			what = fmt.Sprintf("version %d of %s", f.Old.Version, f.Subject)
		}
		if layout.Excludes(f.Position.File) {
			key = "exclude"
		} else if r.base.Registry.Dir != "" && isBelow(f.Position.File, r.base.Registry.Dir) {
			key = "registry"
		}
		found[i] = r.guardFinding(key, loosening{was: "covering " + what, is: "not covering " + what})
		found[i].Message = fmt.Sprintf("%s is checked on the base branch, but not under this configuration", what)
	}
}

func isLoosening(f evctl.Finding) bool {
	return f.Rule == exceptionrules.GuardLoosened.ID || f.Rule == contractrules.Weakened.ID || f.Rule == rules.ModeDrift.ID && f.Key != "registry"
}

// severity is the severity of a finding under the configuration. That of a loosening
// is the base branch's, or a change could turn off what guards the rest. It is an error
// only where somebody could approve an exception.
func (r *run) severity(f evctl.Finding) evctl.Severity {
	switch {
	case !isLoosening(f):
		return r.config.Severity(f.Rule, f.Severity)
	case r.base == nil:
		return evctl.Warning
	case len(r.base.Org.Approvers) == 0:
		return r.base.Severity(f.Rule, evctl.Warning)
	}
	return r.base.Severity(f.Rule, evctl.Error)
}
