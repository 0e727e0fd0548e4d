package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file decides whether a command of Redis or Valkey writes a cache or publishes a message.
// A list or a sorted set can serve as either, so the program's other operations on the same key decide.
// The field r.byOp holds those operations. Keys and commands are compared as texts, in which
// sqltext.Hole stands for an unknown part.

// classify turns the cache write of a site into a publish, or a possible publish, if it sends or queues a message.
func (r *redisKeys) classify(s *Site, e *Effect) {
	command, isArgument := s.Roles[catalog.Command]
	isConstant := command.Kind == effects.Const && !strings.Contains(command.Text, sqltext.Hole)
	if isArgument && !isConstant {
		if slices.ContainsFunc(r.textsOf(command, s.In), commandMaySend) {
			e.setMayPublish("the command may send a message")
		}
		return
	}
	for _, access := range s.redisAccesses() {
		r.classifyAccess(access, s.In, e)
	}
}

// commandMaySend reports whether a command is unknown, or can send or queue a message.
func commandMaySend(command string) bool {
	switch redisOpOf(command) {
	case sendMessage, listPush, evalScript:
		return true
	}
	return strings.Contains(command, sqltext.Hole)
}

// classifyAccess is classify for one operation of a known command, in the function in.
func (r *redisKeys) classifyAccess(access redisAccess, in *Func, e *Effect) {
	keys := r.textsOf(access.key, in)
	anyKeyHas := func(op redisOp) bool {
		return slices.ContainsFunc(keys, func(key string) bool { return r.byOp.has(op, key) })
	}
	switch access.op {
	case sendMessage:
		e.Kind = catalog.Publish
	case listPush:
		e.Kind = r.kindOfPush(keys[0]) // textsOf returns at least one text
		e.Confidence = Medium          // the kind is inferred from other commands
		allKeysAgree := every(keys, func(key string) bool { return r.kindOfPush(key) == e.Kind })
		if e.MayPublish() || !allKeysAgree {
			e.setMayPublish("the list may be a queue or a cache")
		}
	case listMoveTo:
		// A consumer moves a job to its list of work in progress, and later removes the job. That list is no queue.
		if anyKeyHas(listPop) && !anyKeyHas(listRemove) {
			e.setMayPublish("it moves a value onto a list that the module pops")
		}
	case sortedAdd:
		if anyKeyHas(sortedTake) {
			e.setMayPublish("the module takes members from the sorted set, which may be a queue")
		}
	case evalScript:
		script := access.key // EVAL has its script in the place of a key
		scripts := textFinder{graph: r.graph, accepts: valueflow.IsScript}.find(script, in)
		if isUnknown := len(scripts) == 0; isUnknown || slices.ContainsFunc(scripts, r.scriptMaySend) {
			e.setMayPublish("the script may send or queue a message")
		}
	}
}

// kindOfPush returns the effect of a push onto a list, by the program's other operations on that list:
//
//	LPUSH jobs …; BRPOP jobs                            // a queue: the program pops the list
//	LPUSH jobs …                                        // a queue: the list is left to other programs
//	LPUSH recent …; LTRIM recent 0 99; LRANGE recent …  // a cache: the program caps the list and reads it
//	LPUSH items …; LRANGE items …                       // undecided: another program may pop the list
func (r *redisKeys) kindOfPush(key string) catalog.Effect {
	// The program surely applies an operation to the list if the texts of the keys are equal.
	// It perhaps does so if they may be equal, as "jobs:" + id and "jobs:7" may.
	surely := func(op redisOp) bool { return r.byOp.has(op, key) }
	perhaps := func(op redisOp) bool { return r.byOp.mayHave(op, key) }

	leftToOthers := !perhaps(listRead) && !perhaps(listTrim)
	if surely(listPop) || leftToOthers {
		return catalog.Publish
	}
	// A cache is both read and capped. One of the two may rest on a similar key, but not both.
	mayBeReadAndCapped := perhaps(listRead) && perhaps(listPushAndTrim)
	isReadOrCapped := surely(listRead) || surely(listPushAndTrim)
	mayBeConsumed := perhaps(listPop) || perhaps(listReadAndTrim) // one value at a time, or in batches
	if mayBeReadAndCapped && isReadOrCapped && !mayBeConsumed {
		return catalog.CacheWrite
	}
	return mayPublish
}

// scriptMaySend reports whether a Lua script names a command that can send or queue a message.
func (r *redisKeys) scriptMaySend(script string) bool {
	isQuote := func(c rune) bool { return c == '"' || c == '\'' }
	return slices.ContainsFunc(strings.FieldsFunc(script, isQuote), func(word string) bool {
		switch redisOpOf(word) {
		case sendMessage, listPush:
			return true
		case sortedAdd:
			takesFromSomeSet := len(r.byOp[sortedTake]) > 0 // the script's keys are not compared
			return takesFromSomeSet
		}
		return false
	})
}
