package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// CommitErrorIgnored reports a commit whose error is discarded.
var CommitErrorIgnored = evctl.Rule{
	ID:       "lint/commit-error-ignored",
	Severity: evctl.Error,
	Doc: `The error from committing a transaction is ignored.

A commit can fail because of a lost connection, a deferred constraint or a serialization conflict. Code that ignores the
error goes on to publish, acknowledge or report success for state that was never stored.

Return the commit error. In a deferred function, assign it to a named result.`,
}

func checkCommitErrorIgnored(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			commit := droppedCommit(s)
			if commit == nil {
				continue
			}
			finding := f.About(CommitErrorIgnored.At(s.Pos, "%s commits (%s) and ignores the error", f.Name, commit.Sink), commit)
			finding.Path = commit.Sink
			finding.Remedy = "return the commit error; in a deferred function, assign it to a named result"
			report(finding, commit.Confidence)
		}
	}
}

// droppedCommit returns the commit of a call site that discards its error, or nil.
// A call that also begins the transaction does not count: its error is about the whole operation.
//
//	_ = tx.Commit()
func droppedCommit(s *link.Site) *link.Effect {
	discardsError := s.Dropped
	if !discardsError || leadsTo(s, catalog.Begin) || onlyReads(s.In) {
		return nil
	}
	return firstEffect(s.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Commit && !isInCallback(e) })
}

// onlyReads reports whether a function reads data and makes no change. A failed commit then loses nothing.
func onlyReads(f *link.Func) bool {
	return anySiteLeadsTo(f.Sites, catalog.Read) && !slices.ContainsFunc(f.Sites, hasLastingEffect)
}
