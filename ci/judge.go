package ci

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/impact"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/dir"
)

// judged is the result for one subject.
type judged struct {
	subject  string
	findings []evctl.Finding
	passed   []passed // new versions without an error
	rests    []string // exceptions that retired versions rest on
	gaps     []gap    // new versions that could not be compared
	skipped  []int    // published versions that never loaded
	replaced string   // see dir.Registry.Replaced
	schemas  int      // versions checked
	versions int      // versions they were compared with
	cached   int      // of schemas, those answered from the cache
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
}

// judge compares the new versions of every subject with the published ones, in
// parallel, and returns what became of each subject, by name.
func (r *run) judge(ctx context.Context, s *sides) ([]judged, error) {
	declared, err := r.readers(ctx, s)
	if err != nil {
		return nil, err
	}
	if !s.old {
		if s.moved, err = r.movedTypes(ctx, s); err != nil {
			return nil, err
		}
	}
	if s.past, err = r.pastMoves(ctx, s.git, s.current, r.scope.tip, s.protobufSubjects(ctx)); err != nil {
		return nil, err
	}
	var mu sync.Mutex
	var out []judged
	namesakes := r.namesakes(s)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(max(runtime.GOMAXPROCS(0), parallelRequests)) // some wait for the remote registry
	for _, subject := range s.looksAt() {
		group.Go(func() error {
			others := namesakes(subject)
			readers := declared.Readers(subject)
			for _, other := range others {
				readers = append(readers, declared.Readers(other)...)
			}
			j, before := judged{subject: subject}, judged{subject: subject}
			err := r.judgeSubject(ctx, s, s.remote, subject, readers, &j)
			if err == nil && s.isRenamed(subject) { // events exist under both names
				err = r.judgeSubject(ctx, s, s.former, subject, readers, &before)
				j.findings = append(j.findings, before.findings...)
			}
			for _, other := range others { // a version of one is a version of all in the registry
				theirs := judged{subject: subject}
				if err = cmp.Or(err, r.judgeSubject(ctx, s, s.remote, other, readers, &theirs)); j.join(theirs) {
					j.notes = append(j.notes, fmt.Sprintf("%s is also checked under the settings of %s, which has the same name in the registry", subject, other))
				}
			}
			mu.Lock()
			defer mu.Unlock()
			out = append(out, j)
			return err
		})
	}
	err = group.Wait()
	slices.SortFunc(out, func(a, b judged) int { return strings.Compare(a.subject, b.subject) })
	for _, j := range out {
		r.notes = append(r.notes, j.notes...)
	}
	return out, err
}

// join adds the results of the same subject under other settings, and reports whether a finding is new or graver.
func (j *judged) join(other judged) (more bool) {
	for _, f := range other.findings {
		switch at := slices.IndexFunc(j.findings, func(own evctl.Finding) bool { return own.ID() == f.ID() }); {
		case at < 0:
			j.findings, more = append(j.findings, f), true
		case f.Severity > j.findings[at].Severity:
			j.findings[at], more = f, true
		}
	}
	j.introduced, j.gaps = append(j.introduced, other.introduced...), append(j.gaps, other.gaps...)
	return more
}

// judgeSubject compares the versions of j's subject under the settings of ruler, which is that subject or a namesake.
func (r *run) judgeSubject(ctx context.Context, s *sides, client remote, ruler string, readers []impact.Consumer, j *judged) error {
	history, err := s.git.States(ctx, j.subject)
	if err != nil {
		return err
	}
	now, err := s.current.States(ctx, j.subject)
	if err != nil {
		return err
	}
	j.replaced = s.git.Replaced(j.subject)
	if history, err = r.withoutOwnReleases(ctx, s, j.subject, history, now); err != nil {
		return err
	}
	if j.known = decide.Schemas(history); client != nil {
		j.remote, err = client.Versions(ctx, j.subject)
		if j.unreadable = sources.IsUnreadable(err) && r.selected.family("registry"); j.unreadable {
			j.remote = nil
		} else if err != nil {
			return err
		}
	}
	settings := r.settings(s, j)
	if ruler != j.subject {
		settings = r.settings(s, &judged{subject: ruler, remote: j.remote})
	}
	remote := retireRemote(ctx, j.remote, now, settings)
	q := decide.NewQuestion(r.config, ruler, settings)
	q.Consumers, q.History = readers, true
	inPlace := s.current.InPlace(j.subject)
	candidates := slices.DeleteFunc(unpublished(history, now, inPlace), func(v *evctl.Schema) bool { return !inPlace && settings.IsRetired(v.Version) })
	candidates = retire(candidates, settings.IsRetired)
	fresh := len(candidates) > 0
	if last, before := newest(history, now, inPlace); !fresh && (s.all || s.meetsOthers(j.subject) || slices.Contains(r.accepted.subjects, j.subject)) {
		candidates, history = last, before
	} else if r.accepting && fresh && !inPlace && len(last) > 0 && candidates[len(candidates)-1].Version < last[0].Version {
		candidates = append(candidates, last[0]) // after the merge, the newest version is compared with the edited one
	}
	q.Old = retire(decide.Schemas(history), func(version int) bool {
		irrelevant := s.broken != nil && q.Mode.All && !slices.Contains(s.broken[j.subject], version)
		return irrelevant || settings.IsRetired(version)
	})
	q.ListStrict = fresh || s.remote != nil // a registry may refuse what only strict readers reject
	for _, q.New = range candidates {
		if r.underBase && len(q.Old) > 0 {
			q.New = decide.WithMessage(ctx, q.New, q.Old[len(q.Old)-1].Message)
		}
		if q.JoinRemote(ctx, remote) && fresh {
			j.known = append(j.known, q.New)
		}
		answer, err := r.askLoaded(ctx, s, &q)
		if err != nil {
			return err
		}
		if s.old {
			if answer, err = r.askRepaired(ctx, &q, answer, j); err != nil {
				return err
			}
		}
		if !fresh { // only the change that removes an event has the finding
			answer.Findings = slices.DeleteFunc(answer.Findings, isOtherEvent)
		}
		j.add(q, answer, fresh)
		if fresh && len(answer.Findings) > 0 {
			if err := r.markIntroduced(ctx, s, q, answer.Compared(), j); err != nil {
				return err
			}
		}
		q.Old = append(slices.Clone(q.Old), q.New)
	}
	if !fresh || inPlace {
		candidates = nil
	}
	if err := r.judgeUnnumbered(ctx, s, q, retire(decide.Schemas(now), settings.IsRetired), candidates, j); err != nil {
		return err
	}
	return r.judgeMovedTypes(ctx, s, q, j)
}

