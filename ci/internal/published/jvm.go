package published

import (
	"context"
	"slices"
	"time"

	"github.com/evctl/evctl"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// A Lint connects a check with published results of JVM lint. The zero value does nothing.
type Lint struct {
	Record func(JVM) // gets the result of an analysis
	Given  *JVM      // takes the place of the analysis
}

type lintKey struct{}

// In returns a context that carries l. The options of package ci are for users, and cannot hold l.
func (l Lint) In(ctx context.Context) context.Context { return context.WithValue(ctx, lintKey{}, l) }

// LintOf returns the Lint that a context carries, or the zero value.
func LintOf(ctx context.Context) Lint {
	l, _ := ctx.Value(lintKey{}).(Lint)
	return l
}

// JVM is the result of lint on the class files of one commit.
type JVM struct {
	Commit     string    `json:"commit"`
	Time       time.Time `json:"time"`
	Findings   []Finding `json:"findings,omitempty"`
	Outboxes   []string  `json:"outboxes,omitempty"` // see codefacts.Facts.JVMOutboxes
	Analysed   int       `json:"analysed"`           // source files
	Unanalysed []string  `json:"unanalysed,omitempty"`

	// Outdated says why the absence of a finding proves nothing; empty if it does. Findings stand.
	Outdated string `json:"-"`
}

// HasFindings reports whether a result, which may be nil, has findings other than gaps in the analysis.
// Such findings stand although the configuration turns JVM lint off.
func (j *JVM) HasFindings() bool {
	return j != nil && slices.ContainsFunc(j.Findings, func(f Finding) bool { return f.Rule != lintrules.Incomplete.ID })
}

// A Finding is one of lint, with the fields that exceptions and the baseline match and that other reports leave out.
type Finding struct {
	evctl.Finding
	Key            string   `json:"key,omitempty"`
	Site           string   `json:"site,omitempty"`
	Exempt         string   `json:"exempt,omitempty"`
	FormerIDs      []string `json:"formerIds,omitempty"`
	FormerPaths    []string `json:"formerPaths,omitempty"`
	FormerSubjects []string `json:"formerSubjects,omitempty"`
	Extended       bool     `json:"extended,omitempty"` // see jvm.Result.Extended
}

// Pack prepares a finding for a report.
func Pack(f evctl.Finding, extended bool) Finding {
	return Finding{f, f.Key, f.Site, f.Exempt, f.FormerIDs, f.FormerPaths, f.FormerSubjects, extended}
}

// Unpack reverses [Pack].
func (p Finding) Unpack() evctl.Finding {
	f := p.Finding
	f.Key, f.Site, f.Exempt = p.Key, p.Site, p.Exempt
	f.FormerIDs, f.FormerPaths, f.FormerSubjects = p.FormerIDs, p.FormerPaths, p.FormerSubjects
	return f
}

// update returns the next result, with the earlier findings in the files that it has not analysed. Either may be nil.
func (j *JVM) update(next *JVM) *JVM {
	if next == nil {
		return j
	}
	if j == nil {
		return next
	}
	merged := *next
	merged.Findings = slices.Clone(next.Findings)
	for _, f := range j.Findings {
		isGap := f.Rule == lintrules.Incomplete.ID
		isUnread := slices.Contains(next.Unanalysed, f.Position.File)
		isRepeated := slices.ContainsFunc(next.Findings, func(n Finding) bool { return n.Unpack().ID() == f.Unpack().ID() })
		if isUnread && !isGap && !isRepeated {
			merged.Findings = append(merged.Findings, f)
		}
	}
	return &merged
}
