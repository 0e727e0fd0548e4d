package dir

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/eventdoc"
	"github.com/evctl/evctl/internal/text/newvalue"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/rules"
)

// Inherited tells the mode and policy of a subject whose subject.yaml names none.
type Inherited func(subject string) (evctl.Mode, evctl.Policy)

// Compare returns what a change does to published versions and must not.
// base is where the change started (the merge-base), published what is
// published now (the base branch's tip, perhaps joined with a remote registry),
// current the changed files. What the change did not touch is not held against
// it. Files edited in place have no versions to break; see
// [Registry.Continue]. With subjects, only theirs are read.
func Compare(ctx context.Context, base *Registry, published evctl.Source, current *Registry, inherited Inherited, subjects ...string) ([]evctl.Finding, error) {
	var findings []evctl.Finding
	wanted := map[string]bool{}
	for _, name := range subjects {
		wanted[name] = true
	}
	passed := func(name string) bool { return len(subjects) > 0 && !wanted[name] }
	for _, name := range slices.DeleteFunc(base.Subjects(), passed) {
		if current.subjects[name] == nil {
			switch s := base.subjects[name]; {
			case isDraft(ctx, published, name, ""):
			case s.message != nil:
				findings = append(findings, current.removedMessage(s)...)
			default:
				findings = append(findings, current.withHeirs(base.removed(ctx, name)))
			}
			continue
		}
		findings = append(findings, base.changedName(base.subjects[name], current, inherited)...)
		findings = append(findings, loosened(name, base, current, inherited)...)
		if base.subjects[name].inPlace() {
			if !isDraft(ctx, published, name, "") {
				findings = append(findings, current.changedSending(base.subjects[name], current.subjects[name])...)
			}
			continue
		}
		gone, err := removedVersions(ctx, name, base, published, current)
		if err != nil {
			return nil, err
		}
		findings = append(findings, gone...)
	}
	series := sync.OnceValue(base.bySeries)
	for _, name := range slices.DeleteFunc(current.Subjects(), passed) {
		edited, err := editedVersions(ctx, name, base, published, current)
		if err != nil {
			return nil, err
		}
		lacking, err := returned(ctx, published, current.subjects[name])
		if err != nil {
			return nil, err
		}
		started := newMajorVersion(name, base, current)
		if started == nil {
			started = numberedSibling(name, base, current, series)
		}
		findings = slices.Concat(findings, edited, lacking, started, movedAliases(ctx, name, base, current))
	}
	evctl.SortFindings(findings)
	return slices.CompactFunc(findings, func(a, b evctl.Finding) bool { return a.Rule == rules.NotChecked.ID && a.ID() == b.ID() }), nil
}

func (r *Registry) removed(ctx context.Context, name string) evctl.Finding {
	s := r.subjects[name]
	file := s.anyFile()
	gone := cmp.Or(s.folder, file)
	f := rules.SubjectRemoved.At(evctl.Position{File: file}, "published subject %s was removed with %s", name, gone)
	f.Subject = name
	f.Remedy = fmt.Sprintf("restore %s, and set deprecated in %s%s", gone, cmp.Or(r.settingsFile(s), settingsName), orAccept)
	isLive := func(v *evctl.Schema) bool { return !v.Retired }
	if versions, _ := r.Versions(ctx, name); len(versions) > 0 && !slices.ContainsFunc(versions, isLive) {
		f.Remedy = "all versions are retired; to record the removal, run evctl accept --reason TEXT"
	}
	if s.movedTo != "" && s.pattern != nil {
		f.Message = fmt.Sprintf("published subject %s was removed: %s was renamed to %s, and the subject's name comes from the path", name, file, s.movedTo)
		f.Remedy = fmt.Sprintf("to keep the subject, put %s first under schemas in evctl.yaml%s", s.entryAt(s.movedTo, name), orAccept)
	}
	return f
}

