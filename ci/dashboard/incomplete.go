package dashboard

import textfmt "github.com/evctl/evctl/internal/text"

// isUnchecked reports whether the check failed in a repository that uses evctl, or may.
func (r Repository) isUnchecked() bool {
	_, lacksEvctl := r.lacksEvctl()
	return r.Unjudged != "" && !lacksEvctl
}

// unchecked names the repositories whose exceptions and operations may be missing.
func (d *Dashboard) unchecked() (names []string) {
	for _, r := range d.Repositories {
		if r.isUnchecked() {
			names = append(names, r.Name)
		}
	}
	return names
}

// Incomplete returns the warning for figures that leave out a repository, or "".
func (p page) Incomplete() string {
	n := len(p.unchecked())
	if n == 0 {
		return ""
	}
	return "Incomplete: " + textfmt.Count(n, "repository", "repositories") + " could not be checked."
}
