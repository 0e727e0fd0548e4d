package link

import "github.com/evctl/evctl/lint/internal/note"

// retriesAt reports whether a function of the repository runs a site again after
// a failure: in a loop, or by recursion if its name says so.
func (p *Program) retriesAt(s *Site) bool {
	return s.Notes[note.RetryLoop] != "" || hasWord(s.In.Name, "retry") && p.callsItself(s.In)
}
