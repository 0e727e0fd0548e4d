package link

import (
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// This file reads the command and the keys of a call to Redis or Valkey.

// A redisOp is an operation on a key.
type redisOp int

const (
	otherOp redisOp = iota

	listPush   // adds a value
	listPop    // takes a value out, and returns it
	listRead   // returns values, and leaves them in the list
	listTrim   // shortens the list
	listRemove // removes a value, which also trims the list
	listMoveTo // the key is the destination of a move
	// The next two combine several commands; see addCombinedOps.
	listReadAndTrim // one function reads and trims without a push, as a consumer of batches does
	listPushAndTrim // one function pushes and trims, which caps the length of the list

	sortedAdd
	sortedScan
	sortedRemove
	sortedTake // a pop, or a scan and a removal in one function

	evalScript  // the script stands in the place of the key
	sendMessage // to a stream or a channel

	redisOpCount
)

// redisOpOf returns the operation of a command on its first key.
func redisOpOf(command string) redisOp {
	switch strings.ToUpper(command) {
	case "LPUSH", "RPUSH", "LPUSHX", "RPUSHX":
		return listPush
	case "LPOP", "RPOP", "BLPOP", "BRPOP", "LMOVE", "BLMOVE", "RPOPLPUSH", "BRPOPLPUSH":
		return listPop
	case "LRANGE", "LINDEX":
		return listRead
	case "LTRIM":
		return listTrim
	case "LREM":
		return listRemove
	case "ZADD":
		return sortedAdd
	case "ZRANGE", "ZRANGEBYSCORE":
		return sortedScan
	case "ZREM":
		return sortedRemove
	case "ZPOPMIN", "ZPOPMAX", "BZPOPMIN", "BZPOPMAX":
		return sortedTake
	case "EVAL", "EVALSHA":
		return evalScript
	case "XADD", "PUBLISH", "SPUBLISH":
		return sendMessage
	}
	return otherOp
}

// popsSeveralKeys reports whether a command takes a list of keys, followed by a timeout.
func popsSeveralKeys(command string) bool {
	return command == "BLPOP" || command == "BRPOP" || strings.HasPrefix(command, "BZPOP")
}

// movesValue reports whether the second key of a command is the destination of a move.
func movesValue(command string) bool {
	return strings.HasSuffix(command, "LMOVE") || strings.HasSuffix(command, "POPLPUSH")
}

// A redisAccess is an operation of a command, with its key or script.
type redisAccess struct {
	op  redisOp
	key effects.Value
}

// redisAccesses returns the operation of a site on each of its keys.
func (s *Site) redisAccesses() []redisAccess {
	command, args := s.redisCommand()
	op := redisOpOf(command)
	if op == otherOp {
		return nil
	}
	var accesses []redisAccess
	for i, arg := range args {
		isKey := i == 0 || popsSeveralKeys(command)    // BLPOP first second
		isDestination := i == 1 && movesValue(command) // LMOVE source destination
		if isKey {
			accesses = append(accesses, redisAccess{op, arg})
		} else if isDestination {
			accesses = append(accesses, redisAccess{listMoveTo, arg})
		}
	}
	return accesses
}

// redisCommand returns the command of a site, and its arguments from the key on.
// The command is an argument, or the catalogue names it:
//
//	conn.Do("LPUSH", key, value)
//	client.LPush(ctx, key, value)
func (s *Site) redisCommand() (command string, args []effects.Value) {
	if name, ok := s.Roles[catalog.Command]; ok {
		command = strings.ToUpper(name.Text)
		args = s.argsFrom(name)[1:] // without the command itself
		if len(args) > 1 && popsSeveralKeys(command) {
			args = args[:len(args)-1] // without the timeout
		}
		return command, args
	}
	command = s.Notes[string(catalog.Command)]
	switch redisOpOf(command) {
	case otherOp:
		return "", nil
	case evalScript:
		script := s.Roles[catalog.Value]
		return command, []effects.Value{script}
	}
	return command, s.argsFrom(s.Roles[catalog.Key])
}

// argsFrom returns the site's arguments from a value on, or the value alone if it is no argument.
func (s *Site) argsFrom(first effects.Value) []effects.Value {
	for i, arg := range s.Args {
		if arg.Kind == first.Kind && arg.Text == first.Text && arg.Index == first.Index {
			return s.Args[i:]
		}
	}
	return []effects.Value{first}
}
