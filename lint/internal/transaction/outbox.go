package transaction

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// maxCallers bounds the callers that are run to decide one pair.
const maxCallers = 64

// A Pair is an outbox insert and a write beside it, in the lowest function that reaches both through different calls.
type Pair struct {
	Write, Row *link.Effect
	Verdict
	OnPool *link.Effect   // of an unsafe pair: Write or Row; nil if they are in two transactions
	Late   bool           // of an unsafe pair: the transaction of the row has ended
	Caller evctl.Position // of an unsafe pair: the call that gives no transaction, if others may

	assumed  bool // a caller's transaction could make it safe
	given    bool // it is safe in a transaction of the caller
	guessed  bool
	separate bool // the write happens while the transaction of the row is not open
}

// linked returns the pair that linking shows at a site, undecided.
func (x *index) linked(s *link.Site) (Pair, bool) {
	for _, row := range s.Effects {
		if !x.mayInsert(row) {
			continue
		}
		for _, other := range s.In.Sites {
			for _, w := range other.Effects {
				if goesWith(w, row) {
					return Pair{Write: w, Row: row, Verdict: Verdict{State: Undecided, Reason: "the function is too large to follow, has a goto, or reaches the outbox insert or the write by a way that is not followed"}}, true
				}
			}
		}
	}
	return Pair{}, false
}

// goesWith reports whether an effect is a write that a row may tell of. One in the row's own table is the work of a relay.
func goesWith(write, row *link.Effect) bool {
	return (changesState(write) || mayBeState(write, row)) && (write.Table == "" || write.Table != row.Table) && beside(write, row)
}

// beside reports whether two effects of a function may happen in one successful turn.
func beside(a, b *link.Effect) bool {
	return a.Site == b.Site && link.Together(a, b) || a.Site != b.Site && (leads(a.Site, b.Site) || leads(b.Site, a.Site))
}

// leads reports whether a turn goes on from one site to another without a further error.
// The first may stand on an error path, as the insert of a find-or-create does.
func leads(first, second *link.Site) bool {
	return second.Turn.Has(first.Index) && len(second.Arms) <= len(first.Arms) && slices.Equal(second.Arms, first.Arms[:len(second.Arms)])
}

// settle decides a pair by a run of f, and by runs of f's callers where the answer depends on them.
// It reports false if the insert has a write beside it in a lower function.
func (x *index) settle(p Pair, f *link.Func, visited map[*link.Func]bool) (Pair, bool) {
	visited[f] = true
	site, root := p.Row.Site, x.declaration(f)
	why := forLookalike
	if inserts(p.Row) {
		why = forOutbox
	}
	r, final := x.scheduler.outcomeOf(task{root, why})
	if final && r.verdicts[site] == nil { // a closure that is called later
		root = f
		r, _ = x.scheduler.outcomeOf(task{root, why})
	}
	if !r.finished || r.verdicts[site] == nil {
		return p, !slices.ContainsFunc(p.Row.Through(), x.hasPair)
	}
	p = worst(r.verdicts[site])
	assumed := r.assumed
	if p.assumed {
		assumed = append(slices.Clip(assumed), inField)
	}
	if p.State == Safe && !(p.given && outlasts(root, map[*link.Func]bool{})) || p.State == Unsafe && assumed == nil {
		return p, true
	}
	var found []Pair
	for _, call := range root.Callers {
		above := p
		switch {
		case visited[call.In]:
			continue
		case p.State == Unsafe && !mayHold(call, map[*link.Func]bool{}):
			above = x.unlessLeaked(p, assumed)
		case len(visited) > maxCallers:
			above = p.undecided("the function has too many callers to follow")
		default:
			above, _ = x.settle(p.undecided(fmt.Sprintf("the call in %s could not be followed", call.In.Display())), call.In, visited)
		}
		if above.Caller.Line == 0 && len(root.Callers) > 1 {
			above.Caller = call.Pos
		}
		above.guessed = above.guessed || len(call.Targets) > 1
		found = append(found, above)
	}
	if found == nil {
		return x.unlessLeaked(p, assumed), true
	}
	return worst(found), true
}

func (x *index) hasPair(f *link.Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool { _, ok := x.linked(s); return ok })
}

// undecided keeps the reason of a pair that is undecided already.
func (p Pair) undecided(reason string) Pair {
	if p.State != Undecided {
		p.State, p.Reason = Undecided, reason
	}
	return p
}

// ifWrite limits the verdict on a call that only may write state: it is never unsafe.
func (p Pair) ifWrite() Pair {
	switch {
	case p.State != Unsafe || p.Write.IsWrite():
		return p
	case p.Write.MayWrite():
		return p.undecided(fmt.Sprintf("%s may write outside the transaction of the outbox insert: %s", p.Write.Sink, p.Write.Func))
	}
	p.Verdict = undecided(fmt.Sprintf("the outbox insert (%s) shares no transaction with the write of %s, which may be state or part of the outbox", p.Row.Sink, p.Write.Object()),
		"write both through the same transaction, or declare the other function with //evctl:outbox or //evctl:store (docs/reference/sinks.md)")
	return p
}

func (x *index) unlessLeaked(p Pair, assumed []carrier) Pair {
	if p.State == Unsafe && x.leak(assumed) != "" {
		return p.undecided(x.leak(assumed))
	}
	return p
}

