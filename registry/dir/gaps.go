package dir

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/rules"
)

// A Gap is a run of version numbers that a remote registry has used, and that the
// repository has no file for. In subject.yaml it is written 4 or 4-7.
type Gap struct{ First, Last int }

// String returns the gap as subject.yaml has it.
func (g Gap) String() string {
	if g.First == g.Last {
		return strconv.Itoa(g.First)
	}
	return fmt.Sprintf("%d-%d", g.First, g.Last)
}

// UnmarshalText reads what String writes.
func (g *Gap) UnmarshalText(text []byte) error {
	first, last, isRange := strings.Cut(string(text), "-")
	if !isRange {
		last = first
	}
	from, fromErr := strconv.ParseInt(first, 10, 32)
	to, toErr := strconv.ParseInt(last, 10, 32)
	if fromErr != nil || toErr != nil || from < 1 || to < from {
		return fmt.Errorf("%q is not a valid gap: want a version such as 4, or a range such as 4-7", text)
	}
	g.First, g.Last = int(from), int(to)
	return nil
}

// Next returns the first number after a version that is in no gap.
func (s Settings) Next(version int) int {
	for {
		at := slices.IndexFunc(s.Gaps, func(g Gap) bool { return g.First <= version+1 && version < g.Last })
		if at < 0 {
			return version + 1
		}
		version = s.Gaps[at].Last
	}
}

// InGap reports whether a number is in a gap.
func (s Settings) InGap(version int) bool { return s.Next(version-1) != version }

// checkNumber reports a version file that does not have the next number after before.
func (s *subject) checkNumber(file string, before, version int) {
	at := evctl.Position{File: file}
	switch want := s.Settings.Next(before); {
	case s.Settings.InGap(version):
		s.report(rules.VersionGap.At(at, "version %d is listed under gaps in %s, want %d", version, settingsName, s.Settings.Next(version)))
	case version == want:
	case before == 0:
		s.report(rules.VersionGap.At(at, "the first version is %d, want %d", version, want))
	default:
		s.report(rules.VersionGap.At(at, "version %d follows version %d, want %d", version, before, want))
	}
}
