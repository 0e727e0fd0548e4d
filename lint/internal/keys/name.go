package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// This file classifies fields, parameters, headers and functions by their names.

// namesAttempt reports whether a name is that of a connection, a trace or a delivery.
// Another attempt may have another value.
func namesAttempt(name string) bool {
	name = name[strings.LastIndexByte(name, '.')+1:]
	name = strings.ReplaceAll(strings.ToLower(name), "-", "")
	words := []string{
		"remoteaddr", "remoteip", "clientip", "realip", "forwarded",
		"traceid", "traceparent", "tracecontext", "spanid", "correlationid", "xrequestid",
		"deliverytag", "receipthandle",
	}
	return name == "ip" || slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
}

func ofAttempt(name string) origins {
	return only(Doubtful, name+", which identifies an attempt and not the operation")
}

// namesChangingValue reports whether a name is that of a counter or a time that changes between attempts.
func namesChangingValue(name string) bool {
	switch strings.ToLower(name) {
	case "attempt", "attempts", "attemptcount", "attemptno", "attemptnumber", "retry", "retries", "retrycount", "tries",
		"deliverycount", "receivecount", "numdelivered", "updatedat", "now":
		return true
	}
	return false
}

func ofChangingValue(name string) origins {
	return only(Doubtful, name+", which may change between attempts")
}

// ofRequest returns the origin of a header, form value or path parameter that a site reads.
// A header identifies an operation only if its name says so.
func ofRequest(read *link.Site) origins {
	name := read.Roles[catalog.Key]
	isHeader := strings.Contains(read.Func, "Header")
	switch {
	case name.Kind != effects.Const || catalog.IsKeyName(name.Text):
		return only(Stable, "the request")
	case namesAttempt(name.Text):
		return ofAttempt(name.Text)
	case isHeader && !namesIdentifier(name.Text):
		return only(setting, "the header "+name.Text)
	}
	return only(Stable, "the request")
}

func namesIdentifier(header string) bool {
	header = strings.ToLower(header)
	suffixes := []string{"id", "key", "delivery", "reference"}
	return slices.ContainsFunc(suffixes, func(suffix string) bool { return strings.HasSuffix(header, suffix) })
}