// worst returns the worst of the pairs of one site. A fault that only some implementations of an interface have is undecided.
func worst(pairs []Pair) Pair {
	for _, isWrite := range []bool{true, false} {
		for _, p := range pairs {
			if p.State == Unsafe && !p.guessed && p.Write.IsWrite() == isWrite {
				return p
			}
		}
	}
	p := slices.MaxFunc(pairs, func(a, b Pair) int { return cmp.Compare(a.State, b.State) })
	if p.State == Unsafe && slices.ContainsFunc(pairs, func(q Pair) bool { return q.State != Unsafe }) {
		return p.undecided("the answer depends on the implementation of an interface")
	}
	return p
}

// mayHold reports whether a transaction may be open at a call, begun by the function or by its callers.
func mayHold(call *link.Site, visited map[*link.Func]bool) bool {
	f := call.In
	if call.InTx || f.InTx || slices.ContainsFunc(call.Targets, func(t link.Target) bool { return t.Arg >= 0 }) {
		return true
	}
	if slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		return call.Before.Has(s.Index) && has(s.Effects, catalog.Begin) && !has(s.Effects, catalog.Commit)
	}) {
		return true
	}
	if visited[f] {
		return false
	}
	visited[f] = true
	return slices.ContainsFunc(f.Callers, func(s *link.Site) bool { return mayHold(s, visited) })
}

// outlasts reports whether a function may run in a goroutine that a caller starts while its transaction is open.
func outlasts(f *link.Func, visited map[*link.Func]bool) bool {
	visited[f] = true
	return slices.ContainsFunc(f.Callers, func(s *link.Site) bool {
		return s.How == effects.Go && mayHold(s, map[*link.Func]bool{}) || !visited[s.In] && outlasts(s.In, visited)
	})
}

// pair judges the outbox inserts of the function that is returning, unless a callee has.
func (r *run) pair(uses []*use) {
	f := r.top
	var joined func(*use) *use
	for _, row := range uses {
		if row.paired || row.seen[f] == nil || !r.mayInsert(row.seen[f]) {
			continue
		}
		if r.steps += len(uses); !r.complete() {
			return
		}
		if joined == nil {
			joined = joiner(uses, f)
		}
		var found []Pair
		together := false
		for _, w := range uses {
			if e := w.seen[f]; e != nil && goesWith(e, row.seen[f]) {
				p := judge(joined(w), joined(row), f)
				together = together || p.State == Safe
				p.separate = p.State != Safe && row.handle[0].isOwn() && !w.open.has(row.handle[0])
				found = append(found, p)
			}
		}
		// Beside a write in the row's transaction, a write before or after that transaction is no certain fault: see otherSteps.
		if found = slices.DeleteFunc(found, func(p Pair) bool { return together && p.separate }); len(found) == 0 {
			continue
		}
		p := worst(found)
		if open := slices.IndexFunc(found, func(p Pair) bool { return p.State == Undecided }); !together && open >= 0 {
			p = found[open]
		}
		if row.paired = true; p.State == Safe {
			row.proof = &p
		}
		r.verdicts[p.Row.Site] = append(r.verdicts[p.Row.Site], p)
	}
}

// otherSteps doubts a safe pair if its declared function also writes outside the transaction of the row,
// unless in another that has an outbox row. The event may tell of that write, or the write may be a step of its own.
func (r *run) otherSteps(uses []*use) {
	f := r.top
	declared := func(g *link.Func) string { key, _, _ := strings.Cut(g.Key, "$"); return key }
	for _, row := range uses {
		if row.proof == nil || row.seen[f] == nil || declared(row.proof.Row.Site.In) != declared(f.fn) {
			continue
		}
		for _, w := range uses {
			if r.steps++; w.seen[f] == nil || w.handle.equal(row.handle) || !goesWith(w.seen[f], row.seen[f]) || !r.complete() {
				continue
			}
			if r.steps += len(uses); w.handle.all(tx) && slices.ContainsFunc(uses, func(u *use) bool { return u.paired && u.handle.equal(w.handle) }) {
				continue
			}
			p := *row.proof
			p.Write, row.proof = w.seen[f], nil
			p.Verdict = undecided(fmt.Sprintf("%s, but the write of %s (%s) is not known to be, and the event may tell of it", p.Reason, p.Write.Object(), p.Write.Sink),
				"move the write into the transaction of the row, or, if it is a step of its own, move that transaction into a function of its own")
			r.verdicts[p.Row.Site] = append(r.verdicts[p.Row.Site], p)
			break
		}
	}
}

func judge(write, row *use, f *frame) Pair {
	p := Pair{Write: write.seen[f], Row: row.seen[f], Verdict: Verdict{State: Unsafe}, guessed: write.guessed || row.guessed}
	switch same := row.handle.all(tx) && row.handle.equal(write.handle); {
	case row.late:
		p.Late = true
	case same && row.doubt != "":
		p.Verdict = row.doubted(p.Row)
	case same && write.doubt != "":
		p.Verdict = write.doubted(p.Write)
	case same:
		p.given = !row.handle.every((*thing).isOwn)
		p.State, p.Reason = Safe, fmt.Sprintf("the outbox row and the write of %s are in %s", p.Write.Object(), row.transaction())
	case row.handle.every((*thing).isPool):
		p.OnPool, p.assumed = p.Row, row.handle.mayShare(write.handle)
	case !row.handle.all(tx):
		p.State, p.Reason = Undecided, fmt.Sprintf("the transaction of the outbox insert (%s) could not be followed", p.Row.Sink)
	case write.handle.every((*thing).isPool):
		p.OnPool, p.assumed = p.Write, write.handle.mayShare(row.handle)
	case !write.handle.apart(row.handle):
		p.State, p.Reason = Undecided, fmt.Sprintf("the write of %s (%s) could not be followed to the transaction of the outbox insert", p.Write.Object(), p.Write.Sink)
	}
	return p
}