// changedName reports a subject that Follow has renamed: as an error if the subject loses its mode or
// its settings, as a warning if a path caused the rename, and else as a note. The key is the published name.
func (r *Registry) changedName(before *subject, current *Registry, inherited Inherited) []evctl.Finding {
	was, is := before.lockName, before.name
	after := current.subjects[is]
	isReplaced := after.message == nil && !after.claim.IsChosen && strings.HasPrefix(path.Base(after.anyFile()), after.claim.Name+".") &&
		r.mayBeOtherEvent(before, current, after.anyFile())
	if after.pattern == nil || was == "" || was == after.lockName && !isReplaced {
		return nil
	}
	at := evctl.Position{File: after.anyFile()}
	f := rules.SubjectClaimedTwice.At(at, "published subject %s is now named %s", was, is)
	f.Subject, f.Key = is, was
	f.Remedy = fmt.Sprintf("to keep the name, put %s first under schemas in evctl.yaml", current.entryKeeping(before, after))
	oldMode, _ := inherited(was)
	mode, _ := inherited(is)
	hasMoved := before.anyFile() != after.anyFile()
	switch taker := current.subjects[was]; {
	case was == after.lockName:
		f.Severity = evctl.Warning
		f.Message = fmt.Sprintf("%s was removed, and this file takes over its subject %s; if this is another event, merge the removal first", before.anyFile(), was)
	case taker != nil && before.isUnlisted() && after.isUnlisted() && !current.layout.Provisional:
		f.Message += fmt.Sprintf(", because %s takes its name", taker.anyFile())
		f.Remedy = fmt.Sprintf("rename %s, or first merge an entry under schemas in evctl.yaml that gives that file another subject", taker.anyFile())
	case current.Settings(is).Mode == nil && registry.Looser(mode, oldMode):
		f.Message += fmt.Sprintf(", which loosens its mode from %s to %s", oldMode, mode)
	case hasMoved && before.settings != "" && after.settings == "":
		f.Message += fmt.Sprintf(", so %s no longer applies", before.settings)
	case after.isUnlisted() || hasMoved && after.pattern.captures != nil:
		f.Severity = evctl.Warning
	case after.message != nil && !hasMoved:
		return nil // the document itself renames the message
	default:
		f.Severity = evctl.Info
	}
	return []evctl.Finding{f}
}

// entryKeeping returns the entry of evctl.yaml that gives a renamed subject of r its published name.
func (r *Registry) entryKeeping(before, after *subject) string {
	file, name := after.anyFile(), before.lockName
	if before.message != nil {
		name = replaceLast(strings.TrimSuffix(name, eventdoc.HeadersSuffix), before.message.Name, messageName)
	} else if c, _ := r.claim(file, false); c.name != "" {
		file = replaceLast(file, c.name, "{version}")
	}
	if before.family != "" { // the major version is added again
		name = strings.TrimSuffix(name, path.Ext(name))
	}
	return after.entryAt(file, name)
}

func replaceLast(text, old, replacement string) string {
	if at := strings.LastIndex(text, old); at >= 0 {
		return text[:at] + replacement + text[at+len(old):]
	}
	return text
}

// withHeirs adds to the removal of a subject the files that can take its name after the merge.
func (r *Registry) withHeirs(removal evctl.Finding) evctl.Finding {
	if r.past.names.IsFinal {
		return removal
	}
	for _, name := range r.Subjects() {
		s := r.subjects[name]
		if !s.renamed || !s.inPlace() || s.claim.Name != removal.Subject {
			continue
		}
		file := s.files[0]
		removal.Message += fmt.Sprintf("; after the merge, %s can take its name", file)
		removal.Remedy = fmt.Sprintf("to keep %s as %s, put %s first under schemas in evctl.yaml; ", file, name, s.entryAt(file, name)) + removal.Remedy
		removal.Related = append(removal.Related, evctl.Related{Position: evctl.Position{File: file}, Message: "this file also maps to " + removal.Subject})
	}
	return removal
}

// entryAt returns the entry of evctl.yaml under which a file has a name and this subject's options.
func (s *subject) entryAt(file, name string) string {
	entry := fmt.Sprintf("{path: %q, subject: %q", file, name)
	for _, key := range [][2]string{{"since", s.pattern.Since}, {"root", s.pattern.Root}, {"message", s.pattern.Message}} {
		if key[1] != "" {
			entry += fmt.Sprintf(", %s: %q", key[0], key[1])
		}
	}
	return entry + "}"
}

// orAccept ends the remedy for a removal or an edit.
const orAccept = "; if the change is intended, run evctl accept --reason TEXT"

func removedVersions(ctx context.Context, name string, base *Registry, published evctl.Source, current *Registry) ([]evctl.Finding, error) {
	before, err := base.Versions(ctx, name)
	if err != nil {
		return nil, err
	}
	var findings []evctl.Finding
	for _, v := range before {
		if label := base.subjects[name].labels[v.Version]; current.subjects[name].number(label) != 0 || isDraft(ctx, published, name, label) {
			continue
		}
		f := rules.VersionRemoved.At(evctl.Position{File: v.File}, "published version %d of %s was removed", v.Version, name)
		f.Subject, f.Key = name, path.Base(v.File)
		f.Remedy = fmt.Sprintf("restore the file; evctl registry retire %s %d takes the version out of comparisons%s", name, v.Version, orAccept)
		f.Old = &evctl.OldPosition{Version: v.Version, Position: evctl.Position{File: v.File}}
		findings = append(findings, f)
	}
	return findings, nil
}

