package report

import (
	"slices"

	"github.com/evctl/evctl"
)

// An Offer is the way to let an intended finding pass.
type Offer string

// The offers.
const (
	OfferAccept    Offer = "accept"
	OfferException Offer = "exception" // evctl accept would refuse
	OfferNothing   Offer = "nothing"   // an entry records the break, and waits for its approval
)

const acceptCommand = "evctl accept --reason TEXT"

// offer returns the report's offer for a finding, or else what the finding alone suggests.
func (s Style) offer(f evctl.Finding) Offer {
	switch offer := s.offers[f.ID()]; {
	case !s.Exceptions:
		return OfferNothing
	case offer != "":
		return offer
	case f.Digest != "" && len(f.Consumers) == 0:
		return OfferAccept
	}
	return OfferException
}

// offersException reports whether a problem has a finding that evctl accept would refuse.
func (s Style) offersException(p problem) bool {
	return slices.ContainsFunc(p.findings(), func(f evctl.Finding) bool { return canBeFiled(f) && s.offer(f) == OfferException })
}

// canAccept reports whether evctl accept would settle a problem.
func (s Style) canAccept(p problem) bool {
	return !p.Waived() && s.offer(p.Finding) == OfferAccept && !s.offersException(p)
}

// offersAccept reports whether the run fails on a problem that evctl accept would settle.
func (s Style) offersAccept(problems []problem) bool {
	return slices.ContainsFunc(problems, func(p problem) bool { return s.fails(p.Severity) && s.canAccept(p) })
}
