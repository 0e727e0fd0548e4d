package codefacts

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
)

// The rules that report a publishing call: outside a transaction, and before its commit.
const (
	DualWriteRule   = "lint/dual-write"
	PublishInTxRule = "lint/publish-in-tx"
)

// OppositeRule returns the rule that reports a publishing call on the other side of the commit.
// It returns "" for a rule that is not about such a call.
func OppositeRule(rule string) string {
	switch rule {
	case DualWriteRule:
		return PublishInTxRule
	case PublishInTxRule:
		return DualWriteRule
	}
	return ""
}

// A PublishingCall is a finding whose key is a label, and a serial number among equal labels.
type PublishingCall struct {
	*evctl.Finding
	Labels   []string // of the call itself, and then of each further call on the way to the broker
	Subjects []string // of the call itself, and then of any other function that the call may have left
}

// AddMoves gives each call the fingerprints that it would have had before a move across the commit,
// or into a callee. The calls must be in the order of their serial numbers.
// No two calls share a fingerprint, so the record of one call never covers a copy too.
func AddMoves(calls []PublishingCall) {
	type group struct{ rule, subject string }
	taken, hasCalls := map[string]bool{}, map[group]bool{}
	for _, c := range calls {
		taken[c.ID()] = true
		hasCalls[group{rule: c.Rule, subject: c.Subject}] = true
	}
	// A move frees the highest number on one side and adds the highest on the other, so the last call chooses first.
	for _, c := range slices.Backward(calls) {
		for _, origin := range c.origins() {
			label := origin.Key
			for n := 0; n == 0 || taken[origin.ID()]; n++ {
				origin.Key = fmt.Sprint(label, " ", n)
			}
			taken[origin.ID()] = true
			c.FormerIDs = append(c.FormerIDs, origin.ID(), Spell(origin))
		}
		// A waiver for a whole function stays with the calls of its own rule, while there are any.
		if opposite := OppositeRule(c.Rule); !hasCalls[group{rule: opposite, subject: c.Subject}] {
			c.FormerRule = opposite
		}
	}
}

// origins returns the forms that the call may have had, without serial numbers.
func (c PublishingCall) origins() (forms []evctl.Finding) {
	for _, subject := range c.Subjects {
		for _, label := range slices.Compact(slices.Clone(c.Labels)) {
			for _, rule := range []string{c.Rule, OppositeRule(c.Rule)} {
				forms = append(forms, evctl.Finding{Rule: rule, Subject: subject, Path: c.Path, Key: label})
			}
		}
	}
	return forms[1:] // the first is the present form
}
