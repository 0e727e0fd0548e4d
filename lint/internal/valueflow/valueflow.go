// Package valueflow names what lint's summaries record about stored functions and
// channels, for the linker that resolves them.
//
// A slot is a place that holds a function or a channel: a field, a package
// variable, a parameter or a result. A container shares the slot of its elements.
// A flow puts a function into a slot, or the contents of one slot into another.
package valueflow

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Tasks is the slot of functions without data parameters that are appended to a
// slice or sent on a channel: after-commit hooks and the jobs of a worker pool.
const Tasks = "tasks"

// Texts of local values.
const (
	Lookup    = "lookup"     // a map element; its parts are the map and the key
	Channel   = "chan "      // prefix of a new channel, followed by its position
	Element   = "element "   // prefix of an element of a list, followed by its position
	SkipHooks = "skip-hooks" // a GORM session that runs no hooks
)

// Param returns the slot of a parameter. The function is a key, or the signature
// of an interface method.
func Param(function string, index int) string { return function + "#" + strconv.Itoa(index) }

// Result returns the slot of a function's first result.
func Result(function string) string { return function + "#result" }

// IsParam reports whether a slot is that of a parameter.
func IsParam(slot string) bool {
	return strings.Contains(slot, "#") && !strings.HasSuffix(slot, Result(""))
}

// Texts returns the slot for the SQL statements and scripts that a field, a variable or
// a result holds. A flow into it has the text as its only argument.
func Texts(slot string) string { return "texts " + slot }

// IsScript reports whether a text is a Lua script that calls Redis or Valkey.
func IsScript(text string) bool {
	return strings.Contains(text, ".call(") || strings.Contains(text, ".pcall(")
}

// Publishes reports whether a library function's name says that it sends a
// message. A verb such as Send counts only if owner, the package and type, or the
// rest of the name is about messaging.
func Publishes(owner, name string) bool {
	name = strings.TrimPrefix(strings.TrimPrefix(name, "Must"), "Async")
	if startsWith(name, "Publish", "Produce", "Emit", "Enqueue", "Dispatch", "Broadcast") {
		return true
	}
	return startsWith(name, "Send", "Push", "Put", "Post", "Submit", "Fire") && IsMessaging(owner+" "+name)
}

// Sends reports whether a name is that of a publish, given that its package publishes.
func Sends(name string) bool {
	return Publishes("broker", name) || startsWith(name, "Notify", "Raise", "Announce", "Queue", "Track", "Trigger")
}

// Stores reports whether a library function's name says that it changes data, and its
// owner, the import path and type, is named for a database.
func Stores(owner, name string) bool {
	if !startsWith(name, "Insert", "Upsert", "Create", "Update", "Replace", "Delete", "Remove", "Save", "Put", "Set", "Exec", "Execute", "Mutate", "Commit") {
		return false
	}
	words := strings.FieldsFunc(strings.ToLower(owner), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return slices.ContainsFunc(words, func(word string) bool {
		return strings.HasSuffix(word, "db") || strings.Contains(word, "sql") || strings.Contains(word, "cql") || strings.Contains(word, "mongo") ||
			slices.Contains([]string{"orm", "database", "datastore", "store", "collection", "tx", "txn", "transaction",
				"aerospike", "bigtable", "couchbase", "etcd", "neo4j", "postgrest"}, word)
	})
}

// Queues reports whether a function's name alone says that it hands a message on.
func Queues(name string) bool { return startsWith(name, "Publish", "Produce", "Enqueue") }

// IsMessaging reports whether a name is that of a broker, a queue or their messages.
func IsMessaging(name string) bool {
	name = strings.ToLower(name)
	for _, word := range []string{"event", "queue", "publish", "producer", "bus", "broker", "pubsub", "kafka", "mq", "topic", "messaging"} {
		if strings.Contains(strings.ReplaceAll(name, "business", ""), word) {
			return true
		}
	}
	return false
}

// startsWith reports whether the first word of a name is one of the verbs.
func startsWith(name string, verbs ...string) bool {
	for _, verb := range verbs {
		if rest, ok := strings.CutPrefix(name, verb); ok && (rest == "" || !unicode.IsLower(rune(rest[0]))) {
			return true
		}
	}
	return false
}