func (r *run) ask(ctx context.Context, q decide.Question) (decide.Answer, error) {
	answer, err := q.Ask(ctx, r.decider)
	r.digestBreaks(ctx, q, answer.Findings)
	if err == nil {
		err = r.addOtherHits(ctx, q, answer.Findings)
	}
	if err == nil && r.options.WholeEvents {
		decide.Enclose(answer.Findings, slices.Concat(q.Old, q.Remote), q.New)
	}
	return answer, err
}

// markIntroduced compares with one state alone, where neither the numbers in a finding nor the
// findings of the base branch tell whether it is new: with the base branch's draft, or with the
// latest compared state if an earlier one has its number or a later one never loaded.
func (r *run) markIntroduced(ctx context.Context, s *sides, q decide.Question, compared []*evctl.Schema, j *judged) error {
	last := len(compared) - 1
	for last >= 0 && compared[last].Retired && !q.Old[last].Retired {
		last--
	}
	if last < 0 {
		return nil
	}
	q.Old, q.Remote, q.ListStrict = compared[last:last+1], nil, false
	if draft := s.draft(ctx, q.New); draft != nil {
		q.Old = []*evctl.Schema{draft}
	} else if last == len(compared)-1 && !slices.ContainsFunc(compared[:last], func(s *evctl.Schema) bool { return s.Version == compared[last].Version }) {
		return nil
	}
	answer, err := q.Ask(ctx, r.decider)
	for _, f := range answer.Findings {
		if f.Old != nil || len(f.Breaks) > 0 {
			j.introduced = append(j.introduced, f.ID())
		}
	}
	return err
}

// add records the answer about one version.
func (j *judged) add(q decide.Question, answer decide.Answer, fresh bool) {
	j.schemas++
	j.fresh = j.fresh || fresh
	j.skipped = append(j.skipped, answer.Skipped...)
	if answer.Unchecked != "" && fresh {
		j.gaps = append(j.gaps, gap{file: q.New.File, family: "compat", subject: j.subject, cause: answer.Unchecked})
	}
	if answer.Cached {
		j.cached++
	}
	if len(q.Mode.Directions()) > 0 && answer.Verdict != evctl.Invalid {
		j.count(q, answer, fresh)
	}
	j.findings = append(j.findings, answer.Findings...)
	if !decide.HasError(answer.Findings) {
		j.passed = append(j.passed, passed{q.New, fresh, answer.Strict})
	}
}

// retire marks the versions that are left out of comparisons, and no others.
func retire(versions []*evctl.Schema, isRetired func(version int) bool) []*evctl.Schema {
	out := slices.Clone(versions)
	for i, v := range out {
		if retired := isRetired(v.Version); retired != v.Retired {
			marked := *v
			marked.Retired = retired
			out[i] = &marked
		}
	}
	return out
}

// unpublished returns what the change proposes: new versions and edited ones. A file
// edited in place is new unless it says what the base branch says now, so a return
// to an earlier state is a change.
func unpublished(history, now []dir.State, inPlace bool) []*evctl.Schema {
	if inPlace && len(now) > 0 {
		current := now[len(now)-1]
		if current.Commit != "" {
			return nil
		}
		return []*evctl.Schema{current.Schema}
	}
	published := map[int]dir.State{}
	for _, state := range history {
		published[state.Version] = state
	}
	return slices.DeleteFunc(decide.Schemas(now), func(s *evctl.Schema) bool {
		state, ok := published[s.Version]
		return ok && state.Same(s)
	})
}

// newest returns the newest version that is not retired, and what came before.
func newest(history, now []dir.State, inPlace bool) (candidate []*evctl.Schema, before []dir.State) {
	for _, s := range slices.Backward(now) {
		if s.Retired {
			continue
		}
		end := slices.IndexFunc(history, func(o dir.State) bool {
			return inPlace && o.Commit == s.Commit || !inPlace && o.Version >= s.Version
		})
		if end < 0 {
			end = len(history)
		}
		return []*evctl.Schema{s.Schema}, history[:end]
	}
	return nil, history
}
