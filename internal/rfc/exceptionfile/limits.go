package exceptionfile

import (
	"cmp"
	"net/url"
	"time"
)

// Limits are what a company demands of a new approval. The zero value demands nothing.
type Limits struct {
	MaxDays  int // from the decision to the last day
	NeedsURL bool
}

// And returns the stricter of each limit.
func (l Limits) And(other Limits) Limits {
	return Limits{min(cmp.Or(l.MaxDays, other.MaxDays), cmp.Or(other.MaxDays, l.MaxDays)), l.NeedsURL || other.NeedsURL}
}

// Shorten returns a last day, or an earlier one if MaxDays demands that.
func (l Limits) Shorten(decided, last time.Time) time.Time {
	if limit := decided.AddDate(0, 0, l.MaxDays); l.MaxDays > 0 && limit.Before(last) {
		return limit
	}
	return last
}

// RefusesURL reports whether a ticket is required, and the text is no web address.
func (l Limits) RefusesURL(text string) bool {
	u, err := url.Parse(text)
	return l.NeedsURL && (err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http")
}
