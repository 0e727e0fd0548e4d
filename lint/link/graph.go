package link

import "github.com/evctl/evctl/lint/effects"

// traceBlocks is trace for a function whose control flow is a graph. It finds no
// transactions: those of compiled code belong to its front end.
func (f *Func) traceBlocks() {
	before := reaching(f.Blocks, func(_, to int) int { return to })
	ends := loopEnds(f.Blocks)
	turn := reaching(f.Blocks, func(from, to int) int {
		if to <= from {
			return ends[to] + 1
		}
		return to
	})
	handlers := handlersOf(f.Blocks)
	for i, b := range f.Blocks {
		if b.Site < 0 {
			continue
		}
		s := f.Sites[b.Site]
		s.Before = before[i]
		s.Turn = turn[i]
		if handlers[i] != 0 {
			s.Arms = []int{handlers[i]}
		}
	}
}

// reaching returns, for each block, the sites that may have succeeded before it.
// The function redirect says where an edge leads.
func reaching(blocks []effects.Block, redirect func(from, to int) int) []Set {
	done := make([]Set, len(blocks)+1)
	for again := true; again; {
		again = false
		flow := func(from int, edges []int, sites Set) {
			for _, to := range edges {
				to = redirect(from, to)
				known := done[to].Len()
				done[to].union(sites)
				again = again || to <= from && done[to].Len() > known
			}
		}
		for i, b := range blocks {
			flow(i, b.Catch, done[i])
			after := done[i].clone()
			if b.Site >= 0 {
				after.add(b.Site)
			}
			flow(i, b.Next, after)
		}
	}
	return done
}

// loopEnds returns the last block of each loop, by its first block.
func loopEnds(blocks []effects.Block) map[int]int {
	ends := map[int]int{}
	for i, b := range blocks {
		for _, edges := range [][]int{b.Next, b.Catch} {
			for _, to := range edges {
				if to <= i {
					ends[to] = i
				}
			}
		}
	}
	return ends
}

// handlersOf returns, for each block, the first block of the handler that it belongs
// to. It is 0 for a block that is reached without an exception.
func handlersOf(blocks []effects.Block) []int {
	handlers := make([]int, len(blocks))
	seen := make([]bool, len(blocks))
	for first := range blocks {
		for work := []int{first}; len(work) > 0; work = work[1:] {
			if i := work[0]; !seen[i] {
				seen[i] = true
				handlers[i] = first
				work = append(work, blocks[i].Next...)
			}
		}
	}
	return handlers
}
