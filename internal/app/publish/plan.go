package publish

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/opaque"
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
	failed  int             // the number under which the registry keeps the text as refused, if it does
	planned bool            // false while its references are being planned
	flaw    *flaw           // why no registry can take it, or a step that it needs
}

// A flaw is a reason why a document cannot be registered.
type flaw struct{ file, reason, remedy string }

const orAccept = "; if that changes a published version, run evctl accept"

// A subjectState is what both sides have of a subject.
type subjectState struct {
	name    string
	owner   string          // the subject whose versions are registered for this one: itself, or a namesake
	local   []*evctl.Schema // none for a file that belongs to no subject
	latest  *evctl.Schema   // the one that should be the registry's latest, if any
	remote  []*evctl.Schema
	shared  *evctl.Schema   // the newest of remote that the repository has, if any; set only if something is pending
	deleted []*evctl.Schema // by the registry, after the shared version; read only if something is pending
	pending []*evctl.Schema // local versions after the newest that the registry has, not planned yet
	misname *flaw           // why nothing can be registered under the subject's remote name
	skipped error           // why a push leaves the subject out
	steps   []*step

	numbering sources.Numbering // read only if something is pending
}

// A Plan is what a push would register: references first, and each subject's versions ascending.
type Plan struct {
	matcher
	cfg      *config.Config
	local    *dir.Registry
	remote   sources.Remote
	names    *sources.Names
	known    map[string][]*evctl.Schema
	chosen   []*subjectState
	subjects map[string]*subjectState // also those that the chosen ones refer to
	steps    []*step
}

