package jvm

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// judgeLostMessages reports each of a broker's listeners that returns normally after a failed write:
//
//	try { orders.save(order); } catch (Exception e) { log.error("not saved", e); }
func (j *jvmJudge) judgeLostMessages() {
	for _, failure := range j.flow.SwallowedWrites() {
		confidence := link.High
		if slices.ContainsFunc(failure.Chain, func(c *flow.Call) bool { return c.Several }) {
			confidence = link.Medium
		}
		if confidence < j.MinConfidence {
			continue
		}
		first, write := failure.Chain[0], failure.Chain[len(failure.Chain)-1]
		f := rules.LostMessage.At(position(first.In, first.Line),
			"%s returns normally after a failed write (%s), so the message is acknowledged and lost", display(first.In), write.Label)
		f.Subject, f.Path, f.Confidence = subject(first.In), write.Label, confidence.String()
		f.Remedy = "let the exception leave the listener, or store the message as a dead letter before returning"
		f.Related = failureChain(failure)
		j.Findings = append(j.Findings, f)
	}
}

// failureChain returns the calls down to the write, and then the catch clause.
func failureChain(failure flow.Failure) (chain []evctl.Related) {
	for i, c := range failure.Chain {
		message := "the write (" + c.Label + ")"
		if i+1 < len(failure.Chain) {
			message = "calls " + display(failure.Chain[i+1].In)
		}
		chain = append(chain, evctl.Related{Position: position(c.In, c.Line), Message: message})
	}
	return append(chain, evctl.Related{Position: position(failure.CaughtIn, failure.CatchLine), Message: display(failure.CaughtIn) + " catches the failure"})
}
