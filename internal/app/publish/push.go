package publish

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
)

// ErrRefused means that the registry rejects a schema.
var ErrRefused = errors.New("the registry refuses it")

// GateFamilies returns the rule families that must pass before a push.
func GateFamilies() []string { return []string{"parse", "schema", "compat", "registry", "exception"} }

// Push registers the work tree's versions that the registry lacks, and writes a line for
// each and a summary to out, also if it stops halfway. A refused version holds up only the
// versions that depend on it. The caller runs the gate first.
func Push(ctx context.Context, cfg *config.Config, dryRun bool, out io.Writer, progress Progress) (err error) {
	if _, err := openRemote(cfg); err != nil {
		return err
	}
	local, close, err := sources.OpenLocal(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, close()) }()
	remote, err := openRemote(cfg, local)
	if err != nil {
		return err
	}
	entries, err := accepted.Read(os.DirFS(cfg.Root), accepted.Folder(cfg))
	if err != nil {
		return err
	}
	p := &pusher{cfg: cfg, local: local, remote: remote, names: sources.NamesOf(cfg.Registry.SubjectName, local), breaks: entries.Entries, out: out}
	if p.steps, err = plan(ctx, cfg, local, remote, progress); err != nil {
		return err
	}
	for _, f := range local.Unchecked(nil, nil) {
		if f.Severity == evctl.Error {
			escape.Linef(out, "skipped %s: %s: %s", f.Key, f.Position, f.Message)
		}
	}
	switch {
	case len(p.steps) == 0:
		escape.Linef(out, "nothing to register: %s is up to date with %s", sources.Host(cfg.Registry), text.Count(len(local.Subjects()), "subject", "subjects"))
		return nil
	case dryRun:
		return p.predict(ctx)
	}
	return p.register(ctx, progress)
}

// A pusher carries out a plan.
type pusher struct {
	cfg    *config.Config
	local  *dir.Registry
	remote sources.Remote
	names  *sources.Names
	breaks Breaks
	steps  []*step
	out    io.Writer
}

func (p *pusher) register(ctx context.Context, progress Progress) error {
	var failures []error
	var held []*step
	done := 0
	for i, s := range p.steps {
		name := p.names.Theirs(s.subject)
		if at := slices.IndexFunc(held, func(h *step) bool { return h.subject == s.subject || s.refersTo(h) }); at >= 0 {
			escape.Linef(p.out, "skipped %s, which must follow %s", s.schema.File, held[at].schema.File)
			held = append(held, s)
			continue
		}
		progress(fmt.Sprintf("registering version %d of %d", i+1, len(p.steps)))
		refusal, err := s.run(ctx, p.remote)
		switch {
		case err != nil:
			p.summarize(done)
			return fmt.Errorf("register %s in %s: %w", s.schema.File, name, err)
		case refusal != "":
			failures, held = append(failures, fmt.Errorf("register %s in %s: %w: %s", s.schema.File, name, ErrRefused, refusal)), append(held, s)
		default:
			done++
			escape.Linef(p.out, "registered %s as version %d of %s%s", s.schema.File, s.version, name, s.creates())
		}
	}
	p.summarize(done)
	blocked, err := p.blocked(ctx, held)
	p.advise(blocked)
	return errors.Join(append(failures, err)...)
}

func (p *pusher) summarize(done int) {
	if host := sources.Host(p.cfg.Registry); done < len(p.steps) {
		escape.Linef(p.out, "registered %d of %s at %s; the next push continues", done, countVersions(len(p.steps)), host)
	} else {
		escape.Linef(p.out, "registered %s at %s", countVersions(done), host)
	}
}

// predict lists the plan. The gate has asked the registry about every version, except where
// an accepted break is in the way.
func (p *pusher) predict(ctx context.Context) error {
	for _, s := range p.steps {
		escape.Linef(p.out, "would register %s in %s%s", s.schema.File, p.names.Theirs(s.subject), s.creates())
	}
	escape.Linef(p.out, "would register %s at %s", countVersions(len(p.steps)), sources.Host(p.cfg.Registry))
	blocked, err := p.blocked(ctx, p.steps)
	if err != nil {
		return err
	}
	var refused []blockage
	for _, b := range blocked {
		s := b.last
		if checker, ok := p.remote.(sources.DryRunner); !ok || len(s.known) == 0 || slices.ContainsFunc(p.steps, s.refersTo) {
			escape.Linef(p.out, "the registry may refuse %s, and cannot be asked in advance", s.schema.File)
		} else if refuses, reason, err := checker.WouldRefuse(ctx, s.subject, s.submission()); err != nil {
			return err
		} else if refuses {
			escape.Linef(p.out, "the registry would refuse %s: %s", s.schema.File, reason)
		} else {
			continue
		}
		refused = append(refused, b)
	}
	p.advise(refused)
	return nil
}

// refersTo reports whether a step refers to another, directly or not.
func (s *step) refersTo(other *step) bool {
	for _, target := range s.refs {
		if target == other || target.refersTo(other) {
			return true
		}
	}
	return false
}

func (s *step) creates() string {
	if s.mode == nil {
		return ""
	}
	return fmt.Sprintf(" (new subject, %s)", s.mode)
}

// submission is the step's schema with its references by the registry's numbers.
func (s *step) submission() *evctl.Schema {
	schema := *s.schema
	schema.Subject, schema.Refs = s.subject, map[string]*evctl.Schema{}
	for name, target := range s.refs {
		schema.Refs[name] = &evctl.Schema{SchemaRef: evctl.SchemaRef{Subject: target.subject, Version: target.version}}
	}
	return &schema
}

func (s *step) run(ctx context.Context, remote sources.Remote) (refusal string, err error) {
	s.version, refusal, err = remote.Register(ctx, s.submission(), s.mode)
	return refusal, err
}

func countVersions(n int) string { return text.Count(n, "version", "versions") }
