package ci

import (
	"context"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/compat/impact"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir"
)

// judged is what became of one subject.
type judged struct {
	subject  string
	findings []evctl.Finding
	passed   []passed // new versions without an error
	rests    []string // exceptions that retired versions rest on
	schemas  int      // versions checked
	versions int      // versions they were compared with
	cached   int      // of schemas, those answered from the cache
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
	var mu sync.Mutex
	var out []judged
	decider := compat.New().Remember(r.options.Cache, r.options.Build)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(max(runtime.GOMAXPROCS(0), parallelRequests)) // some wait for the remote registry
	for _, subject := range s.looksAt() {
		group.Go(func() error {
			j := judged{subject: subject}
			err := r.judgeSubject(ctx, decider, s, declared.Readers(subject), &j)
			mu.Lock()
			defer mu.Unlock()
			out = append(out, j)
			return err
		})
	}
	err = group.Wait()
	slices.SortFunc(out, func(a, b judged) int { return strings.Compare(a.subject, b.subject) })
	return out, err
}

func (r *run) judgeSubject(ctx context.Context, decider evctl.Decider, s *sides, readers []impact.Consumer, j *judged) error {
	subject := j.subject
	old, err := s.published.Versions(ctx, subject)
	if err != nil {
		return err
	}
	now, err := s.current.Versions(ctx, subject)
	if err != nil {
		return err
	}
	settings := r.settings(s, j)
	old = retire(old, settings)
	candidates := unpublished(old, now)
	fresh := len(candidates) > 0
	if !fresh && s.all {
		candidates, old = newest(old, now)
	}
	q := decide.NewQuestion(r.config, subject, settings)
	q.Old, q.Consumers = old, readers
	q.ListStrict = fresh || s.remote != nil // a registry may refuse what only strict readers reject
	for _, q.New = range candidates {
		answer, err := q.Ask(ctx, decider)
		if err != nil {
			return err
		}
		if r.options.WholeEvents {
			decide.Enclose(answer.Findings, q.Old, q.New)
		}
		j.add(q, answer, fresh)
		q.Old = append(slices.Clone(q.Old), q.New)
	}
	return nil
}

// add records the answer about one version.
func (j *judged) add(q decide.Question, answer decide.Answer, fresh bool) {
	j.schemas++
	if answer.Cached {
		j.cached++
	}
	for _, old := range q.Old {
		if !old.Retired && len(q.Mode.Directions()) > 0 {
			j.versions++
		}
	}
	j.findings = append(j.findings, answer.Findings...)
	if !decide.HasError(answer.Findings) {
		j.passed = append(j.passed, passed{q.New, fresh, answer.Strict})
	}
}

// retire marks the versions that the subject's settings take out of comparisons,
// and no others.
func retire(versions []*evctl.Schema, settings dir.Settings) []*evctl.Schema {
	out := slices.Clone(versions)
	for i, v := range out {
		if retired := settings.IsRetired(v.Version); retired != v.Retired {
			marked := *v
			marked.Retired = retired
			out[i] = &marked
		}
	}
	return out
}

// unpublished returns the versions that the published ones do not hold in this
// form: new ones, and published ones that were edited.
func unpublished(old, now []*evctl.Schema) []*evctl.Schema {
	return slices.DeleteFunc(slices.Clone(now), func(s *evctl.Schema) bool {
		return s.Retired || slices.ContainsFunc(old, func(o *evctl.Schema) bool { return o.Version == s.Version && sameThroughRefs(o, s) })
	})
}

// newest returns the newest version that is not retired, and what came before.
func newest(old, now []*evctl.Schema) (candidate, before []*evctl.Schema) {
	for _, s := range slices.Backward(now) {
		if !s.Retired {
			before = slices.DeleteFunc(slices.Clone(old), func(o *evctl.Schema) bool { return o.Version >= s.Version })
			return []*evctl.Schema{s}, before
		}
	}
	return nil, old
}

// sameThroughRefs reports whether two versions say the same, and what they
// refer to as well.
func sameThroughRefs(a, b *evctl.Schema) bool {
	if !registry.Same(a, b) || a.Message != b.Message || len(a.Refs) != len(b.Refs) {
		return false
	}
	for name, ref := range a.Refs {
		if other := b.Refs[name]; other == nil || !registry.Same(ref, other) {
			return false
		}
	}
	return true
}
