package link

import (
	"slices"
	"strings"
)

// This file holds the heuristics that judge code by its names.

// trimImportPath shortens a full name to its package's name and the rest: a/b/orders.Repo becomes orders.Repo.
func trimImportPath(name string) string { return name[strings.LastIndexByte(name, '/')+1:] }

// unqualified returns the part of a name after the last dot: orders.Repo.Create becomes Create.
func unqualified(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

// qualifier returns the part of a name before the last dot: orders.Repo.Create becomes orders.Repo.
func qualifier(name string) string { return name[:max(strings.LastIndexByte(name, '.'), 0)] }

// mentions reports whether the unqualified name contains one of the lower-case words, in any case.
func mentions(name string, words ...string) bool {
	name = strings.ToLower(unqualified(name))
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
}

// isPublishName reports whether a function is named for publishing.
func isPublishName(name string) bool {
	return mentions(name, "publish", "produce", "emit", "enqueue", "dispatch", "broadcast")
}

// isSendName reports whether a function is named for publishing, or for sending of any kind.
func isSendName(name string) bool { return isPublishName(name) || mentions(name, "send", "notify") }

// isBrokerName reports whether a type is named for delivering messages.
func isBrokerName(name string) bool {
	return mentions(name,
		"queue", "publisher", "producer", "bus", "broker", "pubsub", "sender", "emitter", "stream", "messag")
}

// isWriteName reports whether a function is named for changing data.
func isWriteName(name string) bool {
	return mentions(name,
		"create", "save", "insert", "update", "upsert", "delete", "store", "remove", "add", "put", "persist")
}

// isStoreName reports whether a type is named for storing data.
func isStoreName(name string) bool {
	return mentions(name,
		"repo", "repository", "store", "storage", "dao", "querier", "queries", "db", "database", "persistence")
}

// isOutboxName reports whether a table, type, field or function is named for an outbox.
func isOutboxName(name string) bool {
	name = strings.ReplaceAll(strings.ToLower(name), "_", "")
	return strings.Contains(name, "outbox") || strings.Contains(name, "transactionalmessage")
}

// isOutboxCode reports whether a full name is named for an outbox, from its package's name on.
func isOutboxCode(fullName string) bool { return isOutboxName(trimImportPath(fullName)) }

// isBookkeepingTable reports whether a table is named for recording duplicates or limits.
func isBookkeepingTable(table string) bool {
	return isTableNamed(table,
		"inbox", "idempotency", "idempotent", "dedup", "dedupe", "deduplication", "processedmessage", "processedevent",
		"ratelimit", "ratelimiter", "throttle", "quota", "counter")
}

// isTableNamed reports whether a word of a table's name, or two adjacent words, spell one of the terms.
// The term ratelimit matches api_rate_limits.
func isTableNamed(table string, terms ...string) bool {
	words := strings.FieldsFunc(table, func(r rune) bool { return r < 'a' || r > 'z' })
	for i, word := range words {
		compound := word
		if i+1 < len(words) {
			compound += words[i+1]
		}
		for _, term := range terms {
			if spellsTerm(word, term) || spellsTerm(compound, term) {
				return true
			}
		}
	}
	return false
}

// spellsTerm reports whether a word is the term or its plural. The name of a model has no
// separators, so a noun for its rows may follow the term: idempotencykey.
func spellsTerm(word, term string) bool {
	rest, ok := strings.CutPrefix(word, term)
	if !ok {
		return false
	}
	switch strings.TrimSuffix(rest, "s") {
	case "", "key", "record", "entry", "message", "event", "model":
		return true
	}
	return false
}
