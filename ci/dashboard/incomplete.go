package dashboard

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/report"
	textfmt "github.com/evctl/evctl/internal/text"
)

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

const notChecked = "not checked"

// coverage returns the limit of a family's figure, and the causes. The limit is "" if something was read and nothing was left out.
func (r Repository) coverage(family string) (limit string, causes []string) {
	i := slices.IndexFunc(r.Families, func(f report.Family) bool { return f.Name == family })
	if r.Unjudged != "" || i < 0 {
		return notChecked, nil
	}
	f := r.Families[i]
	causes = where(append([]string{f.Note}, textfmt.Shorten(r.Gaps[family], "causes")...), func(cause string) bool { return cause != "" })
	for _, name := range []string{"unchecked-files", "unanalysed-files", "excluded-files", "unbuilt-files", "truncated-functions", "unfinished-proofs", "internal-errors"} {
		if f.Counts[name] > 0 {
			causes = append(causes, fmt.Sprintf("%s: %d; see evctl check --all -v", strings.ReplaceAll(name, "-", " "), f.Counts[name]))
		}
	}
	isRead := wasChecked(f) && f.Counts["schemas"]+f.Counts["packages"]+f.Counts["source-files"] > 0
	switch {
	case isRead && len(causes) == 0:
		return "", nil
	case isRead:
		return "partly", causes
	case len(causes) > 0:
		return notChecked, causes
	case family == "compat":
		return "no schemas", []string{"no schema file was found"}
	}
	return notChecked, []string{"no code was analysed"}
}

func wasChecked(f report.Family) bool { return f.State == report.LookedAt || f.State == report.Cached }
