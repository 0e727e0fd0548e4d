// Package failover compares the old side of a failover with the new side, for
// evctl validate --fork-of. It finds forks, and the events and idempotency keys that were lost.
// The caller opens each [Side], and runs a [Comparison].
package failover

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/usage"
)

// A Comparison holds two open sides, and the receivers of the findings. All fields must be set.
type Comparison struct {
	Old, New *Side
	Checker  *envelope.Checker

	Progress func(bytes int)        // called for each record
	Fork     func(evctl.Finding)    // takes the forks, with the severity that Checker gives them
	Report   func(...evctl.Finding) // takes the other findings, with their default severities
}

// A Result holds the counts and lists of a comparison.
type Result struct {
	Summary              envelope.ForkSummary
	Lost                 *report.Lost
	LostEvents, LostKeys int // including those that Lost omits
	Notes                []string
}

// Run reads both sides. It removes the topics that it does not compare from their Topics.
func (c Comparison) Run(ctx context.Context) (Result, error) {
	if c.Old.database.Same(c.New.database) {
		return Result{}, usage.Errorf("after a failover the old name may point at the new primary; give the old server's own address, before it is rewound, and fence it first",
			"%s and %s are the same database, or are both open in one epoch", c.Old.Name, c.New.Name)
	}
	oldTopics, newTopics := narrow(c.Old, c.New)
	if c.mayLeaveNoTrace() {
		c.New.since = never()
	}
	t := &tail{ctx: ctx, old: c.Old, new: c.New, reached: map[int]int{}}
	sum, err := c.compareEvents(ctx, t)
	if err != nil {
		return Result{}, fmt.Errorf("compare %s with %s: %w", c.New.Name, c.Old.Name, err)
	}
	c.Report(slices.Concat(c.Old.Findings, c.New.Findings)...)
	c.reportLoss(t, sum)
	lost := &report.Lost{Events: t.lost.data(), Undecided: t.doubtful.data()}
	lost.Omitted = t.lost.count + t.doubtful.count - len(lost.Events) - len(lost.Undecided)
	keys, notes, err := t.compareKeys(lost, c.Report)
	if err != nil {
		return Result{}, err
	}
	notes = append(notes, t.notes(oldTopics, newTopics)...)
	return Result{Summary: sum, Lost: lost, LostEvents: t.lost.count, LostKeys: keys, Notes: notes}, nil
}

// mayLeaveNoTrace reports whether an event may have left neither its row nor its id in the new database.
func (c Comparison) mayLeaveNoTrace() bool {
	from, to := c.Old.database, c.New.database
	if to == nil || to.KeepsRows {
		return false
	}
	return to.Unrecorded || from != nil && from.Unrecorded
}

func (c Comparison) compareEvents(ctx context.Context, t *tail) (envelope.ForkSummary, error) {
	// A later clock on the old side would make pruned events look recent.
	first, stopFirst := c.Old.stream(ctx, c.Old.Clock <= c.New.Clock && c.Old.Clock != Occurred, c.Progress)
	defer stopFirst()
	second, stopSecond := c.New.stream(ctx, c.New.Clock != Occurred, c.Progress)
	defer stopSecond()
	sum, err := c.Checker.Compare(ctx, first, second, c.Fork, t.visit)
	if err != nil {
		return sum, err
	}
	return sum, t.finish()
}

func (c Comparison) reportLoss(t *tail, sum envelope.ForkSummary) {
	// Two dumps may come in either order to find forks, and the later region's own events are not lost.
	swapped := t.old.Dump && t.new.Dump && t.ahead
	addLoss := func(f evctl.Finding) {
		if swapped {
			f.Severity = evctl.Warning
		}
		c.Report(f)
	}
	for _, f := range t.undecided(sum) {
		addLoss(f)
	}
	for _, m := range t.lost.events {
		addLoss(t.lostEvent(m))
	}
}

// notes describe what was not compared, including the given topics of each side.
func (t *tail) notes(oldTopics, newTopics []string) (notes []string) {
	if t.ahead {
		notes = append(notes, t.old.Name+" has the later epoch; to list what a failover has lost, name the old side first")
	}
	if t.pruned > 0 {
		notes = append(notes, fmt.Sprintf("events taken as pruned on the new side, and not compared: %d; both sides have later ones", t.pruned))
	}
	if len(oldTopics) > 0 {
		notes = append(notes, "topics of the old side that were not compared: "+strings.Join(oldTopics, ", "))
	}
	if len(newTopics) > 0 {
		notes = append(notes, "topics of the new side that were not compared: "+strings.Join(newTopics, ", "))
	}
	return notes
}
