package dir

import (
	"path"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/eventdoc"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/text/pathpattern"
	"github.com/evctl/evctl/registry/dir/internal/naming"
	"github.com/evctl/evctl/registry/rules"
)

// put files a subject under a name, with underscores if the name is in use. While the files are
// listed, that name is only a key.
func (r *Registry) put(s *subject, name string) string {
	for r.subjects[name] != nil {
		name += "_"
	}
	s.name, s.lockName = name, name
	r.subjects[name] = s
	return name
}

// nameSubjects runs the naming step, and files the subjects and their settings under the resulting names.
func (r *Registry) nameSubjects() {
	settings := r.layout.settingsFiles(r.fsys)
	r.names = r.nextNames(settings)
	r.subjects, r.files, r.misnamed = map[string]*subject{}, map[string]string{}, nil
	for i, s := range r.claimants {
		e := r.names.Entries[i]
		r.put(s, e.Name)
		var conflict *evctl.Finding
		if s.message != nil {
			conflict = s.message.nameConflict(e)
		} else if s.spelled, s.renamed = e.Spelled, e.IsQualified; s.renamed {
			conflict = s.conflict
		}
		if conflict != nil && (!e.IsRestored || conflict.Severity != evctl.Warning) { // a kept name needs no warning
			f := *conflict
			f.Subject = s.name
			f.Message += "; this one is checked as " + s.name
			r.misnamed = append(r.misnamed, f)
		}
	}
	for _, s := range r.claimants {
		if s.message == nil {
			for _, file := range s.files {
				r.files[file] = s.name
			}
		} else if s.claim.HasHeaders {
			r.put(s.message.headersSubject, s.name+eventdoc.HeadersSuffix)
		}
	}
	for name, s := range r.subjects {
		if s.pattern != nil {
			s.settings = settings[name]
		}
		if s.settings != "" {
			r.files[s.settings] = name
		}
	}
	r.resolver = resolve.New(r.resolver.Config) // its indexes have the old names
	r.checkNames()
	r.adoptLock()
}

// nextNames gathers the inputs of the naming step.
func (r *Registry) nextNames(settings map[string]string) naming.Table {
	o := naming.Options{IsFull: r.layout.coversAll(), Reserved: r.layout.Reserved, Stored: map[string]bool{}, Locked: map[[2]string]string{}}
	for name := range settings {
		o.Stored[name] = true
	}
	for _, name := range r.Frozen() {
		if versions := r.lock.Subjects[name]; len(versions) > 0 {
			o.Stored[name] = true
			o.Locked[[2]string{versions[len(versions)-1].Path, path.Base(name)}] = name
		}
	}
	var claims []naming.Claim
	var files []string
	for _, s := range r.claimants {
		claims, files = append(claims, s.claim), append(files, s.claim.Files...)
	}
	return naming.Next(r.past.names, claims, r.past.movesTo(r.fsys, files), o)
}

// legal returns the name of a subject that a claim spells. What comes from a file's path
// is made legal. A name that somebody chose, in a pattern or as a folder of the embedded
// layout, stays as it is, for checkNames to report.
func (c claim) legal(spelled string) string {
	if c.pattern != nil && (c.pattern.derives || strings.Contains(c.file, c.subject)) {
		return discover.LegalName(spelled)
	}
	return spelled
}

// derives reports whether a pattern's subject has placeholders, and is legal apart from them.
func derives(subject string) bool {
	return len(pathpattern.Names(subject)) > 0 && discover.IsLegal(pathpattern.Expand(subject, func(string, bool) string { return "x" }))
}

func (r *Registry) checkNames() {
	report := func(name, key string, f evctl.Finding) {
		f.Subject, f.Key = name, key
		r.misnamed = append(r.misnamed, f)
	}
	folders := map[string]string{} // of the embedded layout, by their lower case
	for _, name := range r.Subjects() {
		s := r.subjects[name]
		at := evctl.Position{File: s.anyFile()}
		lower := strings.ToLower(name)
		switch other := folders[lower]; {
		case !discover.IsLegal(name):
			report(name, "", rules.IllegalName.At(at, "subject %q: want letters, digits, '.', '_' and '-' only, a letter or digit first", name))
		case len(name) > discover.MaxName:
			report(name, "", rules.IllegalName.At(at, "subject %q is %d characters long: want at most %d", name, len(name), discover.MaxName))
		case other != "" && s.pattern == nil:
			report(name, "case", rules.IllegalName.At(at, "subjects %q and %q differ in case only", other, name))
		}
		if s.pattern == nil {
			folders[lower] = name
		}
	}
}

// adoptLock reads the entries that evctl.lock has under a name before it was made legal.
func (r *Registry) adoptLock() {
	for name, s := range r.subjects {
		if entries := r.lock.Subjects[s.spelled]; entries != nil && r.lock.Subjects[name] == nil {
			r.lock.Subjects[name] = entries
			delete(r.lock.Subjects, s.spelled)
		}
	}
}

// AddFormerIDs gives the findings about a subject whose name was made legal the
// fingerprints that they have under the name as its path spells it.
//
// Deprecated: Only evctl check needs it. Use package ci to run the check.
func (r *Registry) AddFormerIDs(findings []evctl.Finding) {
	for i, f := range findings {
		if s := r.subjects[f.Subject]; s != nil && s.spelled != "" && s.spelled != s.name {
			f.Subject = s.spelled
			findings[i].FormerIDs = append(f.FormerIDs, f.ID())
		}
	}
}
