package published

import (
	"slices"
	"time"

	"github.com/evctl/evctl"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// Options connect a check with the dashboard and its published evidence. The zero value does nothing.
type Options struct {
	RecordJVM func(JVM) // gets the result of JVM lint
	GivenJVM  *JVM      // takes the place of JVM lint
	CapAge    bool      // no passed test counts for longer than the default age, whatever its contract allows

	RecordUnread func([]string)                  // gets the sources that lint has not read
	RecordOrigin func(*evctl.Finding, time.Time) // gets each open break, and the time of the commit that introduced it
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
	return j != nil && slices.ContainsFunc(j.Findings, func(f Finding) bool { return f.Rule != lintrules.Incomplete.ID && f.Rule != lintrules.NotAnalysed.ID })
}

// A Finding is one of lint, with the fields that exceptions and the baseline match and that other reports leave out.
type Finding struct {
	evctl.Finding
	Key            string   `json:"key,omitempty"`
	Site           string   `json:"site,omitempty"`
	Exempt         string   `json:"exempt,omitempty"`
	FormerRule     string   `json:"formerRule,omitempty"`
	FormerIDs      []string `json:"formerIds,omitempty"`
	FormerPaths    []string `json:"formerPaths,omitempty"`
	FormerSubjects []string `json:"formerSubjects,omitempty"`
	Extended       bool     `json:"extended,omitempty"` // see jvm.Result.Extended
}

// Pack prepares a finding for a report.
func Pack(f evctl.Finding, extended bool) Finding {
	return Finding{f, f.Key, f.Site, f.Exempt, f.FormerRule, f.FormerIDs, f.FormerPaths, f.FormerSubjects, extended}
}

// Unpack reverses [Pack].
func (p Finding) Unpack() evctl.Finding {
	f := p.Finding
	f.Key, f.Site, f.Exempt, f.FormerRule = p.Key, p.Site, p.Exempt, p.FormerRule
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
