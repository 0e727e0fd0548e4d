package relay

import (
	"slices"
	"strings"
)

// This file guesses the purpose of tables, columns and functions from their names.
// A predicate namesX reports whether a name suggests X.

// lastName returns a name without its qualifiers: "Exec" for "sql.DB.Exec".
func lastName(qualified string) string { return qualified[strings.LastIndexByte(qualified, '.')+1:] }

// isOutboxTable reports whether a table holds an outbox's events by its name.
// The tables that coordinate its relays do not.
func isOutboxTable(table string) bool {
	return strings.Contains(table, "outbox") && !IsOwnTable(table) && !hasWord(table, "shard partition position state")
}

// hasWord reports whether a table's name has a word of the space-separated lists, or its plural.
// "outbox" counts as a separator, because OutboxLocks arrives as "outboxlocks".
func hasWord(table string, lists ...string) bool {
	isSeparator := func(r rune) bool { return r < 'a' || r > 'z' }
	parts := strings.FieldsFunc(strings.ReplaceAll(table, "outbox", "_"), isSeparator)
	words := strings.Fields(strings.Join(lists, " "))
	return slices.ContainsFunc(words, func(word string) bool {
		return slices.Contains(parts, word) || slices.Contains(parts, word+"s")
	})
}

// namesEvents reports whether a name is that of outgoing events.
func namesEvents(name string) bool {
	name = strings.ToLower(name)
	hasEventWord := containsAny(name, "event", "outbox", "outgoing", "unsent", "unpublished", "enqueue", "publish")
	return hasEventWord && !namesReceived(name)
}

// namesReceived reports whether a name is that of incoming events, or of records about events.
func namesReceived(name string) bool {
	return containsAny(name, "inbox", "processed", "consumed", "received", "dedup", "audit") || IsOwnTable(name)
}

// namesTime reports whether a column is named for a time, such as sent_at or relayedAt, but not format.
func namesTime(column string) bool {
	column = strings.ToLower(column)
	stem, endsInAt := strings.CutSuffix(column, "at")
	atIsOwnWord := strings.HasSuffix(stem, "_") || strings.HasSuffix(stem, "ed") || namesDone(stem)
	return (endsInAt && atIsOwnWord) || containsAny(column, "time", "date", "_on")
}

// namesPending reports whether the value of a state column leaves a row to be published.
func namesPending(state string) bool {
	state = strings.ToLower(state)
	isInitial := slices.Contains([]string{"", "null", "false", "0", "new", "ready"}, state)
	inProgress := strings.HasSuffix(state, "ing") || containsAny(state, "progress", "flight", "unsent", "unpub")
	return isInitial || inProgress || namesBookkeeping(state)
}

// IsOwnTable reports whether a table's name says that a relay keeps its own records there.
func IsOwnTable(table string) bool {
	const (
		failures     = "dead deadletter dlq retry retries attempt"
		archives     = "archive archived history"
		positions    = "offset cursor checkpoint"
		coordination = "lock lease bucket heartbeat"
	)
	return hasWord(table, failures, archives, positions, coordination)
}

// sameName reports whether two names of columns or fields differ in style only.
func sameName(a, b string) bool {
	return strings.EqualFold(strings.ReplaceAll(a, "_", ""), strings.ReplaceAll(b, "_", ""))
}

func isStateColumn(name string) bool { return containsAny(strings.ToLower(name), "status", "state") }

// namesDone reports whether a column or its value says that a row has been published, as sent_at does.
func namesDone(text string) bool {
	return containsAny(strings.ToLower(text), "sent", "published", "processed", "delivered", "dispatched", "completed", "done", "acked")
}

// namesBookkeeping reports whether a name is one of a claim, an attempt or a
// failure. Such a write leaves the row to be published.
func namesBookkeeping(text string) bool {
	return containsAny(strings.ToLower(text),
		"fail", "error", "dead", // failures
		"retry", "tries", "tried", "attempt", "next", "last", "available", "visible", "schedule", // attempts
		"claim", "lock", "reserve", "lease", "picked", "started", "heartbeat", // claims
		"updated", "modified", "created") // times that any row may have
}

// namesCleanup reports whether a name is that of the removal of old rows, as prune_outbox is.
func namesCleanup(text string) bool {
	return containsAny(strings.ToLower(text), "clean", "prune", "purge", "expire", "older", "retention")
}

func containsAny(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}
