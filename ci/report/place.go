package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text/alike"
)

// byPlace makes one problem of the many breaks that one edit causes at one place, as when a
// reference replaces an open object. Edits of different elements behind one reference stay apart.
func byPlace(all []problem) (problems []problem) {
	type place struct {
		change
		subject string
	}
	for _, group := range alike.Group(all, func(p problem) (place, bool) {
		c := changeOf(p.Finding)
		c.rule, c.key, c.below = "", "", ""
		c.at, c.path, c.origin = p.Position, p.Path, oldOrigin(p.Finding)
		isBehindReference := strings.HasSuffix(p.Path, "/$ref") && p.Origin != ""
		return place{c, p.Subject}, isBehindReference && unreadable(p.Finding)
	}) {
		group[0].further = group[1:]
		problems = append(problems, group[0])
	}
	return problems
}

// oldOrigin returns the part of a finding's origin that names the published element.
func oldOrigin(f evctl.Finding) string {
	old, _, _ := strings.Cut(f.Origin, " ")
	return old
}

// furtherBreaks counts the other breaks of a problem that byPlace made, or returns "".
func (p problem) furtherBreaks(verbose bool) string {
	if verbose || len(p.further) == 0 {
		return ""
	}
	return fmt.Sprintf("%d more breaks at this place (-v lists them)", len(p.further))
}

// listed returns the problems that are shown below this one.
func (p problem) listed(verbose bool) []problem {
	if verbose {
		return slices.Concat(p.caused, p.further)
	}
	return p.caused
}
