package envelope

import (
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/internal/ordering"
	"github.com/evctl/evctl/envelope/rules"
)

// Partitions joins the streams of one topic. After partitions were added, the versions that one
// stream lacks may be in another. Such a gap becomes a warning of envelope/version-order.
//
// A stream with Partitions neither counts nor reports an event behind a gap until [Partitions.Finish].
// The zero value is ready to use, also by concurrent streams.
type Partitions struct {
	mu         sync.Mutex
	versions   []ordering.Versions
	aggregates int       // in versions
	waiting    []*stream // that have gaps
}

// add keeps the versions of a stream that has ended, within the default limit of aggregates.
func (p *Partitions) add(s *stream) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.aggregates < DefaultAggregates {
		p.versions = append(p.versions, s.history.Versions)
		p.aggregates += s.history.Aggregates()
	}
	if len(s.waiting) > 0 {
		s.history = nil
		p.waiting = append(p.waiting, s)
	}
}

// Finish reports the events behind gaps, and passes the final summary of their streams to
// Stream.Progress. Call it once, after each Read has returned.
func (p *Partitions) Finish() {
	for _, s := range p.waiting {
		for i := range s.waiting {
			if g := &s.waiting[i]; !g.corrected() && p.fill(g) {
				s.reportAsSpread(g)
			}
		}
		s.endGaps()
		if s.Progress != nil {
			s.Progress(s.summary, s.offset)
		}
	}
}

// fill reports whether the streams together have all versions of a gap.
func (p *Partitions) fill(g *waitingGap) bool {
	for next := g.due; next < g.stamp.Version; {
		before := next
		for i := range p.versions {
			next = p.versions[i].FirstLacking(g.stamp.Aggregate, g.stamp.Epoch, next)
		}
		if next == before {
			return false
		}
	}
	return true
}

func (s *stream) reportAsSpread(g *waitingGap) {
	i := slices.IndexFunc(g.result.findings, isGap)
	if i < 0 {
		return
	}
	gap := g.result.findings[i]
	f := rules.VersionOrder.At(gap.Position, "version %d of %s follows version %d: the versions between are in another partition, so consumers may get them out of order",
		g.stamp.Version, quote(gap.Key), g.due-1)
	f.Severity, f.Subject, f.Path, f.Key = evctl.Warning, gap.Subject, gap.Path, gap.Key
	g.result.findings = slices.DeleteFunc(g.result.findings, isGap)
	if adjust(&f, s.checker.options.Rules) {
		g.result.findings = append(g.result.findings, f)
	}
}

func isGap(f evctl.Finding) bool { return f.Rule == rules.VersionGap.ID }
