package main

import (
	"crypto/subtle"
	"net/http"
	"strings"
)

// operators admits the bearer tokens of a list such as "token=ann,token=bob" to the admin API.
// The function returns the caller's name, or "" to refuse the request.
func operators(tokens string) func(*http.Request) string {
	return func(r *http.Request) string {
		for pair := range strings.SplitSeq(tokens, ",") {
			token, name, _ := strings.Cut(pair, "=")
			if token != "" && subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+token)) == 1 {
				return name
			}
		}
		return ""
	}
}
