package dir

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir/internal/naming"
	"github.com/evctl/evctl/registry/rules"
)

// A member is a claimed file that is a version, or is edited in place.
type member struct {
	claim
	version discover.Version // zero for a file edited in place
}

// spelled returns the member's subject before it is made legal.
func (m member) spelled() string { return discover.LineName(m.subject, m.version) }

// assign turns the claims into subjects, and records the files that it leaves out.
func (r *Registry) assign(claims []claim) {
	versioned := map[string]string{}  // version file to its claimed subject
	numbered := map[string][]member{} // the versions of each claimed subject
	for _, c := range claims {
		if version, ok := discover.ParseVersion(c.name); ok && !c.link {
			versioned[c.file], numbered[c.subject] = c.subject, append(numbered[c.subject], member{c, version})
		}
	}
	groups := map[string][]member{}
	var aliases []claim
	for _, c := range claims {
		version, isVersion := discover.ParseVersion(c.name)
		_, knownEnding := schemafile.FormatOf(c.file)
		switch {
		case numbered[c.subject] != nil && discover.IsAlias(c.name):
			aliases = append(aliases, c)
		case c.behind != "":
		case versioned[c.target] != "":
			r.unused[c.file] = unused{role: Copy}
		case c.name != "" && !isVersion && !discover.IsAlias(c.name):
			r.stray(c, knownEnding)
		case c.link:
			r.report(c.legal(c.subject), c.key(), unreadable(c.file, resolve.ErrLink))
			r.unused[c.file] = unused{Skipped, "it is a symbolic link"}
		case !knownEnding && c.name != path.Base(c.file) && discover.ContentOf(r.fsys, c.file) != discover.Schema:
			r.unused[c.file] = unused{Skipped, unknownEnding(c.file)}
		default:
			name := c.legal(discover.LineName(c.subject, version))
			groups[name] = append(groups[name], member{c, version})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		r.addGroup(name, groups[name])
	}
	for _, c := range aliases {
		r.addAlias(c, numbered[c.subject])
	}
	for name, file := range r.settings {
		if _, used := r.files[file]; !used && r.subjects[name] == nil {
			c := naming.Claim{Name: name, Files: []string{file}, IsChosen: true, IsEmbedded: true}
			r.subjects[name] = &subject{name: name, folder: path.Dir(file), settings: file, claim: c}
			r.claimants = append(r.claimants, r.subjects[name])
			r.files[file] = name
		}
	}
}

// key tells the findings about the files of one subject apart.
func (c claim) key() string {
	if c.pattern == nil {
		return path.Base(c.file)
	}
	return c.file
}

func unknownEnding(file string) string {
	return fmt.Sprintf("evctl cannot read %s: it reads JSON Schema, Avro and Protobuf", path.Base(file))
}

// stray records a file whose name should be a version and is not.
func (r *Registry) stray(c claim, knownEnding bool) {
	if !knownEnding {
		if _, ok := discover.ParseVersion(strings.TrimSuffix(c.name, path.Ext(c.name))); ok && !discover.IsDocumentation(c.file) {
			r.unused[c.file] = unused{Skipped, unknownEnding(c.file)}
		}
		return
	}
	if c.link && c.pattern == nil {
		r.report(c.subject, c.key(), unreadable(c.file, resolve.ErrLink))
	} else if format, ok := evctl.FormatOf(c.file); ok && c.pattern == nil {
		r.report(c.subject, c.key(), rules.StrayFile.At(evctl.Position{File: c.file}, "%s is not a version: want a number, such as 1%s", c.key(), format.Ext()))
	}
	r.unused[c.file] = unused{Stray, fmt.Sprintf("%q is not a version such as 2, v2, 2.1.0 or 1-0-2", c.name)}
}

// origin identifies the files that belong together whatever their subject is called:
// the versions in one place, or one file edited in place.
func (m member) origin() string {
	if m.version.Parts == nil {
		return m.file
	}
	at := strings.LastIndex(m.file, m.name)
	return m.file[:at] + "\x00" + discover.Stem(m.file[at+len(m.name):])
}

// addGroup adds the files that claim one subject name. If unrelated files claim the
// same version, or spell the name differently, each gets a subject of its own, so that all are still checked.
func (r *Registry) addGroup(name string, members []member) {
	first := map[string]member{} // by version
	var clash []member
	for _, m := range members {
		other, seen := first[m.version.String()]
		isApart := m.pattern.isSearch() && m.origin() != members[0].origin()
		if !seen && len(first) > 0 && ((m.version.Parts == nil) != (members[0].version.Parts == nil) || m.spelled() != members[0].spelled() || isApart) {
			other, seen = members[0], true
		}
		if !seen {
			first[m.version.String()] = m
		} else if clash == nil && other.origin() != m.origin() {
			clash = []member{other, m}
		}
	}
	if clash == nil {
		r.addSubject(name, members)
		return
	}
	byOrigin := map[string][]member{}
	for _, m := range members {
		byOrigin[m.origin()] = append(byOrigin[m.origin()], m)
	}
	for _, origin := range slices.Sorted(maps.Keys(byOrigin)) {
		m := byOrigin[origin][0]
		s := r.addSubject(name, byOrigin[origin])
		if s.isUnlisted() {
			continue
		}
		other := clash[0]
		if other.origin() == origin {
			other = clash[1]
		}
		f := rules.SubjectClaimedTwice.At(evctl.Position{File: m.file}, "%s and %s both map to subject %s", m.file, other.file, name)
		if other.pattern == m.pattern {
			f.Severity = evctl.Warning
		}
		f.Remedy = "give the files distinct subjects in evctl.yaml; {subject...} in a path includes the folders"
		f.Key, s.conflict = m.file, &f
	}
}

// addSubject numbers the members: plain versions keep their number, and those of a
// major version count from 1.
func (r *Registry) addSubject(name string, members []member) *subject {
	first := members[0]
	s := &subject{spelled: first.spelled(), pattern: first.pattern, files: map[int]string{}, labels: map[int]string{}}
	s.claim = naming.Claim{Name: name, Spelled: s.spelled, Folder: path.Dir(first.file), IsUnlisted: s.isUnlisted(), IsEmbedded: s.pattern == nil}
	s.claim.IsChosen = s.pattern == nil || !s.pattern.derives
	if s.isUnlisted() && path.Base(s.claim.Folder) == first.subject { // shop/paid/schema.json is shop/paid
		s.claim.Folder = path.Dir(s.claim.Folder)
	}
	r.claimants = append(r.claimants, s)
	name = r.put(s, name)
	if first.pattern == nil {
		s.folder, s.settings = path.Dir(first.file), r.settings[first.subject]
		if s.settings != "" {
			r.files[s.settings] = name
		}
	}
	if len(first.version.Parts) > 1 {
		s.family = first.legal(first.subject)
	}
	slices.SortStableFunc(members, func(a, b member) int { return slices.Compare(a.version.Parts, b.version.Parts) })
	number := 0
	for _, m := range members {
		if other := s.files[number]; other != "" && s.labels[number] == m.version.String() {
			r.duplicate(s, m, other)
			continue
		}
		if m.version.Plain() {
			number = m.version.Parts[0]
		} else if m.version.Parts != nil {
			number++
		}
		s.files[number], s.labels[number] = m.file, m.version.String()
		s.claim.Files = append(s.claim.Files, m.file)
		r.files[m.file] = name
	}
	return s
}

// duplicate handles a second file for one version: it is a copy if it says the same.
func (r *Registry) duplicate(s *subject, m member, other string) {
	a, b := r.document(m.file), r.document(other)
	if cmp.Or(a.Err, b.Err) == nil && registry.Same(a.Schema, b.Schema) {
		r.unused[m.file] = unused{role: Copy}
		return
	}
	r.unused[m.file] = unused{Skipped, fmt.Sprintf("%s is the same version", path.Base(other))}
	at := evctl.Position{File: m.file}
	if m.pattern == nil {
		s.report(rules.MixedFormats.At(at, "version %s is already %s", m.version, path.Base(other)))
	} else {
		f := rules.SubjectClaimedTwice.At(at, "%s and %s are both version %s of %s", m.file, other, m.version, s.claim.Name)
		f.Key = m.file
		s.report(f)
	}
}
