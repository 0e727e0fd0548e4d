package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// An Offer is the way to let an intended finding pass.
type Offer string

// The offers.
const (
	OfferAccept    Offer = "accept"
	OfferException Offer = "exception" // evctl accept would refuse
	OfferNothing   Offer = "nothing"   // the break's entry waits for its approval, or the finding is about such an entry
	OfferIgnore    Offer = "ignore"    // an evctl:ignore comment with a reason
)

const acceptCommand = "evctl accept --reason TEXT"

// offer returns the report's offer for a finding, or else what the finding alone suggests.
func (s Style) offer(f evctl.Finding) Offer {
	switch offer := s.offers[f.ID()]; {
	case !s.Exceptions, s.ofChange && f.Waived():
		return OfferNothing
	case offer != "":
		return offer
	case f.Digest != "" && len(f.Consumers) == 0:
		return OfferAccept
	}
	return OfferException
}

// offersException reports whether a problem has a finding that only an exception settles.
// Verbose output offers an exception beside a comment too, since that line has the fingerprint.
func (s Style) offersException(p problem) bool {
	return slices.ContainsFunc(p.findings(), func(f evctl.Finding) bool {
		return canBeFiled(f) && (s.offer(f) == OfferException || s.Verbose && s.offer(f) == OfferIgnore)
	})
}

// waysOut returns the comment or the command that settles a problem which evctl accept does not.
func (s Style) waysOut(p problem) []line {
	lines := s.ignoreComment(p.Finding)
	if commands, more := p.filings(s); commands != nil {
		lines = append(lines, line{label: "except", text: strings.Join(append(commands, more), "\n")})
	}
	return lines
}

// ignoreComment returns the line with the comment that settles a finding, or nil.
func (s Style) ignoreComment(f evctl.Finding) []line {
	if f.Waived() || s.offer(f) != OfferIgnore {
		return nil
	}
	marker := "//"
	if strings.HasSuffix(f.Position.File, ".py") {
		marker = "# "
	}
	return []line{{label: "ignore", text: fmt.Sprintf("above line %d: %sevctl:ignore %s REASON", f.Position.Line, marker, f.Rule)}}
}

// canAccept reports whether evctl accept would settle a problem.
func (s Style) canAccept(p problem) bool {
	return !p.Waived() && s.offer(p.Finding) == OfferAccept && !s.offersException(p)
}

// offersAccept reports whether the run fails on a problem that evctl accept would settle.
func (s Style) offersAccept(problems []problem) bool {
	return slices.ContainsFunc(problems, func(p problem) bool { return s.fails(p.Severity) && s.canAccept(p) })
}
