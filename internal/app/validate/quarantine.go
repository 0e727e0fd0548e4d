package validate

import (
	"fmt"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	envelopeRules "github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/rfc/quarantine"
)

// sightings hold the first sighting of each quarantined event and correction, by its id.
type sightings map[string]envelope.Sighting

func (s sightings) add(seen envelope.Sighting) {
	if first, ok := s[seen.EventID]; !ok || seen.Checked && !first.Checked {
		s[seen.EventID] = seen
	}
}

// loadQuarantine reads the list that the configuration names, if any.
func (r *run) loadQuarantine(cfg *config.Config) (err error) {
	if r.listed, err = quarantine.Load(cfg.Root, cfg.Path(cfg.Org.Quarantine), cfg.Org.Quarantine); err != nil {
		return err
	}
	replacedBy := map[string]string{}
	for _, e := range r.listed.Entries() {
		replacedBy[e.EventID] = r.listed.Correction(e.EventID)
	}
	r.quarantine = envelope.NewQuarantine(replacedBy)
	return nil
}

// checkCorrections compares each quarantined event of the run with its correction, in
// whichever stream that is. failed means that an error has ended the run.
func (r *run) checkCorrections(cfg *config.Config, failed bool) {
	rule := envelopeRules.Correction
	partial := failed || r.partial || r.stopped() || r.Sample > 1
	unseen := 0
	for _, e := range r.listed.Entries() {
		id := r.listed.Correction(e.EventID)
		event, hasEvent := r.sightings[e.EventID]
		correction, hasCorrection := r.sightings[id]
		var f evctl.Finding
		switch {
		case id == "" || !hasEvent || !event.Checked && !correction.Checked:
			continue
		case !hasCorrection && partial:
			unseen++
			continue
		case !hasCorrection:
			f = rule.At(event.Position, "event %s is quarantined, and its correction %s is not in the input", e.EventID, id)
		case !fits(event, correction):
			f = rule.At(correction.Position, "correction %s has %s, but the quarantined event %s has %s", id, placeOf(correction), e.EventID, placeOf(event))
		default:
			continue
		}
		f.Key, f.Related = e.EventID, []evctl.Related{{Position: e.Position, Message: "the entry of the quarantine list"}}
		r.addUnder(cfg, f)
	}
	if unseen > 0 {
		r.notes = append(r.notes, fmt.Sprintf("quarantined events whose correction is not among the events that were checked: %d", unseen))
	}
}

// fits reports whether a correction has the event's place. Of an invalid place, the parts of the aggregate's name count that it has.
func fits(event, correction envelope.Sighting) bool {
	if event.Version > 0 {
		return placeOf(event) == placeOf(correction)
	}
	kind, id, _ := strings.Cut(event.Aggregate, "/")
	otherKind, otherID, _ := strings.Cut(correction.Aggregate, "/")
	return (kind == "" || kind == otherKind) && (id == "" || id == otherID)
}

func placeOf(s envelope.Sighting) string {
	if s.Version == 0 {
		return fmt.Sprintf("no valid place in the aggregate %q", s.Aggregate)
	}
	return fmt.Sprintf("version %d of %q in epoch %d", s.Version, s.Aggregate, s.Epoch)
}
