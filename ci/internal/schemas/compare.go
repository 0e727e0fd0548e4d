package schemas

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/internal/protoedit"
	"github.com/evctl/evctl/ci/internal/protomoves"
	"github.com/evctl/evctl/compat/impact"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/registry/dir"
)

// A comparer compares the versions of the subjects in scope.
type comparer struct {
	*check.Input
	out    *check.Result
	finder protomoves.Finder
	edits  protoedit.Reader

	moved *movedTypes // nil if the change moves no Protobuf message
	past  []protomoves.Move
}

// compareAll compares the subjects in parallel, and returns their results by name.
func (c *comparer) compareAll(ctx context.Context) (_ []subjectResult, err error) {
	declared, err := c.out.Consumers(ctx)
	if err != nil {
		declared, err = &consumers.Declared{}, c.out.AssumeConsumers(ctx, err)
	}
	if err != nil {
		return nil, err
	}
	if c.moved, err = findMovedTypes(ctx, c.Input); err != nil {
		return nil, err
	}
	c.past, err = c.finder.Moves(ctx, c.Registries.Published, c.Registries.Head, c.Change.Base.Commit, c.protobufSubjects(ctx))
	if err != nil {
		return nil, err
	}
	subjects, namesakes := c.Subjects(), c.Namesakes()
	results := make([]subjectResult, len(subjects))
	errs := make([]error, len(subjects))
	advance := c.Progress.Start("comparing versions", len(subjects))
	group, stopped := errgroup.WithContext(ctx)
	group.SetLimit(max(runtime.GOMAXPROCS(0), parallelRequests)) // some wait for the remote registry
	for i, subject := range subjects {
		if stopped.Err() != nil {
			break
		}
		group.Go(func() error {
			defer advance()
			results[i], errs[i] = c.compareUnderAllNames(ctx, subject, namesakes(subject))
			return errs[i]
		})
	}
	_ = group.Wait() // returns the fastest error, and the first subject's is the same in each run
	err = cmp.Or(cmp.Or(errs...), ctx.Err())
	slices.SortFunc(results, func(a, b subjectResult) int { return strings.Compare(a.subject, b.subject) })
	for _, result := range results {
		c.out.Notes = append(c.out.Notes, result.notes...)
		if note := cmp.Or(declared.Unjoined[result.subject], c.namesakeNote(declared, result)); note != "" && decide.ForgetMisses(result.findings) {
			c.out.Notes = append(c.out.Notes, note)
		}
	}
	return results, err
}

// compareUnderAllNames also compares a subject under its former name in the remote registry,
// and under the settings of the subjects that share its name there.
func (c *comparer) compareUnderAllNames(ctx context.Context, subject string, namesakes []string) (subjectResult, error) {
	readers := c.out.Readers(subject)
	for _, other := range namesakes {
		readers = append(readers, c.out.Readers(other)...)
	}
	result := subjectResult{subject: subject}
	if c.Registries.Head.Provisional(subject) { // its name may mean another subject in the remote registry
		err := c.compareSubject(ctx, nil, subject, readers, &result)
		return result, err
	}
	if err := c.compareSubject(ctx, c.Registries.Remote, subject, readers, &result); err != nil {
		return result, err
	}
	if c.Registries.IsRenamed(subject) { // events exist under both names
		former := subjectResult{subject: subject}
		if err := c.compareSubject(ctx, c.Registries.FormerRemote, subject, readers, &former); err != nil {
			return result, err
		}
		result.findings = append(result.findings, former.findings...)
	}
	for _, other := range namesakes { // a version of one is a version of all in the registry
		theirs := subjectResult{subject: subject}
		if err := c.compareSubject(ctx, c.Registries.Remote, other, readers, &theirs); err != nil {
			return result, err
		}
		if result.join(theirs) {
			result.notes = append(result.notes, fmt.Sprintf("%s is also checked under the settings of %s, which has the same name in the registry", subject, other))
		}
	}
	return result, nil
}

// compareSubject compares the versions of j's subject under the settings of ruler, which is that subject or a namesake.
func (c *comparer) compareSubject(ctx context.Context, client sources.Remote, ruler string, readers []impact.Consumer, j *subjectResult) error {
	history, err := c.Registries.Published.States(ctx, j.subject)
	if err != nil {
		return err
	}
	now, err := c.Registries.Head.States(ctx, j.subject)
	if err != nil {
		return err
	}
	j.replaced = c.Registries.Published.Replaced(j.subject)
	if history, err = c.withoutOwnReleases(ctx, j.subject, history, now); err != nil {
		return err
	}
	j.known = decide.Schemas(history)
	if client != nil {
		j.remote, err = client.Versions(ctx, j.subject)
		j.unreadable = sources.IsUnreadable(err) && c.Scope.Rules.Family("registry")
		if j.unreadable {
			j.remote = nil
		} else if err != nil {
			return err
		}
	}
	settings := c.settings(j)
	if ruler != j.subject {
		settings = c.settings(&subjectResult{subject: ruler, remote: j.remote})
	}
	remote := retireRemote(ctx, j.remote, now, settings)
	q := decide.NewQuestion(c.Policy.Config, ruler, settings)
	q.Consumers, q.History = readers, true
	inPlace := c.Registries.Head.InPlace(j.subject)
	candidates := slices.DeleteFunc(unpublished(history, now, inPlace), func(v *evctl.Schema) bool { return !inPlace && settings.IsRetired(v.Version) })
	candidates = Retire(candidates, settings.IsRetired)
	fresh := len(candidates) > 0
	last, before := newest(history, now, inPlace)
	editsOlder := fresh && !inPlace && len(last) > 0 && candidates[len(candidates)-1].Version < last[0].Version
	if !fresh && c.checksUnchanged(j.subject) {
		candidates, history = last, before
	} else if editsOlder && c.Scope.AfterMerge {
		candidates = append(candidates, last[0]) // after the merge, the newest version is compared with the edited one
	}
	relevant := slices.Clone(c.Scope.Versions[j.subject])
	for i := 1; i < len(history) && len(relevant) > 0 && history[i].Format == evctl.Protobuf; i++ {
		kept := protobuf.TopMessages(history[i].Text)
		if len(change.Union(kept, protobuf.TopMessages(history[i-1].Text))) > len(kept) { // this step may rename a message
			relevant = append(relevant, history[i-1].Version, history[i].Version)
		}
	}
	q.Old = Retire(decide.Schemas(history), func(version int) bool {
		irrelevant := c.Scope.Versions != nil && q.Mode.All && !slices.Contains(relevant, version)
		return irrelevant || settings.IsRetired(version)
	})
	q.Merged = !fresh
	q.ListStrict = fresh || c.Registries.Remote != nil // a registry may refuse what only strict readers reject
	for _, q.New = range candidates {
		if err := c.compareVersion(ctx, &q, remote, fresh, j); err != nil {
			return err
		}
		q.Old = append(slices.Clone(q.Old), q.New)
	}
	if !fresh || inPlace {
		candidates = nil
	}
	if err := c.checkAliases(ctx, q, Retire(decide.Schemas(now), settings.IsRetired), candidates, j); err != nil {
		return err
	}
	return c.compareMovedTypes(ctx, q, j)
}

