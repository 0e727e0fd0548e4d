// Package password finds the password of a URL without relying on a parser. A password with
// a character such as # or / makes a parser fail, or take a part of it for the port or
// the path, and the resulting error would print it.
package password

import (
	"net/url"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// span returns the password with its delimiters: from the first colon after the scheme
// to the last @. It is empty if there is none.
func span(address string) string {
	end := strings.LastIndexByte(address, '@')
	if end < 0 {
		return ""
	}
	scheme := regexp.MustCompile(`^[^:@]*:/+`).FindString(address[:end])
	if start := strings.IndexByte(address[len(scheme):end], ':'); start >= 0 {
		return address[len(scheme)+start : end+1]
	}
	return ""
}

// In reports whether an address, however malformed, may hold a password.
func In(address string) bool { return span(address) != "" }

// InHTTP reports whether an HTTP address has a user or may hold a password. After a
// well-formed host and port, an @ may be in the path or in the value of a query parameter.
func InHTTP(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || strings.HasSuffix(u.Host, ":") {
		return In(address)
	}
	key, _, _ := strings.Cut(u.RawQuery, "=")
	return u.User != nil || In(address) && strings.Contains(key+u.Fragment, "@")
}

// InURL is [In] for a text that may also be a path or a name, such as HEAD:order@2.json.
func InURL(text string) bool {
	return (strings.Contains(text, ":/") || strings.Contains(text, "//")) && In(text)
}

// Misread reports whether a URL parser would take a part of the password for the host,
// the path or the fragment. An @ in the value of a query parameter is no sign of that.
func Misread(address string) bool {
	before, query, _ := strings.Cut(address, "?")
	_, rest, _ := strings.Cut(before, "://")
	end := strings.IndexAny(rest, "/#")
	key, _, _ := strings.Cut(query, "=")
	return In(address) && (end >= 0 && strings.Contains(rest[end:], "@") || strings.Contains(key, "@"))
}

// EscapeAt percent-encodes each @ of a PostgreSQL URL, except the last one before the host. pgx ends the
// password at the first @, and would look up and print the rest as a host name. Any other text stays as it is.
func EscapeAt(address string) string {
	scheme, rest, isURL := strings.Cut(address, "://")
	if !isURL || scheme != "postgres" && scheme != "postgresql" {
		return address
	}
	escape := strings.NewReplacer("@", "%40").Replace
	end := strings.LastIndexByte(rest[:strings.IndexAny(rest+"/", "/?")], '@')
	if end < 0 {
		return escape(address)
	}
	return scheme + "://" + escape(rest[:end]) + "@" + escape(rest[end+1:])
}

// Hide masks in a message the passwords of those inputs that are URLs, also where the
// message quotes an input or has cleaned it as a path.
func Hide(message string, inputs []string) string {
	for _, input := range inputs {
		if InURL(input) {
			secret := span(input)
			for _, form := range []string{secret, strings.Trim(strconv.Quote(secret), `"`), path.Clean(secret)} {
				message = strings.ReplaceAll(message, form, ":***@")
			}
		}
	}
	return message
}

// Bare returns a URL without the parts that may hold a credential: its userinfo, query and fragment. Any other text stays as it is.
func Bare(text string) string {
	scheme, rest, isURL := strings.Cut(text, "://")
	if !isURL {
		return text
	}
	start, end := strings.LastIndexByte(rest, '@'), strings.IndexAny(rest+"?", "?#")
	switch {
	case start > end:
		return scheme + "://***"
	case start >= 0:
		return scheme + "://***" + rest[start:end]
	}
	return scheme + "://" + rest[:end]
}

// HideIn returns an error whose message is that of err, with the password of a URL masked.
func HideIn(err error, address string) error { return hidden{err, address} }

type hidden struct {
	error
	address string
}

func (h hidden) Error() string { return Hide(h.error.Error(), []string{h.address}) }
func (h hidden) Unwrap() error { return h.error }
