package exceptions

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/filelock"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// A Ruling is what the approvers say about a pending exception.
type Ruling struct {
	Decision  Decision // Approved or Denied
	Approver  string
	ExpiresAt time.Time // of an approval; zero means the day that was asked for, or else six months
	Approvers []string  // who may decide
	// MaxDays and NeedsURL are org.max-exception-days and org.require-exception-url.
	MaxDays  int
	NeedsURL bool
}

const missingURL = "%s names no ticket, which org.require-exception-url demands: set its url to the ticket's web address"

// Decide writes a ruling into the file named path and returns the exception as
// it is then. Only a pending exception can be decided, by an approver other
// than its owner. Lines about anything else stay as they are.
func Decide(path, id string, ruling Ruling, now time.Time, resolve func(string) (string, bool)) (Exception, error) {
	unlock, err := filelock.Lock(path)
	if err != nil {
		return Exception{}, err
	}
	defer unlock()
	old, err := os.ReadFile(path)
	if err != nil {
		return Exception{}, err
	}
	text, e, err := decide(path, string(old), id, ruling, now, resolve)
	if err != nil {
		return Exception{}, err
	}
	return e, atomicfile.Write(path, []byte(text), 0o644)
}

func decide(name, text, id string, ruling Ruling, now time.Time, resolve func(string) (string, bool)) (string, Exception, error) {
	file, editor, err := openEditor(name, text, resolve)
	if err != nil {
		return "", Exception{}, err
	}
	e := file.Find(id)
	if e == nil {
		return "", Exception{}, fmt.Errorf("there is no valid exception %s", id)
	}
	requested := editor.entries[id].Get("expires_at").Text()
	isMalformed := requested != "" && e.ExpiresAt.IsZero()
	if err := e.decide(ruling, now); err != nil {
		return "", Exception{}, err
	}
	replacesDate := e.Decision == Approved && !ruling.ExpiresAt.IsZero()
	if isMalformed && !replacesDate {
		return "", Exception{}, fmt.Errorf("expires_at of %s is %q, which is not a valid date: correct it, or approve with --expires", id, requested)
	}
	editor.set(id, "decision", string(e.Decision))
	editor.set(id, "decided_at", format(e.DecidedAt))
	editor.set(id, "approver", strconv.Quote(e.Approver))
	if e.Decision == Approved {
		editor.set(id, "expires_at", format(e.ExpiresAt))
	}
	if text, err = editor.result(); err != nil {
		return "", Exception{}, err
	}
	return text, *e, verify(name, text, file.Exceptions, len(file.faults), resolve)
}

// decide applies a ruling that the rules about exceptions would let count.
func (e *Exception) decide(r Ruling, now time.Time) error {
	today := startOf(now)
	refused := exceptionfile.Approval{ID: e.ID, Owner: e.Owner, Approver: r.Approver}.MayDecide(r.Approvers)
	switch state := e.State(now); {
	case state == string(Denied) || state == Closed:
		return fmt.Errorf("%s is %s: file a new exception", e.ID, state)
	case state != string(Pending):
		return fmt.Errorf("%s is already %s: to get more time, file a renewal with evctl exceptions add --renews", e.ID, state)
	case refused != nil:
		return refused
	case today.Before(e.FiledAt):
		return fmt.Errorf("%s was filed on %s, which is in the future", e.ID, format(e.FiledAt))
	}
	e.Decision, e.DecidedAt, e.Approver = r.Decision, today, r.Approver
	if r.Decision != Approved {
		return nil
	}
	limits := exceptionfile.Limits{MaxDays: r.MaxDays, NeedsURL: r.NeedsURL}
	if limits.RefusesURL(e.URL) {
		return fmt.Errorf(missingURL, e.ID)
	}
	e.ExpiresAt = cmp.Or(r.ExpiresAt, e.ExpiresAt, limits.Shorten(today, defaultExpiry(today)))
	return checkExpiry(e.ExpiresAt, today, limits)
}
