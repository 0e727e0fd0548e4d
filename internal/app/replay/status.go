package replay

import (
	"context"
	"errors"
	"slices"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/kafka"
)

// ErrNoReplay says that a topic holds no record of a replay.
var ErrNoReplay = errors.New("no such replay")

// Status tells from a target how far its replay has come, if the source is among those allowed.
func (c Cluster) Status(ctx context.Context, target string, allowed func(Source) bool) (Result, error) {
	j, err := c.job(Source{}, target)
	if err != nil {
		return Result{}, err
	}
	defer j.Close()
	saved, err := j.checkpoints(ctx)
	if err != nil && !errors.Is(err, kafka.ErrUnknownTopic) {
		return Result{}, err
	}
	saved = saved[:widthOf(saved)]
	i := slices.IndexFunc(saved, func(c checkpoint) bool { return c.Source != nil })
	if i < 0 || !allowed(*saved[i].Source) {
		return Result{}, ErrNoReplay
	}
	j.source = *saved[i].Source
	status := Completed
	if slices.ContainsFunc(saved, func(c checkpoint) bool { return !c.Done }) {
		status, err = j.askSource(ctx, c, saved)
	}
	_, refused := errors.AsType[*Refusal](err)
	if _, gone := errors.AsType[*usage.Error](err); refused || gone { // the replay cannot go on
		j.warn("%v", err)
		err = nil
	}
	j.parts = j.all // the result counts every partition, also if the source was not read
	j.resume(saved)
	return j.Result(status), err
}

// askSource returns the status of a replay whose checkpoints leave it open.
func (j *Job) askSource(ctx context.Context, c Cluster, saved []checkpoint) (Status, error) {
	if err := j.findSource(ctx, c); err != nil {
		return Stopped, err
	}
	if err := j.ownsAll(saved); err != nil {
		return Stopped, err
	}
	j.parts = j.parts[:min(len(saved), len(j.parts))]
	j.resume(saved)
	j.parts = slices.DeleteFunc(slices.Clone(j.all), func(p *part) bool { return p.saved.Done })
	j.skipHoles = true
	if err := j.plan(ctx); err != nil {
		return Stopped, err
	}
	status, found := Completed, errors.New("found")
	if slices.ContainsFunc(saved, checkpoint.unfinished) { // the source may have fewer partitions now
		status = Stopped
	}
	for _, p := range j.parts {
		left := p.saved.unfinished() || p.saved.Source == nil && p.lacking
		if p.saved.Source == nil && !left { // not begun, or without an event in the range
			err := j.read(ctx, p, func(s piece) bool { return s.wanted }, func(r kafka.Record) error {
				if j.source.holds(r.Time) {
					return found
				}
				return nil
			})
			if left = errors.Is(err, found); err != nil && !left {
				return Stopped, err
			}
		}
		if left {
			status = Stopped
		} else {
			p.estimate = p.saved.Events
		}
	}
	return status, nil
}

// checkTarget refuses a request whose target holds another replay. It leaves any other fault to the plan.
func (c Cluster) checkTarget(ctx context.Context, r Request) error {
	j, err := c.job(r.Source, r.Target)
	if err != nil {
		return nil
	}
	defer j.Close()
	saved, _ := j.checkpoints(ctx)
	return j.ownsAll(saved)
}
