package relay

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// This file holds queries on the tree of a function's steps. Sites are given by their indexes.

func isBranch(step effects.Step) bool { return step.Op == effects.Branch }

// sameLoop reports whether the innermost loop around site a also contains site b, and no further loop.
func sameLoop(steps []effects.Step, a, b int) bool {
	loop := innermostLoop(steps, a)
	return contains(loop, b) && !slices.ContainsFunc(loop, func(s effects.Step) bool { return s.Op == effects.Loop })
}

// innermostLoop returns the body of the innermost loop around a site, or nil.
func innermostLoop(steps []effects.Step, site int) []effects.Step {
	for _, step := range steps {
		for _, block := range blocks(step) {
			if !contains(block, site) {
				continue
			}
			loop := innermostLoop(block, site)
			if loop == nil && step.Op == effects.Loop {
				return block
			}
			return loop
		}
	}
	return nil
}

// blocks returns the body and the arms of a step.
func blocks(step effects.Step) [][]effects.Step {
	out := [][]effects.Step{step.Steps}
	for _, arm := range step.Arms {
		out = append(out, arm.Steps)
	}
	return out
}

// contains reports whether a site stands in some steps, at any depth.
func contains(steps []effects.Step, site int) bool {
	return slices.ContainsFunc(steps, func(step effects.Step) bool {
		if step.Op == effects.Do && step.Site == site {
			return true
		}
		return slices.ContainsFunc(blocks(step), func(block []effects.Step) bool { return contains(block, site) })
	})
}

// endsWithJump reports whether the last of some steps leaves the function or the iteration.
func endsWithJump(steps []effects.Step) bool {
	if len(steps) == 0 {
		return false
	}
	last := steps[len(steps)-1]
	return last.Op == effects.Exit || last.Op == effects.Leave
}
