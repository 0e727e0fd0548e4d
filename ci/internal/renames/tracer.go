// Package renames follows findings about code through renamed functions and moved packages.
//
// A fingerprint has the names of a function and its callees. The package pairs the declarations
// that a commit removes with those that it adds, and computes the fingerprint under the former
// names. It never analyses old code. A copy has no former name, since its original stays.
package renames

import (
	"cmp"
	"context"
	"io/fs"
	"path"
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/schema/discover"
)

// A Tracer finds the names that code had before a change, and in the history before that.
type Tracer struct {
	Change     *change.Change
	Config     *config.Config
	Exceptions *exceptions.File // may be nil
	NoHistory  bool             // follow only the change itself

	// Successors has, by each former fingerprint that was found, the subject that the finding has now.
	Successors map[string]string

	mu      sync.Mutex
	own     *Step
	steps   map[string]*Step // by commit
	start   string           // the last commit that is too old to matter
	sites   map[string]bool  // of the findings that Trace was last given
	waivers *waivers
	err     error
}

// Err says why the history was not read to the end. Findings then count as new, and a waiver
// without a finding may still be in use.
func (t *Tracer) Err() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.err
}

// IsAboutCode reports whether the fingerprint of a finding may have names of code.
func IsAboutCode(f evctl.Finding) bool {
	return finding.Family(f) == "lint" || finding.Family(f) == "rfc" && isCode(f.Position.File)
}

// OfChange returns the renames of the change itself.
func (t *Tracer) OfChange() *Step {
	if t.own == nil {
		t.own = newStep(t.Change.Ancestor.Files, t.Change.Unmerged(), t.Change.Edits)
	}
	return t.own
}

// Trace gives former names to each finding about code that a waiver may know by such a name.
func (t *Tracer) Trace(ctx context.Context, found []evctl.Finding) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.Change.Ancestor.Commit == "" || !slices.ContainsFunc(found, IsAboutCode) {
		return
	}
	if t.waivers == nil {
		name := t.Config.BaselineFile()
		known, _ := baseline.Parse(name, discover.Read(t.Change.Head.Files, name)) // the gate reports the error
		t.waivers, t.Successors = newWaivers(known, t.Exceptions), map[string]string{}
	}
	var open []*trail
	t.sites = map[string]bool{}
	for i, f := range found {
		t.sites[match.Site(f)] = true
		if IsAboutCode(f) && t.waivers.mayKnowOtherwise(f) {
			open = append(open, &trail{&found[i], append(codefacts.Spelled(f), f), slices.Clone(f.Values), foldersOf(f)})
		}
	}
	if len(open) > 0 {
		open = t.stepBack(open, t.OfChange())
	}
	if len(open) > 0 && !t.NoHistory {
		t.err = cmp.Or(t.err, t.followHistory(ctx, open))
	}
}

// A trail is a finding, with the names and folders that it had at one commit.
type trail struct {
	*evctl.Finding
	forms           []evctl.Finding
	values, folders []string
}

func foldersOf(f evctl.Finding) []string {
	folders := []string{path.Dir(f.Position.File)}
	for _, r := range f.Related {
		if isCode(r.File) && fs.ValidPath(r.File) {
			folders = appendNew(folders, path.Dir(r.File))
		}
	}
	return folders
}

// stepBack takes trails to before a step, and returns those that no waiver names yet.
func (t *Tracer) stepBack(open []*trail, s *Step) []*trail {
	if len(s.back)+len(s.backCalls)+len(s.origins) == 0 {
		return open
	}
	for _, f := range open {
		f.folders = s.WithOrigins(f.folders)
		for i, form := range f.forms {
			was := s.back.inFinding(form)
			f.forms[i] = was
			if was.ID() != form.ID() {
				t.addFormer(f, was)
			}
			for _, other := range s.backCalls.variants(was) {
				if id := other.ID(); t.waivers.scopes[match.Target{Rule: other.Rule, Name: id}] != nil && !t.sites[id] {
					t.addFormer(f, other)
				}
			}
			// This call may have kept its names, so both forms stay. A call that still has the other form keeps its waiver to itself.
			if other := s.backCalls.inCall(was); other.Key != was.Key && !t.sites[other.ID()] {
				f.forms = append(f.forms, other)
				t.addFormer(f, other)
			}
		}
		for i, value := range f.values { // the handler that fails KEY-001
			if f.values[i] = s.back.inText(value); f.values[i] != value {
				f.Excerpts = map[string]string{f.Values[i]: f.values[i]}
			}
		}
	}
	return slices.DeleteFunc(open, func(f *trail) bool { return !t.waivers.mayKnowOtherwise(*f.Finding) })
}

func (t *Tracer) addFormer(f *trail, was evctl.Finding) {
	f.FormerIDs = appendNew(f.FormerIDs, was.ID())
	f.FormerSubjects = appendNew(f.FormerSubjects, was.Subject)
	f.FormerPaths = appendNew(f.FormerPaths, was.Path)
	t.Successors[was.ID()] = f.Subject
}
