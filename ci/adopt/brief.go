package adopt

import (
	"fmt"
	"path"
	"slices"
)

// Brief returns the plan for display: a long run of like files or notes is one entry.
func (s *Survey) Brief(p Plan) Plan {
	for _, name := range []string{"contract.yaml", "subject.yaml"} {
		isNamed := func(f File) bool { return path.Base(f.Path) == name }
		p.Files = collapse(p.Files, isNamed, func(count int) File {
			return File{Path: "**/" + name, Why: fmt.Sprintf("%d files; -v lists them", count)}
		})
	}
	var services Plan
	s.planContracts(&services)
	isRemark := func(n Note) bool { return n.Add == "" && slices.Contains(services.Notes, n) }
	p.Notes = collapse(p.Notes, isRemark, func(count int) Note {
		return Note{Path: fmt.Sprintf("%d files of services", count), Why: "not used in a contract; -v says why"}
	})
	return p
}

// collapse replaces the matching entries with their summary, if there are more than three.
func collapse[T any](entries []T, matches func(T) bool, summary func(count int) T) []T {
	const limit = 3
	others := slices.DeleteFunc(slices.Clone(entries), matches)
	count := len(entries) - len(others)
	if count <= limit {
		return entries
	}
	return slices.Insert(others, slices.IndexFunc(entries, matches), summary(count))
}
