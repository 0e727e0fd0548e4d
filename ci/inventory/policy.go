package inventory

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/internal/text"
)

// looserSettings lists the repository's settings that are looser than the group's, and marks the subjects under them.
// Without a group it lists nothing, and marks the subjects whose rules are below their defaults.
func (s *source) looserSettings(ctx context.Context) (lines []string) {
	if s.config == nil || s.lacksEvctl() {
		return nil
	}
	if s.group == nil {
		s.markSubjects(policy.LoweredRules(s.config, s.settings))
		return nil
	}
	deviations := s.group.standard.Compare(s.config, s.files, s.settings)
	s.markSubjects(deviations)
	for _, d := range deviations {
		lines = append(lines, d.String())
	}
	if s.config.File == "" {
		return lines
	}
	files, err := s.uncheckedFiles(ctx)
	if err != nil {
		return append(lines, fmt.Sprintf("cannot tell which schema files are unchecked: %v", err))
	}
	if len(files) == 0 {
		return lines
	}
	count, names := text.Count(len(files), "schema file", "schema files"), strings.Join(text.Shorten(files, "files"), ", ")
	return append(lines, fmt.Sprintf("the configuration leaves %s unchecked: %s", count, names))
}

func (s *source) markSubjects(deviations []policy.Deviation) {
	for _, d := range deviations {
		for i, subject := range s.out.Subjects {
			if _, isLoosened := slices.BinarySearch(d.Subjects, subject.Name); isLoosened {
				s.out.Subjects[i].Looser = strings.TrimPrefix(subject.Looser+"; "+d.String(), "; ")
			}
		}
	}
}
