package coverage

import (
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/compat/rules/parse"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/git"
	lintrules "github.com/evctl/evctl/lint/rules"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// AllowForClone replaces the findings that an incomplete clone may have caused
// with one note. It is for the hook alone, since the pull request's check decides.
func AllowForClone(ctx context.Context, c *change.Change, r *report.Report) {
	lacksHistory := git.HasGaps(c.Repo) || c.BaseReplaced
	lacksFiles := git.HidesFiles(c.Repo)
	lacksCode := slices.ContainsFunc(r.Findings, needsAllCode) && git.IsSparse(ctx, c.Repo)
	r.Findings = slices.DeleteFunc(r.Findings, func(f evctl.Finding) bool {
		return lacksHistory && needsHistory(f) || lacksFiles && needsAllFiles(f) || lacksCode && needsAllCode(f)
	})
	lacksSchemas := (lacksHistory || lacksFiles) && slices.ContainsFunc(r.Families, hasContracts)
	comparedNothing := c.BaseReplaced && len(c.Edits) == 0
	if lacksSchemas || lacksCode || comparedNothing {
		r.Incomplete = strings.TrimSuffix(extentOfComparison(c)+"; the pull request's check compares the rest; "+r.Incomplete, "; ")
	}
}

func hasContracts(f report.Family) bool {
	return f.Counts["subjects"]+f.Counts["schemas"]+f.Counts["contracts"]+f.Counts["events"]+f.Counts["unchecked-files"] > 0
}

func extentOfComparison(c *change.Change) string {
	switch {
	case c.Repo.IsShallow():
		return "compared only what this shallow clone has"
	case git.IsPartial(c.Repo):
		return "compared only what this partial clone has"
	case c.BaseReplaced:
		return "compared only with HEAD, because this clone has no base branch (evctl check says how to get it)"
	}
	return "compared only what this sparse clone has"
}

// needsHistory reports whether a finding rests on version numbers, which a shortened history shifts.
func needsHistory(f evctl.Finding) bool {
	switch f.Rule {
	case contractrules.VersionUnknown.ID, contractrules.VersionRetired.ID, contractrules.ReadsUnknown.ID, registryrules.RetiredVersionRead.ID:
		return true
	case registryrules.InvalidSettings.ID:
		return f.Path == "/retired"
	case registryrules.NotChecked.ID:
		return f.Key == "deleted versions"
	}
	return finding.Family(f) == "envelope" || f.Rule == "exception/unused"
}

// needsAllFiles reports whether a missing file could have caused a finding. A break, a fault in
// a schema's own text and an unsafe call are evident from the files that were read.
func needsAllFiles(f evctl.Finding) bool {
	if f.Rule == parse.UnresolvedRef.ID {
		return true
	}
	return !accepted.CanCover(f.Rule) && !slices.Contains([]string{"parse", "schema", "lint"}, finding.Family(f))
}

func needsAllCode(f evctl.Finding) bool { return f.Rule == lintrules.Incomplete.ID }
