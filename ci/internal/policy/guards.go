package policy

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text/newvalue"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// LoosenedKeys reports the keys of evctl.yaml under which more passes than on the base branch.
func (p *Policy) LoosenedKeys(c *change.Change) (found []evctl.Finding) {
	if p.Base == nil {
		return nil
	}
	directions := configDirections()
	directions["org.follow"] = configKey{direction: p.followDirection}
	for _, key := range slices.Sorted(maps.Keys(directions)) {
		if strings.HasPrefix(key, "registry.") && !p.Base.Registry.Remote() {
			continue // the other keys of registry are compared by subject
		}
		for _, l := range directions[key].direction(c, valueOf(p.Base, key).Interface(), valueOf(p.Written, key).Interface()) {
			found = append(found, p.guardFinding(key, l))
		}
	}
	return append(found, p.loosenedTypes(c)...)
}

func (p *Policy) guardFinding(key string, l loosening) evctl.Finding {
	var keys []any
	for name := range strings.SplitSeq(key, ".") {
		keys = append(keys, name)
	}
	setting, pointer := key, "/"+strings.ReplaceAll(key, ".", "/")
	if l.below != "" {
		what := "severity of "
		if key == "event-types" {
			what = "subject of "
		}
		keys = append(keys, l.below)
		setting = what + l.below
		pointer = pointer + "/" + jsondoc.EscapePointer(l.below)
	}
	at := p.Written.Position(keys...)
	at.File = cmp.Or(at.File, p.Base.File)
	return exceptions.Loosening{Position: at, Setting: setting, Pointer: pointer, Was: l.was, Is: l.is}.Finding()
}

// LoosenedSubject compares the subject.yaml of a subject that both registries have.
func LoosenedSubject(c *change.Change, published, head *dir.Registry, name string) (found []evctl.Finding) {
	directions := subjectDirections()
	was := reflect.ValueOf(published.Settings(name))
	is := reflect.ValueOf(head.Settings(name))
	for _, key := range slices.Sorted(maps.Keys(directions)) {
		d := directions[key]
		if d.field == "" {
			continue
		}
		for _, l := range d.direction(c, was.FieldByName(d.field).Interface(), is.FieldByName(d.field).Interface()) {
			f := exceptions.Loosening{Position: head.SettingsPosition(name, key), Setting: key + " of " + name, Pointer: "/" + key, Was: l.was, Is: l.is}.Finding()
			f.Subject = name
			found = append(found, f)
		}
	}
	return found
}

// LoosenedModes reports a configuration that asks for less compatibility than the base
// branch's. Modes in subject.yaml are dir.Compare's to report.
func (p *Policy) LoosenedModes(published *dir.Registry) (found []evctl.Finding) {
	if p.Base == nil || published == nil {
		return nil
	}
	report := func(key, subject, what string, was, is any) {
		f := registryrules.ModeDrift.At(p.Written.Position(key), "%s was loosened from %s to %s", what, was, is)
		newvalue.Set(&f, fmt.Sprint(is))
		f.Position.File = cmp.Or(f.Position.File, p.Base.File)
		f.Subject = subject
		f.Path = "/" + key
		f.Key = "configuration"
		found = append(found, f)
	}
	if p.Base.Semantics.Policy == evctl.Strict && p.Written.Semantics.Policy != evctl.Strict {
		report("semantics", "", "the policy", evctl.Strict, evctl.Lenient)
	}
	was, is := p.Base.Compatibility.Mode, p.Written.Compatibility.Mode
	if registry.Looser(is, was) {
		report("compatibility", "", "the mode", was, is)
		return found
	}
	for _, subject := range published.Subjects() {
		if was, is := p.Base.Mode(subject), p.Written.Mode(subject); registry.Looser(is, was) {
			report("overrides", subject, "the mode of "+subject, was, is)
		}
	}
	return found
}

// Demoted returns a loosening if a change makes a published subject provisional.
func (p *Policy) Demoted(published, head *dir.Registry, subject string) []evctl.Finding {
	if p.Base == nil || published.Provisional(subject) || !head.Provisional(subject) {
		return nil
	}
	f := p.guardFinding("schemas", loosening{was: "covering " + subject, is: "not covering " + subject})
	f.Message = fmt.Sprintf("%s is listed on the base branch, but only provisional under this configuration", subject)
	return []evctl.Finding{f}
}

// MarkUncovered turns the removal of a subject or version that is still there, and that
// only the change's paths and excludes miss, into a loosening.
func (p *Policy) MarkUncovered(c *change.Change, found []evctl.Finding, coveredOnBase func(subject string) bool) {
	layout := sources.Layout(p.Config)
	for i, f := range found {
		isRemoval := f.Rule == registryrules.SubjectRemoved.ID || f.Rule == registryrules.VersionRemoved.ID
		if !isRemoval || !coveredOnBase(f.Subject) || !change.Exists(c.Head.Files, f.Position.File) {
			continue
		}
		key, what := "schemas", f.Subject
		if f.Old != nil {
			what = fmt.Sprintf("version %d of %s", f.Old.Version, f.Subject)
		}
		if layout.Excludes(f.Position.File) {
			key = "exclude"
		} else if p.Base.Registry.Dir != "" && change.IsBelow(f.Position.File, p.Base.Registry.Dir) {
			key = "registry"
		}
		found[i] = p.guardFinding(key, loosening{was: "covering " + what, is: "not covering " + what})
		found[i].Message = fmt.Sprintf("%s is checked on the base branch, but not under this configuration", what)
	}
}
