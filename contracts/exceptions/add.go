package exceptions

import (
	"errors"
	"fmt"
	"time"

	"github.com/evctl/evctl/internal/output/words"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// A Filing is a request for an exception.
type Filing struct {
	Rules  []string
	Match  Match
	Reason string
	Owner  string
	URL    string // optional
	Renews string // the id of the exception that this one follows; optional

	Waives    Description // optional
	ExpiresAt time.Time   // the last day that is asked for; optional
	// MaxDays and NeedsURL are org.max-exception-days and org.require-exception-url.
	MaxDays  int
	NeedsURL bool
}

// Renew fills a filing with the rules, match and description of the exception that it
// renews, which must be approved.
func (f *File) Renew(filing Filing) (Filing, error) {
	old := f.Find(filing.Renews)
	switch {
	case old == nil:
		return filing, fmt.Errorf("there is no valid exception %s", filing.Renews)
	case old.Decision != Approved:
		return filing, fmt.Errorf("%s is %s: only an approved exception can be renewed", old.ID, words.State(old.Decision))
	}
	filing.Rules, filing.Match, filing.Waives = old.Rules, old.Match, old.Waives
	return filing, nil
}

// Add files a pending exception at the end of the file named path, which it
// makes if need be, and returns the new id. Everything that is in the file
// stays as it is; the file is replaced as a whole or not at all, under a lock.
func Add(path string, filing Filing, now time.Time, resolve func(string) (string, bool)) (string, error) {
	limits := exceptionfile.Limits{MaxDays: filing.MaxDays, NeedsURL: filing.NeedsURL}
	if limits.RefusesURL(filing.URL) {
		return "", errors.New("org.require-exception-url demands a ticket: give its web address with --url")
	}
	if !filing.ExpiresAt.IsZero() {
		if err := checkExpiry(filing.ExpiresAt, startOf(now), limits); err != nil {
			return "", err
		}
	}
	request := exceptionfile.Request{Rules: filing.Rules, Match: filing.Match.stored(),
		Waives: filing.Waives.stored(), ExpiresAt: format(filing.ExpiresAt),
		Reason: filing.Reason, Owner: filing.Owner, URL: filing.URL, Renews: filing.Renews}
	return exceptionfile.Append(path, request, now, func(text []byte) (*File, error) { return Parse(path, text, resolve) })
}
