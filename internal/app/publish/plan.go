package publish

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/schema/subjectname"
	"github.com/evctl/evctl/registry/dir"
)

// A step registers one document. A step that is not in the plan stands for a version
// that the registry has.
type step struct {
	subject string
	schema  *evctl.Schema
	refs    map[string]*step
	mode    *evctl.Mode     // set if the step creates the subject
	known   []*evctl.Schema // the subject's versions in the registry before the push
	version int             // the registry's number, once it is known
	planned bool            // false while its references are being planned
}

// A subjectState is what both sides have of a subject.
type subjectState struct {
	name    string
	remote  []*evctl.Schema
	pending []*evctl.Schema // local versions after the newest that the registry has, not planned yet
	steps   []*step
}

// A planner orders the steps of a push: references first, and each subject's versions ascending.
type planner struct {
	matcher
	cfg      *config.Config
	local    *dir.Registry
	remote   sources.Remote
	subjects map[string]*subjectState
	steps    []*step
}

func plan(ctx context.Context, cfg *config.Config, local *dir.Registry, remote sources.Remote, progress Progress) ([]*step, error) {
	p := &planner{cfg: cfg, local: local, remote: remote, subjects: map[string]*subjectState{}}
	names := local.Subjects()
	states := make([]*subjectState, len(names))
	err := readEach(ctx, names, progress, func(ctx context.Context, i int) (err error) {
		states[i], err = p.read(ctx, names[i])
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, s := range states {
		p.subjects[s.name] = s
	}
	for _, s := range states {
		if err := p.addPending(ctx, s, nil); err != nil {
			return nil, err
		}
	}
	return p.steps, nil
}

// read finds the pending versions. An older version that the registry lacks is not
// among them, since it would become the registry's latest. Of a file edited in place
// only the current content can be pending.
func (p *planner) read(ctx context.Context, name string) (*subjectState, error) {
	remote, err := p.remote.Versions(ctx, name)
	if err != nil {
		return nil, err
	}
	states, err := p.local.States(ctx, name)
	if err != nil {
		return nil, err
	}
	s := &subjectState{name: name, remote: remote}
	for _, state := range slices.Backward(states) {
		if p.find(ctx, remote, state.Schema) != nil {
			break
		}
		if s.pending = append(s.pending, state.Schema); p.local.InPlace(name) {
			break
		}
	}
	slices.Reverse(s.pending)
	return s, nil
}

// addPending plans a subject's pending versions up to last, or all if last is nil.
// A retired version is planned only as last.
func (p *planner) addPending(ctx context.Context, s *subjectState, last *evctl.Schema) error {
	for len(s.pending) > 0 {
		v := s.pending[0]
		s.pending = s.pending[1:]
		if v.Retired && v != last {
			continue
		}
		if err := p.add(ctx, s, document{v, v.BaseURI()}); err != nil || v == last {
			return err
		}
	}
	return nil
}

func (p *planner) add(ctx context.Context, s *subjectState, d document) error {
	isGlue := p.cfg.Registry.Glue != config.Glue{}
	d.Schema = selfContained(d.Schema, isGlue)
	next := &step{subject: s.name, schema: d.Schema, known: s.remote, refs: map[string]*step{}}
	if len(s.remote)+len(s.steps) == 0 {
		next.mode = new(modeOf(p.cfg, p.local, s.name))
	}
	s.steps = append(s.steps, next)
	references := d.references()
	if len(references) > 0 && isGlue {
		return usage.Errorf("define the types in the schema itself", "%s refers to other files, and AWS Glue has no references", d.File)
	}
	for _, name := range slices.Sorted(maps.Keys(references)) {
		target, err := p.stepOf(ctx, name, references[name])
		if err != nil {
			return err
		}
		if !target.planned {
			return usage.Errorf("move the types that refer to each other into one file", "%s and %s are part of a cycle of references, which a registry cannot hold", d.File, target.schema.File)
		}
		next.refs[name] = target
	}
	next.planned = true
	p.steps = append(p.steps, next)
	return nil
}

// stepOf returns the step of a referenced document, and plans it if need be. A file that
// belongs to no subject is registered as serializers do it: under the reference's name
// for Protobuf and Avro. A $ref is relative, so a JSON Schema goes under its path.
func (p *planner) stepOf(ctx context.Context, name string, d document) (*step, error) {
	subject, ok := p.local.SubjectOf(d.File)
	if !ok || p.subjects[subject] == nil {
		if d.Format == evctl.JSON {
			name = d.File
		}
		subject = subjectname.Escape(name, false) + subjectname.Exact
	}
	s := p.subjects[subject]
	if s == nil {
		remote, err := p.remote.Versions(ctx, subject)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", d.File, err)
		}
		s = &subjectState{name: subject, remote: remote}
		p.subjects[subject] = s
	}
	wanted := d.Schema
	if d.Subject != "" { // with its own references, as it is registered
		var err error
		if wanted, err = p.local.Get(ctx, d.SchemaRef); err != nil {
			return nil, err
		}
	}
	if v := p.find(ctx, s.remote, wanted); v != nil {
		return &step{subject: subject, version: v.Version, planned: true}, nil
	}
	isWanted := func(other *step) bool { return p.key(ctx, other.schema) == p.key(ctx, wanted) }
	if !slices.ContainsFunc(s.steps, isWanted) {
		var err error
		if v := p.find(ctx, s.pending, wanted); v != nil {
			err = p.addPending(ctx, s, v)
		} else if !ok {
			err = p.add(ctx, s, document{wanted, d.base})
		}
		if err != nil {
			return nil, err
		}
	}
	if at := slices.IndexFunc(s.steps, isWanted); at >= 0 {
		return s.steps[at], nil
	}
	return nil, usage.Errorf("refer to a version that the registry has", "%s is referred to, but the registry lacks it and has a later version of %s", d.File, subject)
}

func modeOf(cfg *config.Config, local *dir.Registry, subject string) evctl.Mode {
	if mode := local.Settings(subject).Mode; mode != nil {
		return *mode
	}
	return cfg.Mode(subject)
}
