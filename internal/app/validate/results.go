package validate

import (
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/tally"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/dump"
)

// results are those of a run, or of one partition. A partition has its own, because
// partitions are checked concurrently, and a group may take one away.
type results struct {
	found     collector
	sum       envelope.Summary
	tally     *tally.Tally // nil without a summary
	sightings sightings
	wrappers  dump.Counts
	origins   map[string]int // dead letters by their original topic
}

func newResults(t *tally.Tally) results {
	return results{tally: t, sightings: sightings{}, wrappers: dump.Counts{}, origins: map[string]int{}}
}

// merge adds the results of a partition. Call it after check, in the order of the report.
func (r *results) merge(p *partition) {
	r.sum.Add(p.sum)
	if r.tally != nil {
		r.tally.Add(p.tally)
	}
	for _, seen := range p.sightings {
		r.sightings.add(seen)
	}
	r.addWrappers(p.wrappers)
	for _, topic := range slices.Sorted(maps.Keys(p.origins)) {
		r.addDeadLetters(topic, p.origins[topic])
	}
	r.found.omitted += p.found.omitted
	for _, f := range p.found.findings {
		r.found.add(f)
	}
}

func (r *results) addWrappers(counts dump.Counts) {
	for name, n := range counts {
		r.wrappers[name] += n
	}
}

// addUnder adds findings that belong to no event, with the severities of the configuration, which may be nil.
func (r *results) addUnder(cfg *config.Config, findings ...evctl.Finding) {
	for _, f := range findings {
		if cfg != nil {
			f.Severity = cfg.Severity(f.Rule, f.Severity)
		}
		if f.Severity == evctl.Off {
			continue
		}
		if r.found.add(f); r.tally != nil {
			r.tally.Finding(f)
		}
	}
}
