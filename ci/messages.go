package ci

import "github.com/evctl/evctl"

// coverMessages records the parts of AsyncAPI and EventBridge documents that yield no schema.
func (r *run) coverMessages(s *sides) {
	if s.base == nil || s.old {
		return
	}
	for _, f := range s.current.Unchecked(s.base, func(file string) bool { return s.all || r.scope.changed[file] }) {
		if !s.all {
			r.schemaChanged()
		}
		r.coverage.gaps = append(r.coverage.gaps, gap{
			file: f.Key, at: f.Position, family: "compat", subject: f.Subject, cause: f.Message, remedy: f.Remedy, unchanged: f.Severity < evctl.Error,
		})
	}
}
