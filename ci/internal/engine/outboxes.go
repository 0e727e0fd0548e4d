package engine

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/match"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// followOutboxes moves the base branch's finding about an outbox that nothing empties to the function
// that reads the outbox now. The fault belongs to the table, which is the finding's path.
func (b *baseBranch) followOutboxes(found []evctl.Finding) {
	isNeverEmptied := func(f evctl.Finding) bool { return f.Rule == lintrules.OutboxNeverEmptied.ID }
	before, after := finding.Filter(found, isNeverEmptied), finding.Filter(b.own.Code.Findings(), isNeverEmptied)
	added := slices.DeleteFunc(slices.Clone(after), match.NewIndex(before).Mentions)
	for _, was := range slices.DeleteFunc(before, match.NewIndex(after).Mentions) {
		at := slices.IndexFunc(added, func(f evctl.Finding) bool { return f.Path == was.Path })
		for i, f := range found {
			switch {
			case at < 0 || f.Position != was.Position:
			case isNeverEmptied(f):
				found[i].Subject, found[i].Key = added[at].Subject, added[at].Key
			case f.Rule == "rfc/rly-002":
				found[i].Path = added[at].Subject
			}
		}
	}
}
