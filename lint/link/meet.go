package link

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/effects"
)

// A Meet is an unsafe write-publish pair: a publish and a write of state, or an open transaction.
// Its Func is the function deepest in the call graph that reaches both through different calls:
//
//	func place(o Order) { repo.Save(o); bus.Publish(o) } // the meet is here, and not in the callers of place
type Meet struct {
	*Func
	Write   *Effect // nil if only the transaction is known
	Publish *Effect
	Others  []*Effect // further publishes of the same call
	InTx    bool      // the publish happens before the transaction commits

	// A meet repeats the meet of a callee in two cases, again and fromGenerated. For example, if a caller
	// runs audit.Save(o) and then place(o), it pairs the publish of place again.
	again         bool  // a callee already has a meet of the same publish, with another write
	fromGenerated bool  // both effects are in the generated code that the function calls
	original      *Meet // the callee's meet that this one repeats, or nil; releases up to 0.2 reported only that meet

	helper *Meet // the meet in the helper that runs this closure, or nil; releases up to 0.5 reported only that meet

	call  evctl.Finding // the identity of the publishing call; its key tells the call from the others of its group
	group *meetGroup    // the meets of the same function and rule; see fingerprint.go

	middleware *Func          // the middleware that publishes around the function, or nil
	route      evctl.Position // where the middleware and the function are registered, if known
}

// Confidence says how sure both effects are.
func (m Meet) Confidence() Confidence {
	if m.Write == nil {
		return m.Publish.Confidence
	}
	return min(m.Write.Confidence, m.Publish.Confidence)
}

// Meets returns the write-publish pairs that are unsafe: one for each call that
// publishes, in the lowest function that pairs it. The other pairs are in Answers.
func (p *Program) Meets() []Meet { return p.pairs.meets }

// settle gives the meets their final form: one for each publishing call, with its identity and its original.
// It returns the answers for the calls without a meet. The calling contexts and the tables that relays drain must be known.
func (pf *pairFinder) settle(g *callGraph) []Answer {
	meets := mergeByCall(pf.meets)
	for i, original := range originalsOf(meets) {
		if original != nil {
			// InTx selects the rule. A repetition takes the rule of its original, so that an exception for the callee still applies.
			meets[i].InTx = original.InTx
		}
	}
	groups := meetGroups{}
	groups.identify(meets)                        // sorts the meets
	for i, original := range originalsOf(meets) { // again, because sorting has moved the meets
		meets[i].original = original
	}

	kept, moved := splitByClosure(g, withoutReportedGenerated(meets, pf.meets))
	groups.identify(moved) // last, so that the other calls keep the numbers under which they are recorded
	pf.meets = slices.Concat(kept, moved)
	addMoves(pf.meets)
	for _, m := range meets {
		pf.verdicts = append(pf.verdicts, m.doubtsOfUsers(g)...)
	}

	reported := byPosition(slices.Concat(meets, moved)) // the finding of a call replaces its other verdicts
	var answers []Answer
	for _, v := range pf.verdicts {
		if reported[v.publish.Site.Pos] == nil {
			answers = append(answers, v.answer(pf.drained))
		}
	}
	return answers
}

// mergeByCall returns one meet for each publishing call, in the order of the functions.
func mergeByCall(meets []Meet) []Meet {
	slices.SortStableFunc(meets, func(a, b Meet) int { return compareFuncs(a.Func, b.Func) })
	var merged []Meet
	indexOf := map[evctl.Position]int{}
	for _, m := range meets {
		isQueued := m.Publish.How == effects.Later // a queued task runs after the commit
		alwaysInTx := m.Func.HeldTx
		if alwaysInTx && !isQueued {
			m.InTx = true
		}
		pos := m.Publish.Site.Pos
		if i, seen := indexOf[pos]; seen {
			merged[i] = merge(merged[i], m)
		} else {
			indexOf[pos] = len(merged)
			merged = append(merged, m)
		}
	}
	return merged
}

// merge returns the better of two meets of one call, with the publishes of both.
func merge(kept, other Meet) Meet {
	if other.isBetterThan(kept) {
		kept, other = other, kept
	}
	kept.Others = append(kept.Others, other.Publish)
	kept.Others = append(kept.Others, other.Others...)
	return kept
}

// isBetterThan ranks two meets of one call. A new meet beats a repetition of a callee's meet.
// Next, a meet with a known write wins. Last, the higher confidence wins.
func (m Meet) isBetterThan(other Meet) bool {
	isNew, otherIsNew := !m.again, !other.again
	if isNew != otherIsNew {
		return isNew
	}
	hasWrite, otherHasWrite := m.Write != nil, other.Write != nil
	if hasWrite != otherHasWrite {
		return hasWrite
	}
	return m.Confidence() > other.Confidence()
}

// byPosition indexes merged meets by the position of their publishing call.
func byPosition(meets []Meet) map[evctl.Position]*Meet {
	index := map[evctl.Position]*Meet{}
	for i, m := range meets {
		index[m.Publish.Site.Pos] = &meets[i]
	}
	return index
}

// originalsOf returns, for each merged meet, the meet in a callee that it repeats, or nil. The original is
// the first meet down the publish's call chain that is no repetition itself. The results point into meets.
func originalsOf(meets []Meet) []*Meet {
	index := byPosition(meets)
	originals := make([]*Meet, len(meets))
	for i, m := range meets {
		if !m.repeatsCallee() {
			continue
		}
		for e := m.Publish.Next; e != nil; e = e.Next {
			if inner := index[e.Site.Pos]; inner != nil && !inner.repeatsCallee() {
				originals[i] = inner
				break
			}
		}
	}
	return originals
}

func (m Meet) repeatsCallee() bool { return m.again || m.fromGenerated }

// withoutReportedGenerated drops a merged meet in generated code if its handwritten caller has a meet
// for the same publish. The list all holds the meets before merging. Other meets in generated code stay,
// so that a "Code generated" comment cannot hide a finding.
func withoutReportedGenerated(merged, all []Meet) []Meet {
	reported := map[*Site]bool{}
	for _, m := range all {
		if m.fromGenerated {
			reported[m.Publish.lastGeneratedSite()] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(merged), func(m Meet) bool {
		return m.Generated && reported[m.Publish.lastGeneratedSite()]
	})
}

// lastGeneratedSite returns the last site of the effect's chain in a generated file of the repository, or nil.
func (e *Effect) lastGeneratedSite() *Site {
	var last *Site
	for ; e != nil; e = e.Next {
		if e.Site.In.Generated && !e.Site.In.Dependency {
			last = e.Site
		}
	}
	return last
}
