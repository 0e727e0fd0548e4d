package dir

// A Role is what a file is to a registry.
type Role int

// The roles.
const (
	Unclaimed Role = iota // no configured path matches the file
	Member                // a version of a subject, or its subject.yaml
	Copy                  // a link to or another encoding of a version, or current or latest: see Unnumbered
	Stray                 // its name should be a version and is not
	Skipped               // a configured path matches it, and it cannot be used
)

type unused struct {
	role   Role
	reason string
}

// Role returns the role of an existing file and, for Stray and Skipped, the reason.
func (r *Registry) Role(file string) (role Role, reason string) {
	if _, ok := r.files[file]; ok || r.catalog.parts[file] {
		return Member, ""
	}
	u := r.unused[file]
	return u.role, u.reason
}

// Unmatched returns the indexes of the layout's patterns that match no file.
func (r *Registry) Unmatched() []int {
	var indexes []int
	for _, m := range r.matchers {
		first := r.literals[m.Path] // a repeated literal path is looked up once
		if !m.matched && (first == nil || !first.matched) {
			indexes = append(indexes, m.order)
		}
	}
	return indexes
}
