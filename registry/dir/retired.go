package dir

import (
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/rules"
)

// bindRetired gives the retired contents of a file edited in place their present numbers.
// A content that is not in the history, as after a later since, needs no retirement.
func (r *Registry) bindRetired(s *subject, written []Retirement) {
	numbers := map[string]int{} // by digest
	for _, v := range s.versions {
		if len(written) > 0 {
			numbers[digest(v)] = v.Version
		}
	}
	for _, entry := range written {
		asked := entry.Versions
		entry.Versions = nil
		for i, form := range entry.Digests[:min(len(entry.Digests), len(asked))] {
			number := numbers[form]
			report := func(severity evctl.Severity, remedy, format string, args ...any) {
				f := rules.InvalidSettings.At(entry.Position, format, args...)
				f.Severity, f.Path, f.Key, f.Remedy = severity, "/retired", strconv.Itoa(asked[i]), remedy
				s.report(f)
			}
			switch {
			case s.isInForce(number):
				report(evctl.Error, "remove the version from retired, or change the file", "version %d is retired, but it is the present content of %s", number, s.files[0])
				continue
			case number == 0:
				continue
			case number != asked[i] && r.before != nil:
				report(evctl.Warning, "correct the number", "the content that was retired as version %d is now version %d", asked[i], number)
			}
			entry.Versions = append(entry.Versions, number)
		}
		s.Settings.Retired = append(s.Settings.Retired, entry)
	}
	s.inherited = slices.Clone(s.inherited)
	for i, v := range s.versions {
		if i < len(s.inherited) && s.inherited[i] == v {
			s.inherited[i] = s.marked(v)
			s.versions[i] = s.inherited[i]
		} else {
			v.Retired = s.Settings.IsRetired(v.Version)
		}
	}
}

// isInForce reports whether events are still written with a version of a file edited in place.
func (s *subject) isInForce(version int) bool {
	return s.current != nil && s.current.Version == version && s.Settings.Sunset == ""
}

// marked returns a version as retired or not by the subject's settings. The version may
// belong to another registry, and stays as it is.
func (s *subject) marked(v *evctl.Schema) *evctl.Schema {
	if retired := s.Settings.IsRetired(v.Version); retired != v.Retired {
		v = new(*v)
		v.Retired = retired
	}
	return v
}
