package link

import (
	"maps"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// dropped records that a limit dropped an effect of the site, if it has a table or a
// handle: rules compare these, so no other effect of its class stands for it.
func (s *Site) dropped(e *Effect) {
	if e.Table == "" && e.Tx.Kind == effects.Unknown || s.Notes[note.Truncated] != "" {
		return
	}
	site := *s.Site // the summary and its notes are shared
	site.Notes = map[string]string{note.Truncated: e.Sink}
	maps.Copy(site.Notes, s.Notes)
	s.Site = &site
}
