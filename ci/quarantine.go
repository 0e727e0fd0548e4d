package ci

import (
	"errors"

	"github.com/evctl/evctl/internal/rfc/quarantine"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// coverQuarantine reads the quarantine list. A list that cannot be read is a gap, and only
// a warning for a change that touches neither the list nor the configuration.
func (r *run) coverQuarantine(s *sides) []gap {
	file := r.config.Org.Quarantine
	if file == "" || r.underBase || !r.selected.family("envelope") {
		return nil
	}
	touched := s.all || r.scope.changed[file] || r.scope.changed[linkTarget(r.scope.current, file)] || r.changesConfig()
	list, err := quarantine.Read(s.files, file)
	if fault := (*yamldoc.Error)(nil); errors.As(err, &fault) {
		at := fault.Position
		if !exists(s.files, file) {
			at = r.config.Position("org", "quarantine")
		}
		return []gap{{file: file, at: at, family: "envelope", cause: fault.Message, unchanged: !touched,
			remedy: "evctl validate and evctl replay need this list; evctl schema quarantine prints its JSON Schema"}}
	}
	if touched {
		r.ledger.saw("envelope", "quarantined", len(list.Entries()))
	}
	return nil
}
