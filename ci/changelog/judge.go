package changelog

import (
	"context"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
)

// A judge has the decider say whom single changes break.
type judge struct {
	decider evctl.Decider
	sem     evctl.Semantics
	open    []evctl.Direction // in which the versions are not compatible: no change breaks in others
	seen    map[symptom]bool  // in trials
}

// A symptom is how a break shows, wherever it is written: by the keyword, name
// or value in question, or by the place in the event.
type symptom struct {
	direction evctl.Direction
	key, at   string
}

func symptoms(f evctl.Finding) []symptom {
	if f.Witness == nil {
		return nil
	}
	return []symptom{{f.Direction, f.Key, ""}, {f.Direction, "", f.Witness.At}}
}

// explains reports whether some single change breaks as the finding says.
func (j judge) explains(f evctl.Finding) bool {
	return slices.ContainsFunc(symptoms(f), func(s symptom) bool { return j.seen[s] })
}

// Bounds on the trials of one changelog. What is left then is undecided.
const (
	maxTrials     = 5_000
	maxTrialBytes = 256 << 20
	maxTrialTime  = time.Minute
)

// all returns the changes of a walk, judged. The error is the decider's.
func (j judge) all(ctx context.Context, w *walk) ([]report.Change, error) {
	left, start := min(maxTrials, maxTrialBytes/max(size(w.old.schema), size(w.new.schema))), time.Now()
	for _, d := range w.list {
		open := j.open
		for _, t := range d.trials {
			if len(open) > 0 && left > 0 && time.Since(start) < maxTrialTime {
				left--
				var err error
				if open, err = j.try(ctx, t, t.of == w.old, open, &d.Change); err != nil {
					return nil, err
				}
			}
			d.Undecided = len(open) > 0
		}
	}
	changes := make([]report.Change, len(w.list))
	for i, d := range w.list {
		if d.sumOf != nil {
			for _, part := range w.list[d.sumOf.from:d.sumOf.to] {
				addBreaks(&d.Change, part.Breaks)
				d.Undecided = d.Undecided || part.Undecided
			}
		}
		d.Ignored = d.Ignored && len(d.Breaks) == 0
		changes[i] = d.Change
	}
	return changes, nil
}

// try adds to the change the directions that it breaks, and returns those left undecided.
func (j judge) try(ctx context.Context, t trial, ofOld bool, dirs []evctl.Direction, c *report.Change) (open []evctl.Direction, _ error) {
	old, new := t.schema(), t.of.schema
	if ofOld {
		old, new = new, old
	}
	for _, dir := range dirs {
		switch answer, err := j.decide(ctx, old, new, dir); {
		case err != nil:
			return nil, err
		case answer.Verdict == evctl.Incompatible:
			addBreaks(c, []evctl.Direction{dir}, answer.Findings...)
			for _, f := range answer.Findings {
				for _, s := range symptoms(f) {
					j.seen[s] = true
				}
			}
		case answer.Verdict != evctl.Compatible:
			open = append(open, dir)
		}
	}
	return open, nil
}

func (j judge) decide(ctx context.Context, old, new *evctl.Schema, dir evctl.Direction) (evctl.Judgement, error) {
	mode := evctl.Mode{Backward: dir == evctl.Backward, Forward: dir == evctl.Forward}
	return j.decider.Decide(ctx, evctl.Change{Old: []*evctl.Schema{old}, New: new, Mode: mode, Semantics: j.sem})
}

// size is that of a schema with all that it refers to, in bytes.
func size(s *evctl.Schema) int {
	n := len(s.Text)
	for _, ref := range s.Refs {
		n += len(ref.Text)
	}
	return n
}
