package dashboard

import (
	"slices"
	"strings"

	textfmt "github.com/evctl/evctl/internal/text"
)

// Origin names the repository and, for a request that is not merged, its branches.
func (r exceptionRow) Origin() string {
	if len(r.Branches) == 0 {
		return r.Repository
	}
	return r.Repository + textfmt.Plural(len(r.Branches), ", branch ", ", branches ") + firstOf(r.Branches, 2)
}

// RequestScope says which requests a fleet's report has. It is "" for other reports.
func (p page) RequestScope() string {
	if !slices.ContainsFunc(p.Repositories, func(r Repository) bool { return r.Adoption != "" }) {
		return ""
	}
	return "Requests on unmerged branches are listed. This report cannot see requests in forks."
}

// firstOf joins the first names, and counts the others.
func firstOf(names []string, named int) string {
	if len(names) <= named {
		return strings.Join(names, ", ")
	}
	return strings.Join(names[:named], ", ") + " and " + textfmt.Count(len(names)-named, "other", "others")
}