func editedVersions(ctx context.Context, name string, base *Registry, published evctl.Source, current *Registry) ([]evctl.Finding, error) {
	if current.subjects[name].inPlace() {
		return nil, nil
	}
	old, err := base.Versions(ctx, name)
	if err != nil {
		return nil, err
	}
	now, err := published.Versions(ctx, name)
	if err != nil {
		return nil, err
	}
	changed, err := current.Versions(ctx, name)
	if err != nil {
		return nil, err
	}
	var findings []evctl.Finding
	for _, v := range changed {
		started := exactly(old, base.subjects[name].number(current.subjects[name].labels[v.Version]))
		public := exactly(now, v.Version)
		if public == nil {
			differs, err := restored(ctx, published, current.subjects[name], v)
			if err != nil {
				return nil, err
			}
			findings = slices.Concat(findings, differs, current.unpinned(v))
		}
		if public == nil || started != nil && unchanged(started, v) == "" {
			continue
		}
		if file := unchanged(public, v); file != "" {
			findings = append(findings, immutable(v, public, file, started == nil, now[len(now)-1].Version+1))
		}
	}
	return findings, nil
}

func exactly(versions []*evctl.Schema, version int) *evctl.Schema {
	if version == 0 {
		return nil
	}
	return pick(versions, version)
}

// unchanged returns "" if two versions say the same, else the file that
// differs: the version's own, or one that it refers to. A version that is referred
// to reports its own edits.
func unchanged(old, current *evctl.Schema) string {
	if !registry.Same(old, current) {
		return current.File
	}
	for _, key := range slices.Sorted(maps.Keys(current.Refs)) {
		ref, before := current.Refs[key], old.Refs[key]
		if before != nil && (ref.Subject == "" || before.Subject != "" && before.File != ref.File) && !registry.Same(before, ref) {
			return ref.File
		}
	}
	return ""
}

func immutable(v, public *evctl.Schema, file string, collides bool, next int) evctl.Finding {
	at, pointer := firstDifference(public, v)
	message := fmt.Sprintf("published version %d of %s was changed", v.Version, v.Subject)
	remedy := "restore the published content, and put the change in a new version file" + orAccept
	switch {
	case collides:
		remedy = "rename the file to the next free version"
		message = fmt.Sprintf("version %d of %s was published in the meantime with other content: use number %d", v.Version, v.Subject, next)
	case file != v.File:
		at, pointer = evctl.Position{File: file}, ""
		message = fmt.Sprintf("this file changes published version %d of %s, which refers to it", v.Version, v.Subject)
		remedy = "restore the published content, and refer to a changed copy from a new version file" + orAccept
	}
	f := rules.VersionImmutable.At(at, "%s", message)
	f.Subject, f.Path, f.Key, f.Remedy = v.Subject, pointer, path.Base(v.File), remedy
	f.Old = &evctl.OldPosition{Version: v.Version, Position: evctl.Position{File: public.File}, Path: pointer}
	return f
}

// newMajorVersion reports a subject that starts a major version beside published ones.
func newMajorVersion(name string, base, current *Registry) []evctl.Finding {
	s := current.subjects[name]
	if s.family == "" || base.subjects[name] != nil {
		return nil
	}
	for _, other := range slices.Backward(base.Subjects()) {
		if other == s.family || base.subjects[other].family == s.family {
			f := rules.NewMajorVersion.At(evctl.Position{File: s.files[1]}, "%s starts subject %s, and is not compared with %s", path.Base(s.files[1]), name, other)
			f.Subject = name
			return []evctl.Finding{f}
		}
	}
	return nil
}

// unpinned reports the references of a new version that do not name a version.
func (r *Registry) unpinned(v *evctl.Schema) []evctl.Finding {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.subjects[v.Subject].closures[v].unpinned
}

// loosened reports a subject.yaml that asks for less than it did.
func loosened(name string, base, current *Registry, inherited Inherited) []evctl.Finding {
	mode, policy := inherited(name)
	was, is := base.Settings(name), current.Settings(name)
	var findings []evctl.Finding
	report := func(key, value, message string) {
		f := rules.ModeDrift.At(current.SettingsPosition(name, key), "%s", message)
		newvalue.Set(&f, value)
		f.Subject, f.Key = name, key
		findings = append(findings, f)
	}
	if before, after := *cmp.Or(was.Mode, &mode), *cmp.Or(is.Mode, &mode); registry.Looser(after, before) {
		report("mode", after.String(), fmt.Sprintf("the mode of %s was loosened from %s to %s", name, before, after))
	}
	before, after := cmp.Or(was.Policy, policy), cmp.Or(is.Policy, policy)
	if before == evctl.Strict && after != evctl.Strict {
		report("policy", string(evctl.Lenient), fmt.Sprintf("the policy of %s was loosened from strict to lenient", name))
	}
	if was.Closed && !is.Closed {
		report("readers", "open", fmt.Sprintf("readers of %s were changed from closed to open", name))
	}
	return findings
}
