package flow

import "slices"

// A failurePath is the code of a routine that may run after a call has failed.
type failurePath struct {
	*Routine
	failed int // the block of the call
	resume int // the block at which the routine goes on: a handler, or the call itself if its callee has swallowed the failure
}

// noBlock is the index of no block.
const noBlock = -1

// reach returns the blocks that normal edges lead to from a block, and the block itself. No path goes on past the block stop.
func (r *Routine) reach(from, stop int) []bool {
	reached := make([]bool, len(r.Blocks))
	if from >= len(r.Blocks) {
		return reached
	}
	reached[from] = true
	for work := slices.Clone(r.Blocks[from].Next); len(work) > 0; work = work[1:] {
		if b := work[0]; !reached[b] {
			reached[b] = true
			if b != stop {
				work = append(work, r.Blocks[b].Next...)
			}
		}
	}
	return reached
}

// blocks returns the indexes of the path's blocks, without those of a later iteration.
func (p failurePath) blocks() (indexes []int) {
	for i, isReached := range p.reach(p.resume, p.failed) {
		if isReached && i >= p.resume {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// firstThrow returns the first throw instruction on the path, or nil.
func (p failurePath) firstThrow() *throw {
	for _, i := range p.blocks() {
		if t := p.Blocks[i].throw; t != nil {
			return t
		}
	}
	return nil
}

// retries reports whether the call runs again after a failure, and only then.
func (p failurePath) retries() bool {
	repeats := func(from int) bool { return p.reach(from, noBlock)[p.failed] }
	return repeats(p.resume) && !slices.ContainsFunc(p.Blocks[p.failed].Next, repeats)
}

// withholdsAck reports whether the routine acknowledges each message on its own, but not on this path.
func (p failurePath) withholdsAck() bool {
	return p.settles&acks != 0 && !slices.ContainsFunc(p.blocks(), func(i int) bool { return p.Blocks[i].settles&acks != 0 })
}

// keepsMessage reports whether the path may reject the message, or react with a write, a publish or a helper that throws.
// A call that always follows a success too is no reaction.
func (p failurePath) keepsMessage() bool {
	afterSuccess := p.reach(p.failed, noBlock)
	return slices.ContainsFunc(p.blocks(), func(i int) bool {
		b := p.Blocks[i]
		if b.settles&rejects != 0 {
			return true
		}
		mayKeep := b.settles&throws != 0 || b.Call != nil && b.Call.mayStoreMessage(map[*Routine]bool{})
		return mayKeep && i != p.failed && (!afterSuccess[i] || p.maySkip(i))
	})
}

// maySkip reports whether the path may end without passing a block, which a flag may then guard.
func (p failurePath) maySkip(block int) bool {
	for i, isReached := range p.reach(p.resume, block) {
		if isReached && i != block && len(p.Blocks[i].Next) == 0 {
			return true
		}
	}
	return false
}

// mayStoreMessage reports whether a call leads to anything but reads.
func (c *Call) mayStoreMessage(seen map[*Routine]bool) bool {
	if c.Kind != Invoke {
		return c.Kind != Store || c.writes()
	}
	return slices.ContainsFunc(c.Targets, func(t *Routine) bool {
		if seen[t] {
			return false
		}
		seen[t] = true
		return slices.ContainsFunc(t.Calls, func(inner *Call) bool { return inner.mayStoreMessage(seen) })
	})
}
