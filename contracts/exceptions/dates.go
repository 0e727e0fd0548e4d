package exceptions

import (
	"fmt"
	"time"

	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// graceDays is how long an exception may wait for the change it was filed for.
const graceDays = 14

// endOf returns the first instant after the day, in UTC.
func endOf(day time.Time) time.Time { return day.AddDate(0, 0, 1) }

// LatestExpiry is the last day of the second calendar quarter after the one in
// which the exception was decided (RFC: expiry within two quarters).
func LatestExpiry(decided time.Time) time.Time {
	quarter := (int(decided.Month()) - 1) / 3
	firstAfter := time.Month((quarter+3)*3 + 1)
	return time.Date(decided.Year(), firstAfter, 0, 0, 0, 0, 0, time.UTC)
}

// defaultExpiry is six months after a decision, or the end of that month if the month is too short.
func defaultExpiry(decided time.Time) time.Time {
	day := decided.AddDate(0, 6, 0)
	if day.Day() != decided.Day() {
		return day.AddDate(0, 0, -day.Day())
	}
	return day
}

// checkExpiry refuses a last day that an approval of today could not have.
func checkExpiry(expires, today time.Time, limits exceptionfile.Limits) error {
	if expires.Before(today) {
		return fmt.Errorf("expiry date %s is in the past: give a later one with --expires", format(expires))
	}
	if last := limits.Shorten(today, LatestExpiry(today)); expires.After(last) {
		return fmt.Errorf("expiry date %s is too late: the latest allowed is %s", format(expires), format(last))
	}
	return nil
}

// daysLeft counts the days from now's date to the last day: 0 on the day itself.
func daysLeft(expires, now time.Time) int { return dayNumber(expires) - dayNumber(now) }

// within words a number of days left.
func within(days int) string {
	switch days {
	case 0:
		return "today"
	case 1:
		return "tomorrow"
	}
	return fmt.Sprintf("in %d days", days)
}

// format prints a day; the zero time is no day.
func format(day time.Time) string {
	if day.IsZero() {
		return ""
	}
	return day.Format(time.DateOnly)
}
