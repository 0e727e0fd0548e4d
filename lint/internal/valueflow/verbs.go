package valueflow

import (
	"slices"
	"strings"
	"unicode"
)

// This file guesses the effect of a function from its name. The owner of a function is its import path and its receiver's type.

// Publishes reports whether the name of a library's function says that the function sends a message.
// A general verb, such as Send, counts only if the owner or the name is about messaging.
func Publishes(owner, name string) bool {
	name = strings.TrimPrefix(name, "Must")
	name = strings.TrimPrefix(name, "Async")
	if startsWithVerb(name, "Publish", "Produce", "Emit", "Enqueue", "Dispatch", "Broadcast") {
		return true
	}
	hasGeneralVerb := startsWithVerb(name, "Send", "Push", "Put", "Post", "Submit", "Fire")
	return hasGeneralVerb && IsMessaging(owner+" "+name)
}

// Sends reports whether a function sends a message, given that its package is known to publish.
// Sends accepts all verbs of [Publishes], and also vaguer verbs such as Notify.
func Sends(name string) bool {
	const messagingOwner = "broker" // passes IsMessaging, so the general verbs count
	return Publishes(messagingOwner, name) || startsWithVerb(name, "Notify", "Raise", "Announce", "Queue", "Track", "Trigger")
}

// Queues reports whether a function sends a message, given that nothing is known about its owner.
// Queues accepts only the three least ambiguous verbs of [Publishes].
func Queues(name string) bool { return startsWithVerb(name, "Publish", "Produce", "Enqueue") }

// IsMessaging reports whether a name refers to a broker, a queue or their messages.
func IsMessaging(name string) bool {
	name = strings.ToLower(name)
	name = strings.ReplaceAll(name, "business", "") // contains "bus"
	return containsAny(name, "event", "queue", "publish", "producer", "bus", "broker", "pubsub", "kafka", "mq", "topic", "messaging")
}

// Stores reports whether the name of a library's function says that the function
// changes data, and the function's owner is named for a database.
func Stores(owner, name string) bool {
	changesData := startsWithVerb(name, "Insert", "Upsert", "Create", "Update", "Replace", "Delete", "Remove",
		"Save", "Put", "Set", "Exec", "Execute", "Mutate", "Commit")
	if !changesData {
		return false
	}
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	words := strings.FieldsFunc(strings.ToLower(owner), isSeparator)
	return slices.ContainsFunc(words, isDatabaseWord)
}

func isDatabaseWord(word string) bool {
	switch word {
	case "orm", "database", "datastore", "store", "collection", "tx", "txn", "transaction",
		"aerospike", "bigtable", "couchbase", "etcd", "neo4j", "postgrest":
		return true
	}
	return strings.HasSuffix(word, "db") || containsAny(word, "sql", "cql", "mongo")
}

func containsAny(s string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(s, part) })
}

// startsWithVerb reports whether the first word of a name is one of the verbs: SendBatch starts with Send, but Sender does not.
func startsWithVerb(name string, verbs ...string) bool {
	for _, verb := range verbs {
		rest, hasPrefix := strings.CutPrefix(name, verb)
		wordContinues := rest != "" && unicode.IsLower(rune(rest[0]))
		if hasPrefix && !wordContinues {
			return true
		}
	}
	return false
}
