package accepted

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/files/filelock"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
	"github.com/evctl/evctl/internal/schema/contentdigest"
)

// RecordsOf returns the records of findings, sorted and without duplicates.
func RecordsOf(findings []evctl.Finding) []Record {
	var records []Record
	for _, f := range findings {
		records = append(records, Record{f.ID(), f.Rule, f.Subject, match.ScopeOf(f).Breaks, f.Digest, f.Identity})
	}
	slices.SortFunc(records, func(a, b Record) int {
		return cmp.Or(strings.Compare(a.Subject, b.Subject), strings.Compare(a.Rule, b.Rule), strings.Compare(a.String(), b.String()))
	})
	return slices.CompactFunc(records, func(a, b Record) bool { return a.String() == b.String() })
}

// String returns the record in YAML. A quoted Go string is a YAML double-quoted scalar.
func (r Record) String() string {
	text := fmt.Sprintf("{subject: %q, rule: %s, fingerprint: %q, breaks: %s, digest: %q",
		r.Subject, r.Rule, r.Fingerprint, strings.ReplaceAll(fmt.Sprint(r.Breaks), " ", ", "), r.Digest)
	if r.Identity != "" {
		text += fmt.Sprintf(", identity: %q", r.Identity)
	}
	return text + "}"
}

// Write adds an entry to the repository, and sets its ID and File. The id is made of the
// content, which names the base commit, so that no other change chooses it.
func Write(cfg *config.Config, e *Entry, base string, now time.Time) error {
	text := fmt.Sprintf("# An intended break, recorded by evctl accept. It covers only these findings, and never expires.\n"+
		"version: 1\nreason: %q\naccepted_at: %s\n", e.Reason, day(now))
	if base != "" {
		text += fmt.Sprintf("base: %q\n", base)
	}
	if e.Decision != "" {
		text += fmt.Sprintf("owner: %q\ndecision: %s\n", e.Owner, e.Decision)
	}
	var records strings.Builder
	for _, r := range e.Records {
		fmt.Fprintf(&records, "  - %s\n", r)
	}
	text += "findings:\n" + records.String()
	e.ID = "AB-" + contentdigest.Sum(text)[:8]
	e.File = path.Join(Folder(cfg), e.ID+".yaml")
	if _, faults := Parse(e.File, []byte(text)); len(faults) > 0 {
		return fmt.Errorf("the entry was not written, because it could not be read back: %s", faults[0].Message)
	}
	if err := os.MkdirAll(cfg.Path(Folder(cfg)), 0o755); err != nil {
		return atomicfile.Failed(e.File, err)
	}
	return atomicfile.Failed(e.File, atomicfile.Write(cfg.Path(e.File), []byte(text), 0o644))
}

// Decide writes a ruling into a pending entry. The other lines of the file stay as they are.
func Decide(cfg *config.Config, e *Entry, ruling exceptions.Ruling, now time.Time) error {
	if !ruling.ExpiresAt.IsZero() {
		return errors.New("an accepted break never expires: remove --expires")
	}
	if e.Decision != exceptions.Pending {
		return fmt.Errorf("%s is %s, not pending", e.ID, e.State())
	}
	if err := (exceptionfile.Approval{ID: e.ID, Owner: e.Owner, Approver: ruling.Approver}).MayDecide(cfg.Org.Approvers); err != nil {
		return err
	}
	unlock, err := filelock.Lock(cfg.Path(e.File))
	if err != nil {
		return err
	}
	defer unlock()
	old, err := confined.ReadFile(cfg.Root, cfg.Path(e.File))
	if err != nil {
		return err
	}
	lines := []string{"decision: " + string(ruling.Decision), "decided_at: " + day(now), "approver: " + strconv.Quote(ruling.Approver)}
	pending := regexp.MustCompile(`(?m)^decision:[ \t]*["']?pending["']?`)
	text := pending.ReplaceAllLiteral(old, []byte(strings.Join(lines, exceptionfile.Newline(string(old)))))
	if after, _ := Parse(e.File, text); after == nil || !pending.Match(old) || after.Decision != ruling.Decision {
		return fmt.Errorf("cannot edit %s: it needs the line \"decision: pending\", and no other key of a decision", e.File)
	}
	return atomicfile.Write(cfg.Path(e.File), text, 0o644)
}
