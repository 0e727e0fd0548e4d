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

// classify turns the cache write of a site into a publish, or a possible publish, if it sends or queues a message.
func (r *redisKeys) classify(s *Site, e *Effect) {
	command, isArgument := s.Roles[catalog.Command]
	isConstant := command.Kind == effects.Const && !strings.Contains(command.Text, sqltext.Hole)
	if isArgument && !isConstant {
		if slices.ContainsFunc(r.textsOf(command, s.In, 0), commandMaySend) {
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

func (r *redisKeys) classifyAccess(access redisAccess, in *Func, e *Effect) {
	keys := r.textsOf(access.key, in, 0)
	anyKeyHas := func(op redisOp) bool {
		return slices.ContainsFunc(keys, func(key string) bool { return r.byOp.has(op, key) })
	}
	switch access.op {
	case sendMessage:
		e.Kind = catalog.Publish
	case listPush:
		e.Kind, e.Confidence = r.kindOfPush(keys[0]), Medium
		allKeysAgree := every(keys, func(key string) bool { return r.kindOfPush(key) == e.Kind })
		if e.MayPublish() || !allKeysAgree {
			e.setMayPublish("the list may be a queue or a cache")
		}
	case listMoveTo:
		if anyKeyHas(listPop) && !anyKeyHas(listRemove) { // a consumer removes from its list of work in progress
			e.setMayPublish("it moves a value onto a list that the module pops")
		}
	case sortedAdd:
		if anyKeyHas(sortedTake) {
			e.setMayPublish("the module takes members from the sorted set, which may be a queue")
		}
	case evalScript:
		scripts := textFinder{r.graph, valueflow.IsScript}.find(access.key, in, 0)
		if len(scripts) == 0 || slices.ContainsFunc(scripts, r.scriptMaySend) {
			e.setMayPublish("the script may send or queue a message")
		}
	}
}

// kindOfPush returns the effect of a push onto a list. The list is a queue if the program pops it, or
// leaves it to other programs. It is a cache if the program reads it, and trims it after a push.
// Any other list is undecided: a list that is only read may be a queue that another program pops.
//
//	LPUSH jobs …; BRPOP jobs                            // a queue
//	LPUSH recent …; LTRIM recent 0 99; LRANGE recent …  // a cache
func (r *redisKeys) kindOfPush(key string) catalog.Effect {
	surely := func(op redisOp) bool { return r.byOp.has(op, key) }
	perhaps := func(op redisOp) bool { return r.byOp.mayHave(op, key) }

	leftToOthers := !perhaps(listRead) && !perhaps(listTrim)
	if surely(listPop) || leftToOthers {
		return catalog.Publish
	}
	readAndCapped := perhaps(listRead) && perhaps(listCap)
	oneIsSure := surely(listRead) || surely(listCap)
	consumed := perhaps(listPop) || perhaps(listDrain)
	if readAndCapped && oneIsSure && !consumed {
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
			return len(r.byOp[sortedTake]) > 0
		}
		return false
	})
}
