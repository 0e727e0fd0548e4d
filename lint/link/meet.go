package link

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// A Meet is a write-publish pair: a publish and a write of state, or an open
// transaction, in the lowest function that reaches both through different calls.
type Meet struct {
	*Func
	Write   *Effect // nil if the transaction alone is known
	Publish *Effect
	Others  []*Effect // further publishes of the same call
	InTx    bool      // the publish happens before the transaction commits

	call       string // tells the call from the others of its function
	carried    bool   // both effects are in the generated code that it calls
	again      bool   // a callee has a meet of the same publish
	first      *Meet  // that meet, or the one in generated code, whose finding stood for this one in releases up to 0.2
	group      *group
	middleware *Func          // that publishes, around the function
	route      evctl.Position // where both are registered, if known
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
func (p *Program) Meets() []Meet { return p.meets }

// meet judges the publishes of a function whose callees were looked at.
func (p *Program) meet(f *Func) {
	publishes := f.publishes()
	if f.Library || len(publishes) == 0 {
		return
	}
	drains := f.drains(publishes)
	for _, table := range drains {
		p.drained[table] = true
	}
	relay := f.isRelay()
	var met []*Effect // marked last, because the mark says that a callee answers for an effect
	for _, publish := range publishes {
		if publish.Told {
			met = append(met, p.meetAgain(pairing{Func: f, publish: publish, relay: relay})...)
			continue
		}
		pair := pairing{Func: f, publish: publish, eager: f.eagerRow(publish), relay: relay || publish.relayLike || f.savesCursor(publish)}
		v := pair.judge()
		publish.relayLike = pair.relay
		if f.Dependency { // the publish stays open for the writes of the callers, unless a relay does it
			publish.mixed = v.grade >= undecided && v.write != nil
			publish.Told = pair.relay && len(drains) > 0
			continue
		}
		if v.grade == unsafe && !(f.Generated && publish.carried) {
			inTx := (publish.Site.InTx || publish.InTx) && publish.How != effects.Later
			p.meets = append(p.meets, Meet{Func: f, Write: v.write, Publish: publish, InTx: inTx, carried: publish.carried})
		} else if v.grade != unrelated && v.grade != unsafe {
			p.verdicts = append(p.verdicts, v)
		}
		publish.mixed, publish.carried = false, f.Generated && v.grade == unsafe && v.write != nil
		fault := !publish.carried && v.grade == unsafe || v.grade == undecided && publish.Kind == mayPublish
		publish.Told = fault || pair.eager != nil || pair.relay && (v.grade >= safe || len(drains) > 0)
		if fault && pair.eager == nil && !pair.relay {
			met = append(append(met, publish), pair.partners()...)
		}
	}
	for _, e := range met {
		e.met = true
	}
}

// meetAgain pairs a publish that a callee answers for with the writes that the caller
// adds, and returns those writes.
func (p *Program) meetAgain(pair pairing) []*Effect {
	if !pair.publish.met || pair.Dependency {
		return nil
	}
	pair.eager, pair.relay = pair.eagerRow(pair.publish), pair.relay || pair.savesCursor(pair.publish)
	if v := pair.complete(pair.worst()); v.grade == unsafe {
		p.meets = append(p.meets, Meet{Func: pair.Func, Write: v.write, Publish: pair.publish, again: true})
	} else if v.grade == undecided {
		p.verdicts = append(p.verdicts, v)
	}
	return pair.partners()
}

// partners returns the writes beside which the publish is unsafe.
func (p pairing) partners() []*Effect {
	return slices.DeleteFunc(p.writes(), func(e *Effect) bool { return p.beside(e).grade != unsafe })
}

// settleMeets makes one meet or one answer of each call that publishes, once it is
// known which functions run in transactions and which tables a relay drains.
func (p *Program) settleMeets() {
	slices.SortStableFunc(p.meets, func(a, b Meet) int { return compareFuncs(a.Func, b.Func) })
	at := map[evctl.Position]int{}
	var out []Meet
	for _, m := range p.meets {
		m.InTx = m.InTx || m.HeldTx && m.Publish.How != effects.Later
		if i, seen := at[m.Publish.Site.Pos]; seen {
			out[i].join(m)
			continue
		}
		at[m.Publish.Site.Pos] = len(out)
		out = append(out, m)
	}
	for i, m := range out {
		if j := m.firstAmong(out, at); j >= 0 {
			out[i].InTx = out[j].InTx // under one rule, so that an exception for the callee still applies
		}
	}
	identify(out)
	for i, m := range out {
		at[m.Publish.Site.Pos] = i
	}
	for i, m := range out {
		if j := m.firstAmong(out, at); j >= 0 {
			out[i].first = &out[j]
		}
	}
	p.meets = slices.DeleteFunc(slices.Clone(out), carriedAway(p.meets))
	for _, v := range p.verdicts {
		if _, reported := at[v.publish.Site.Pos]; !reported {
			p.Answers = append(p.Answers, v.answer(p.drained))
		}
	}
}

// carriedAway returns a test for the meets in generated code whose publish is reported at a call that was
// written by hand. The others stay, so that the header of a generated file hides nothing.
func carriedAway(meets []Meet) func(Meet) bool {
	reported := map[*Site]bool{}
	for _, m := range meets {
		if m.carried {
			reported[m.Publish.lastGenerated()] = true
		}
	}
	return func(m Meet) bool { return m.Generated && reported[m.Publish.lastGenerated()] }
}

// lastGenerated returns the last call on the way to an effect that stands in a generated file of the repository.
func (e *Effect) lastGenerated() (last *Site) {
	for ; e != nil; e = e.Next {
		if e.Site.In.Generated && !e.Site.In.Dependency {
			last = e.Site
		}
	}
	return last
}

// firstAmong returns the index of the meet that a meet repeats for a caller, or -1.
func (m Meet) firstAmong(meets []Meet, at map[evctl.Position]int) int {
	for e := m.Publish.Next; e != nil && (m.again || m.carried); e = e.Next {
		if i, ok := at[e.Site.Pos]; ok && !meets[i].again && !meets[i].carried {
			return i
		}
	}
	return -1
}

// join makes one of two meets of a call: the surer one, with what else is published.
func (m *Meet) join(other Meet) {
	if other.surer(*m) {
		*m, other = other, *m
	}
	m.Others = append(append(m.Others, other.Publish), other.Others...)
}

// surer reports whether a meet tells more than another, or as much more surely.
func (m Meet) surer(other Meet) bool {
	if m.again != other.again {
		return other.again
	}
	if (m.Write == nil) != (other.Write == nil) {
		return other.Write == nil
	}
	return m.Confidence() > other.Confidence()
}

// siteEffects returns the effects of a kind at the sites of a function, in
// their order.
func (f *Func) siteEffects(kind catalog.Effect) []*Effect {
	var out []*Effect
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if e.Kind == kind {
				out = append(out, e)
			}
		}
	}
	return out
}

// apart reports whether one of two effects belongs to a consumer or worker that
// the function only starts.
func (f *Func) apart(a, b *Effect) bool {
	return a.Apart || b.Apart || between(a, b) == endless || (a.Site.How == effects.Go) != (b.Site.How == effects.Go) && f.fetchesApart()
}

// fetchesApart reports whether a goroutine of the function fetches messages.
func (f *Func) fetchesApart() bool {
	return slices.ContainsFunc(f.Effects, func(e *Effect) bool { return e.Kind == catalog.Fetch && e.How == effects.Go })
}

// Together reports whether two effects of one function come from different
// calls, and may both happen in one run that goes well: neither stands on an
// error path that the other does not.
func Together(a, b *Effect) bool {
	if a.Site == b.Site {
		return a.Arg != b.Arg || a.step != b.step
	}
	return (a.Site.Before.Has(b.Site.Index) || b.Site.Before.Has(a.Site.Index)) && slices.Equal(a.Site.Arms, b.Site.Arms)
}
