package codefacts

import (
	"strings"

	"github.com/evctl/evctl"
)

// Spell returns a fingerprint before it is hashed. Lint lists that text among a finding's FormerIDs,
// so that the gate can compute the fingerprint under the names that the code had before.
func Spell(f evctl.Finding) string {
	return strings.Join([]string{f.Rule, f.Subject, f.Path, f.Key}, "\x00")
}

// Spelled returns the forms that a finding's FormerIDs spell.
func Spelled(f evctl.Finding) (forms []evctl.Finding) {
	for _, id := range f.FormerIDs {
		if parts := strings.SplitN(id, "\x00", 4); len(parts) == 4 {
			forms = append(forms, evctl.Finding{Rule: parts[0], Subject: parts[1], Path: parts[2], Key: parts[3]})
		}
	}
	return forms
}