// NewPlan plans some subjects. known holds the registry's versions of those that were read before.
func NewPlan(ctx context.Context, cfg *config.Config, local *dir.Registry, remote sources.Remote, subjects []string, known map[string][]*evctl.Schema, progress Progress) (*Plan, error) {
	names := slices.Compact(slices.Sorted(slices.Values(subjects)))
	p := &Plan{cfg: cfg, local: local, remote: remote, names: sources.NamesOf(cfg.Registry.SubjectName, local), known: known,
		chosen: make([]*subjectState, len(names)), subjects: map[string]*subjectState{}}
	err := readEach(ctx, names, progress, func(ctx context.Context, i int) (err error) {
		p.chosen[i], err = p.read(ctx, names[i])
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, s := range p.chosen {
		p.subjects[s.name] = s
	}
	for _, s := range p.chosen {
		if err := p.addPending(ctx, s, nil); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// read finds the pending versions. An older version that the registry lacks is not
// among them, since it would become the registry's latest; nor is one that somebody has
// withdrawn there. Of a file edited in place only the current content can be pending.
func (p *Plan) read(ctx context.Context, name string) (*subjectState, error) {
	states, err := p.local.States(ctx, name)
	if err != nil {
		return nil, err
	}
	owner, rival, err := p.namesakes(ctx, name)
	if err != nil {
		return nil, err
	}
	remote, known := p.known[name]
	if !known {
		if remote, err = p.remote.Versions(ctx, name); sources.IsUnreadable(err) {
			remote = nil
		} else if err != nil {
			return nil, err
		}
	}
	s := &subjectState{name: name, owner: owner, local: decide.Schemas(states), remote: remote}
	if s.misname = p.checkName(s, rival, err); owner != name {
		return s, nil
	}
	if s.pending = s.local; p.local.InPlace(name) {
		s.pending = s.local[max(len(s.local)-1, 0):]
	}
	for _, v := range s.pending {
		if !v.Retired {
			s.latest = v
		}
		if p.find(ctx, remote, v) != nil {
			s.pending = s.local[slices.Index(s.local, v)+1:]
		}
	}
	for _, v := range s.pending {
		if s.skipped = opaque.Refuse(v); s.skipped != nil {
			s.pending, s.latest = nil, nil
			break
		}
	}
	if len(s.pending) == 0 || s.misname != nil {
		return s, nil
	}
	after := 0
	for _, v := range slices.Backward(remote) {
		if p.find(ctx, s.local, v) != nil {
			s.shared, after = v, v.Version
			break
		}
	}
	// Content that was deleted before a shared version may return, as a rollback. The files tell
	// the order too, since a producer may have registered an early file's content under a later number.
	earlier := s.local[:len(s.local)-len(s.pending)]
	if s.deleted, err = p.remote.DeletedAfter(ctx, name, min(after, lastNumber(earlier))); err != nil {
		return nil, err
	}
	if s.numbering, err = sources.NumberingOf(ctx, p.remote, name, lastNumber(remote)); err != nil {
		return nil, err
	}
	s.deleted = slices.DeleteFunc(s.deleted, func(v *evctl.Schema) bool { return v.Version < after && p.find(ctx, earlier, v) != nil })
	s.pending = slices.DeleteFunc(slices.Clone(s.pending), func(v *evctl.Schema) bool { return p.find(ctx, s.deleted, v) != nil })
	if plain := p.names.Plain(name); len(remote) == 0 && p.names.ByRecord() && plain != p.names.Theirs(name) && p.local.Settings(name).RemoteName == "" {
		versions, err := p.remote.Versions(ctx, exactly(plain))
		if err != nil && !sources.IsUnreadable(err) {
			return nil, err
		}
		if p.pulledWithoutRemoteName(ctx, s.local, versions) {
			s.misname = &flaw{reason: fmt.Sprintf("the registry has its subject as %s, not as %s", plain, p.names.Theirs(name)),
				remedy: "run evctl registry pull, which writes remote-name into subject.yaml"}
		}
	}
	return s, nil
}

// exactly returns the subject that the registry knows by a name, whatever the template.
func exactly(theirs string) string { return subjectname.Escape(theirs, false) + subjectname.Exact }

// addPending plans a subject's pending versions up to last, or all if last is nil.
// A retired version is planned only as last.
func (p *Plan) addPending(ctx context.Context, s *subjectState, last *evctl.Schema) error {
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

func (p *Plan) add(ctx context.Context, s *subjectState, d document) error {
	isGlue := p.cfg.Registry.Glue != config.Glue{}
	d.Schema = selfContained(d.Schema, isGlue)
	next := &step{subject: s.name, schema: d.Schema, known: s.remote, refs: map[string]*step{}}
	if len(s.steps) > 0 {
		next.needs(s.steps[len(s.steps)-1])
	} else if len(s.remote) == 0 {
		next.mode = new(modeOf(p.cfg, p.local, s.name))
	}
	s.steps = append(s.steps, next)
	if failed := p.find(ctx, s.numbering.Failed, d.Schema); failed != nil {
		next.failed = failed.Version
	}
	if isGlue {
		next.checkDraft()
	}
	if s.misname != nil {
		next.fail(s.misname.remedy, "%s", s.misname.reason)
	}
	references := d.references()
	if len(references) > 0 && isGlue {
		next.fail("define the types in the schema itself"+orAccept, "it refers to other files, and AWS Glue has no references")
		references = nil
	}
	for _, name := range slices.Sorted(maps.Keys(references)) {
		target, err := p.stepOf(ctx, name, references[name])
		if err != nil {
			return err
		}
		if target == nil {
			next.fail("refer to a version that the registry has"+orAccept, "it refers to %s, which the registry has deleted or passed over", references[name].File)
		} else if next.needs(target); target.planned {
			next.refs[name] = target
		}
	}
	next.planned = true
	p.steps = append(p.steps, next)
	return nil
}

// needs records that another step must be registered first.
func (s *step) needs(other *step) {
	if !other.planned {
		s.fail("move the types that refer to each other into one file"+orAccept, "it is in a cycle of references with %s, which a registry cannot hold", other.schema.File)
	} else if s.flaw == nil {
		s.flaw = other.flaw
	}
}

func (s *step) fail(remedy, format string, args ...any) {
	s.flaw = &flaw{s.schema.File, fmt.Sprintf(format, args...), remedy}
}

// stepOf returns the step of a referenced document, and plans it if need be; nil if it
// cannot be planned. A file that belongs to no subject is registered as serializers do it:
// under the reference's name for Protobuf and Avro. A $ref is relative, so a JSON Schema
// goes under its path.
func (p *Plan) stepOf(ctx context.Context, name string, d document) (*step, error) {
	subject, _ := p.local.SubjectOf(d.File)
	versions, err := p.local.Versions(ctx, subject)
	if err != nil {
		return nil, err
	}
	shared := !slices.ContainsFunc(versions, func(v *evctl.Schema) bool { return v.File == d.File }) && d.Subject == ""
	if shared {
		if d.Format == evctl.JSON {
			name = d.File
		}
		subject = exactly(name)
	}
	if subject, _, err = p.namesakes(ctx, subject); err != nil {
		return nil, err
	}
	s := p.subjects[subject]
	if s == nil {
		if s, err = p.read(ctx, subject); err != nil {
			return nil, fmt.Errorf("%s: %w", d.File, err)
		}
		p.subjects[subject] = s
	}
	wanted := d.Schema
	if d.Subject != "" { // with its own references, as it is registered
		if wanted, err = p.local.Get(ctx, d.SchemaRef); err != nil {
			return nil, err
		}
	}
	if v := p.find(ctx, s.remote, wanted); v != nil {
		return &step{subject: subject, version: v.Version, planned: true}, nil
	}
	isWanted := func(other *step) bool { return p.key(ctx, other.schema) == p.key(ctx, wanted) }
	if !slices.ContainsFunc(s.steps, isWanted) {
		if v := p.find(ctx, s.pending, wanted); v != nil {
			err = p.addPending(ctx, s, v)
		} else if shared {
			err = p.add(ctx, s, document{wanted, d.base})
		}
	}
	if at := slices.IndexFunc(s.steps, isWanted); at >= 0 && err == nil {
		return s.steps[at], nil
	}
	return nil, err
}

func modeOf(cfg *config.Config, local *dir.Registry, subject string) evctl.Mode {
	if mode := local.Settings(subject).Mode; mode != nil {
		return *mode
	}
	return cfg.Mode(subject)
}
