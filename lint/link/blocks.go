package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// This file orders the sites of compiled code, whose control flow is a graph of blocks.

// orderSitesOfBlocks finds the predecessors of each site, and the exception handler around it.
// It finds no transactions: the front end of compiled code does.
func (f *Func) orderSitesOfBlocks() {
	// Site.Before holds all predecessors, so its search follows every edge. Site.Turn holds only the
	// predecessors in the same loop iteration, so its search redirects each back edge to the block after the loop.
	ends := loopEnds(f.Blocks)
	keepEdge := func(_, to int) int { return to }
	leaveLoop := func(from, to int) int {
		if isBackEdge(from, to) {
			return ends[to] + 1
		}
		return to
	}
	before := predecessors(f.Blocks, keepEdge)
	turn := predecessors(f.Blocks, leaveLoop)
	handlers := handlersOf(f.Blocks)
	for i, b := range f.Blocks {
		if !hasCall(b) {
			continue
		}
		s := f.Sites[b.Site]
		s.Before = before[i]
		s.Turn = turn[i]
		if inHandler := handlers[i] != 0; inHandler {
			s.Arms = []int{handlers[i]} // an exception handler counts as an error branch
		}
	}
}

// hasCall reports whether a block holds a call site.
func hasCall(b effects.Block) bool { return b.Site >= 0 }

// isBackEdge reports whether an edge between two blocks repeats a loop.
// The arguments are indexes of blocks.
func isBackEdge(from, to int) bool { return to <= from }

// predecessors returns, for each block, the sites that may have succeeded before it.
// The function redirect returns the block to which an edge leads.
func predecessors(blocks []effects.Block, redirect func(from, to int) int) []Set {
	before := make([]Set, len(blocks)+1) // an edge may be redirected behind the last block
	changed := true
	propagate := func(from int, successors []int, sites Set) {
		for _, successor := range successors {
			to := redirect(from, successor)
			known := before[to].Len()
			before[to].union(sites)
			// A round visits the blocks in order, so only a gain behind a back edge needs a further round.
			if isBackEdge(from, to) && before[to].Len() > known {
				changed = true
			}
		}
	}
	for changed {
		changed = false
		for i, b := range blocks {
			propagate(i, b.Catch, before[i]) // the block's own call has thrown, so it is no predecessor of the handler
			after := before[i].clone()
			if hasCall(b) {
				after.add(b.Site)
			}
			propagate(i, b.Next, after)
		}
	}
	return before
}

// loopEnds returns the last block of each loop, by its first block.
func loopEnds(blocks []effects.Block) map[int]int {
	ends := map[int]int{}
	for from, b := range blocks {
		for _, to := range slices.Concat(b.Next, b.Catch) {
			if isBackEdge(from, to) {
				ends[to] = from
			}
		}
	}
	return ends
}

// handlersOf returns, for each block, the first block of the exception handler that it belongs to.
// The result is 0 for a block that is reached without an exception.
// The search follows only normal edges, so each unseen block after the entry starts a handler.
func handlersOf(blocks []effects.Block) []int {
	handlers := make([]int, len(blocks))
	seen := make([]bool, len(blocks))
	for first := range blocks {
		queue := []int{first}
		for len(queue) > 0 {
			block := queue[0]
			queue = queue[1:]
			if !seen[block] {
				seen[block] = true
				handlers[block] = first
				queue = append(queue, blocks[block].Next...)
			}
		}
	}
	return handlers
}
