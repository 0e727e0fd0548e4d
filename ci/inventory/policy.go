package inventory

import (
	"slices"
	"strings"
)

// looserSettings lists the repository's settings that are looser than the group's, and marks the subjects under them.
func (s *source) looserSettings() (lines []string) {
	if s.group == nil || s.config == nil || s.lacksEvctl() {
		return nil
	}
	for _, d := range s.group.standard.Compare(s.config, s.files, s.settings) {
		lines = append(lines, d.String())
		for i, subject := range s.out.Subjects {
			if _, isLoosened := slices.BinarySearch(d.Subjects, subject.Name); isLoosened {
				s.out.Subjects[i].Looser = strings.TrimPrefix(subject.Looser+"; "+d.String(), "; ")
			}
		}
	}
	return lines
}