// checksUnchanged reports whether a subject is compared although it has no new version.
func (c *comparer) checksUnchanged(subject string) bool {
	if c.Scope.All || c.Registries.MeetsOtherVersions(subject) {
		return true
	}
	recorded := c.Policy.Accepted.Subjects
	mayBeRenamed := len(recorded) > 0 && !c.Registries.IsPublished(subject)
	return mayBeRenamed || slices.Contains(recorded, subject) || c.WithdrawsUnderFormerName()
}

// compareVersion compares q.New with the published and the remote versions. fresh means that
// the change brings q.New.
func (c *comparer) compareVersion(ctx context.Context, q *decide.Question, remote []*evctl.Schema, fresh bool, j *subjectResult) error {
	if c.Policy.SubjectSettings == policy.BaseSide && len(q.Old) > 0 {
		q.New = decide.WithMessage(ctx, q.New, q.Old[len(q.Old)-1].Message)
	}
	if q.JoinRemote(ctx, remote) && fresh {
		j.known = append(j.known, q.New)
	}
	if fresh && c.needsOnlyEdit(*q, j.subject) {
		if done, err := c.compareEdit(ctx, *q, j); done || err != nil {
			return err
		}
	}
	answer, err := c.compareWithLoaded(ctx, q)
	if err == nil {
		answer, err = c.compareWithoutEmpty(ctx, q, answer)
	}
	if err == nil && c.Scope.Tolerant {
		answer, err = c.compareTolerantly(ctx, q, answer, j)
	}
	if err == nil && c.Scope.Tolerant {
		answer, err = c.compareLastUsable(ctx, q, answer, j)
	}
	if err != nil {
		return err
	}
	if !fresh { // only the change that removes an event has the finding
		answer.Findings = slices.DeleteFunc(answer.Findings, isOtherEvent)
	}
	j.add(*q, answer, fresh)
	if !fresh || len(answer.Findings) == 0 {
		return nil
	}
	return c.markIntroduced(ctx, *q, answer.Compared(), j)
}

// markIntroduced compares with one state alone, where neither the numbers in a finding nor the
// findings of the base branch tell whether it is new: with the base branch's draft, or with the
// latest compared state if an earlier one has its number or a later one never loaded.
func (c *comparer) markIntroduced(ctx context.Context, q decide.Question, compared []*evctl.Schema, j *subjectResult) error {
	last := len(compared) - 1
	for last >= 0 && compared[last].Retired && !q.Old[last].Retired {
		last--
	}
	if last < 0 {
		return nil
	}
	q.Old = compared[last : last+1]
	q.Remote = nil
	q.ListStrict = false
	if draft := c.Registries.Draft(ctx, q.New); draft != nil {
		q.Old = []*evctl.Schema{draft}
	} else if last == len(compared)-1 && !slices.ContainsFunc(compared[:last], func(s *evctl.Schema) bool { return s.Version == compared[last].Version }) {
		return nil
	}
	answer, err := q.Ask(ctx, c.Decider)
	for _, f := range answer.Findings {
		if f.Old != nil || len(f.Breaks) > 0 {
			j.introduced = append(j.introduced, f.ID())
		}
	}
	return err
}

// withoutOwnReleases drops the version files that the change has and that only a tag on
// the change publishes, so that they are checked as new.
func (c *comparer) withoutOwnReleases(ctx context.Context, subject string, history, now []dir.State) ([]dir.State, error) {
	if !c.Policy.ByTag() || len(history) == 0 || c.Registries.Head.InPlace(subject) {
		return history, nil
	}
	releases, err := git.ReadReleases(ctx, c.Change.Repo, c.Policy.Config.Published.Tags, c.Change.Base.Commit)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(history, func(state dir.State) bool {
		return releases.Pending[state.Commit] && slices.ContainsFunc(now, func(v dir.State) bool { return v.Version == state.Version })
	}), nil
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
			if inPlace {
				return o.Commit == s.Commit
			}
			return o.Version >= s.Version
		})
		if end < 0 {
			end = len(history)
		}
		return []*evctl.Schema{s.Schema}, history[:end]
	}
	return nil, history
}
