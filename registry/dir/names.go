package dir

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/rules"
)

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
	return len(placeholders(subject)) > 0 && discover.IsLegal(expand(subject, func(string, bool) string { return "x" }))
}

func (r *Registry) checkNames() {
	folders := map[string]string{} // of the embedded layout, by their lower case
	for _, name := range r.Subjects() {
		s := r.subjects[name]
		at := evctl.Position{File: s.anyFile()}
		lower := strings.ToLower(name)
		switch other := folders[lower]; {
		case !discover.IsLegal(name):
			r.report(name, "", rules.IllegalName.At(at, "subject %q: want letters, digits, '.', '_' and '-' only, a letter or digit first", name))
		case len(name) > discover.MaxName:
			r.report(name, "", rules.IllegalName.At(at, "subject %q is %d characters long: want at most %d", name, len(name), discover.MaxName))
		case other != "" && s.pattern == nil:
			r.report(name, "case", rules.IllegalName.At(at, "subjects %q and %q differ in case only", other, name))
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
