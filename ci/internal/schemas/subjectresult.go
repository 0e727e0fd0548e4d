package schemas

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/registry/dir"
)

// A subjectResult is the result for one subject.
type subjectResult struct {
	subject  string
	findings []evctl.Finding
	asked    []decide.Question // that gave the findings
	passed   []passed          // new versions without an error
	rests    []string          // exceptions that retired versions rest on
	gaps     []check.Gap       // new versions that could not be compared
	skipped  []int             // published versions that never loaded
	replaced string            // see dir.Registry.Replaced
	schemas  int               // versions checked
	versions int               // versions they were compared with
	cached   int               // of schemas, those answered from the cache
	// introduced holds the fingerprints that the change causes although their version
	// numbers may be those of an older finding: see markIntroduced.
	introduced []string
	notes      []string
	remote     []*evctl.Schema // the remote registry's versions
	known      []*evctl.Schema // git's, and the new ones that the remote registry has
	fresh      bool            // the change brings a version
	unreadable bool            // the remote registry cannot give the subject, which askRemote reports
}

// passed is a version that passes, and what a reader that rejects unknown
// fields would say of it, if that was asked.
type passed struct {
	schema *evctl.Schema
	fresh  bool // the change brings it; else it is published already
	strict []evctl.Finding
	// compareFully is set if the comparison has left out old findings.
	compareFully func(context.Context) (decide.Answer, error)
}

// join adds the results of the same subject under other settings, and reports whether a finding is new or graver.
func (j *subjectResult) join(other subjectResult) (more bool) {
	for _, f := range other.findings {
		switch at := slices.IndexFunc(j.findings, func(own evctl.Finding) bool { return own.ID() == f.ID() }); {
		case at < 0:
			j.findings = append(j.findings, f)
			more = true
		case f.Severity > j.findings[at].Severity:
			j.findings[at], more = f, true
		}
	}
	j.introduced = append(j.introduced, other.introduced...)
	j.asked = append(j.asked, other.asked...)
	j.gaps = append(j.gaps, other.gaps...)
	return more
}

// add records the answer about one version.
func (j *subjectResult) add(q decide.Question, answer decide.Answer, fresh bool) {
	j.schemas++
	j.asked = append(j.asked, q)
	j.fresh = j.fresh || fresh
	j.skipped = append(j.skipped, answer.Skipped...)
	if answer.Unchecked != "" && fresh {
		j.gaps = append(j.gaps, check.Gap{File: q.New.File, Family: "compat", Subject: j.subject, Cause: answer.Unchecked})
	}
	if answer.Cached {
		j.cached++
	}
	if len(q.Mode.Directions()) > 0 && answer.Verdict != evctl.Invalid {
		j.count(q, answer, fresh)
	}
	j.findings = append(j.findings, answer.Findings...)
	if !decide.HasError(answer.Findings) {
		j.passed = append(j.passed, passed{schema: q.New, fresh: fresh, strict: answer.Strict})
	}
}

// count adds the versions that were compared, and warns of a change that has none because
// all were skipped.
func (j *subjectResult) count(q decide.Question, answer decide.Answer, fresh bool) {
	compared := -len(answer.Skipped)
	for _, old := range slices.Concat(q.Old, q.Remote) {
		if !old.Retired {
			compared++
		}
	}
	j.versions += compared
	if fresh && compared == 0 && len(answer.Skipped) > 0 {
		j.gaps = append(j.gaps, check.Gap{File: q.New.File, Family: "compat", Subject: j.subject, Unavoidable: true,
			Cause:  "no published version of " + j.subject + " is a valid schema, so the change was compared with nothing",
			Remedy: "check manually that the change fits the events in use; later changes are compared with this version"})
	}
}

// addAgainst records the breaks of a published content that has no number, and names that content.
func (j *subjectResult) addAgainst(state dir.State, answer decide.Answer) {
	j.versions++
	for _, f := range answer.Findings {
		if f.Old == nil && len(f.Breaks) == 0 {
			continue
		}
		f = comparedWith(f, fmt.Sprintf("%s of commit %.7s", state.File, state.Commit))
		j.introduced = append(j.introduced, f.ID())
		if !slices.ContainsFunc(j.findings, func(o evctl.Finding) bool { return o.ID() == f.ID() }) {
			j.findings = append(j.findings, f)
		}
	}
}

// addUnnumbered records an answer about a content that no registry is to get.
func (j *subjectResult) addUnnumbered(q decide.Question, answer decide.Answer, fresh bool) {
	passed := j.passed
	j.add(q, answer, fresh)
	j.passed = passed
}
