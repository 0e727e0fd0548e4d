package link

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/effects"
)

// redisKeys indexes the keys that the program uses in Redis or Valkey by their operations.
// The operations on a list tell a queue from a cache.
type redisKeys struct {
	graph *callGraph
	byOp  keysByOp
}

// keysByOp holds the texts of keys for each operation.
// The marker sqltext.Hole stands for an unknown part of a text, such as id in "jobs:" + id.
type keysByOp [redisOpCount][]string

func (k *keysByOp) has(op redisOp, key string) bool { return slices.Contains(k[op], key) }
func (k *keysByOp) add(op redisOp, keys ...string)  { k[op] = append(k[op], keys...) }

func indexRedisKeys(graph *callGraph) *redisKeys {
	r := &redisKeys{graph: graph}
	for _, f := range graph.funcs {
		if f.Library {
			continue
		}
		own := r.keysUsedBy(f)
		own.addCombinedOps()
		for op, keys := range own {
			r.byOp.add(redisOp(op), keys...)
		}
	}
	return r
}

// keysUsedBy returns the keys of a function's own commands, including calls of a client through an interface.
func (r *redisKeys) keysUsedBy(f *Func) keysByOp {
	var used keysByOp
	for _, s := range f.Sites {
		accesses := s.redisAccesses()
		for _, t := range s.Targets {
			reachesClientIndirectly := t.Library && !s.isCatalogued()
			if reachesClientIndirectly {
				accesses = append(accesses, s.asDirectCall(t).redisAccesses()...)
			}
		}
		for _, access := range accesses {
			if access.op != evalScript { // such an access holds a script, and no key
				used.add(access.op, r.textsOf(access.key, f)...)
			}
		}
	}
	return used
}

// addCombinedOps adds the operations that consist of several commands in one function.
func (k *keysByOp) addCombinedOps() {
	k.add(listTrim, k[listRemove]...) // removing a value shortens the list too
	for _, key := range k[listTrim] {
		if k.has(listPush, key) {
			k.add(listPushAndTrim, key)
		} else if k.has(listRead, key) {
			k.add(listReadAndTrim, key)
		}
	}
	// A function that scans and removes members consumes them. If it also adds members, it only maintains the set.
	for _, key := range k[sortedRemove] {
		if k.has(sortedScan, key) && !k.has(sortedAdd, key) {
			k.add(sortedTake, key)
		}
	}
}

// textsOf returns the texts that a key or the name of a command may have, and at least one. An unknown text
// is a hole followed by the identity of the value, so that two uses of one value have equal texts.
// The identity is the slot that holds the value, the function that returns it, or else its place in the function in.
func (r *redisKeys) textsOf(key effects.Value, in *Func) []string { return r.textsAtDepth(key, in, 0) }

// textsAtDepth is textsOf for a search that has already gone up through depth callers.
func (r *redisKeys) textsAtDepth(key effects.Value, in *Func, depth int) []string {
	key, owner := r.graph.inOwner(key, in)
	in = cmp.Or(owner, in) // the call graph may lack the owner
	var texts []string
	switch call := in.definingCall(key); {
	case key.Kind == effects.Const:
		return []string{key.Text}
	case isStored(key):
		return []string{sqltext.Hole + key.Text}
	case depth == maxTraceDepth: // give up: the text is unknown
	case key.Kind == effects.Param:
		for _, s := range r.graph.callers[in] {
			if key.Index < len(s.Args) {
				texts = append(texts, r.textsAtDepth(s.Args[key.Index], s.In, depth+1)...)
			}
		}
	case call != nil:
		for _, t := range call.Targets {
			texts = append(texts, sqltext.Hole+t.Key)
		}
	}
	if len(texts) == 0 {
		return []string{fmt.Sprint(sqltext.Hole, in.Key, key.Kind, key.Index, key.Text)}
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}

// mayHave reports whether the program may apply an operation to a key, also under a similar text.
// A similar text that has its own push names another list.
func (k *keysByOp) mayHave(op redisOp, key string) bool {
	mayBeSameList := func(other string) bool { return mayBeEqual(key, other) && !k.has(listPush, other) }
	return k.has(op, key) || slices.ContainsFunc(k[op], mayBeSameList)
}

// mayBeEqual reports whether two texts agree up to the first hole, as "jobs:" + id and "jobs:7" do.
// The rest is not compared, so when in doubt the result is true.
func mayBeEqual(a, b string) bool {
	prefixA, _, holeInA := strings.Cut(a, sqltext.Hole)
	prefixB, _, holeInB := strings.Cut(b, sqltext.Hole)
	aCoversB := holeInA && strings.HasPrefix(prefixB, prefixA)
	bCoversA := holeInB && strings.HasPrefix(prefixA, prefixB)
	return a == b || aCoversB || bCoversA
}
