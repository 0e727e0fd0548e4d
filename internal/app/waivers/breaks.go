package waivers

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/words"
	"github.com/evctl/evctl/internal/output/wrap"
)

// A Break is an accepted break in a listing.
type Break struct {
	*accepted.Entry
	Author string // who committed the entry; empty if git does not tell
}

// ReadBreaks returns the accepted breaks of the work tree, oldest first, and what is
// wrong with the malformed entries.
func ReadBreaks(cfg *config.Config) (breaks []Break, faults []evctl.Finding, err error) {
	set, err := accepted.Read(confined.Dir(cfg.Root), accepted.Folder(cfg))
	if err != nil {
		return nil, nil, err
	}
	for _, e := range set.Entries {
		breaks = append(breaks, Break{Entry: e})
	}
	slices.SortStableFunc(breaks, func(a, b Break) int { return cmp.Compare(a.AcceptedAt, b.AcceptedAt) })
	return breaks, set.Faults, nil
}

// AddAuthors sets the authors of breaks from git's history.
func AddAuthors(ctx context.Context, cfg *config.Config, breaks []Break) error {
	if len(breaks) == 0 {
		return nil
	}
	repo, err := git.Open(ctx, cfg.Root, git.Offline)
	if err != nil {
		return err
	}
	defer repo.Close()
	authors, err := git.Adders(ctx, repo, accepted.Folder(cfg))
	for i, b := range breaks {
		breaks[i].Author = authors[b.File]
	}
	return err
}

// Overdue returns the breaks that have waited too long for a decision. It modifies breaks.
func Overdue(breaks []Break, now time.Time, calendar exceptions.Calendar) []Break {
	return slices.DeleteFunc(breaks, func(b Break) bool {
		filed, _ := time.Parse(time.DateOnly, b.AcceptedAt) // checked when the entry was read
		return b.Decision != exceptions.Pending || calendar.BusinessDays(filed, now) <= exceptions.DecisionDays
	})
}

// writeBreaks writes breaks as a table, or nothing if there are none.
func writeBreaks(w io.Writer, breaks []Break) error {
	table := wrap.NewTable(w)
	if len(breaks) > 0 {
		escape.Row(table, "ACCEPTED BREAK", "STATE", "SUBJECTS", "FINDINGS", "AUTHOR", "DATE", "REASON")
	}
	for _, b := range breaks {
		escape.Row(table, b.ID, words.State(b.State()), subjectCell(b.Subjects()), strconv.Itoa(len(b.Records)), cmp.Or(b.Author, "-"), b.AcceptedAt, strings.Join(strings.Fields(b.Reason), " "))
	}
	return table.Flush()
}

// maxSubjects limits a cell: the break of a shared file names every importer.
const maxSubjects = 3

func subjectCell(names []string) string {
	if more := len(names) - maxSubjects; more > 0 {
		return strings.Join(names[:maxSubjects], ",") + " and " + strconv.Itoa(more) + " more"
	}
	return strings.Join(names, ",")
}
