package publish

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/text"
)

// A Result says why a push left the registry behind the repository.
type Result struct {
	Gated    bool    // a failing finding is about something that the registry does not have
	Refusals []error // versions that the registry refuses, or that cannot become its latest
}

// Push registers the work tree's versions that the registry lacks, and writes a line for
// each and a summary to out, also if it stops halfway. checked are the gate's findings, and
// failing those that fail it. A version that fails or is refused holds back only those that depend on it.
func Push(ctx context.Context, cfg *config.Config, checked, failing []evctl.Finding, dryRun bool, out io.Writer, progress Progress) (_ Result, err error) {
	if _, err := openRemote(cfg); err != nil {
		return Result{}, err
	}
	local, close, err := sources.OpenLocal(ctx, cfg)
	if err != nil {
		return Result{}, err
	}
	defer func() { err = errors.Join(err, close()) }()
	remote, err := openRemote(cfg, local)
	if err != nil {
		return Result{}, err
	}
	entries, err := accepted.Read(confined.Dir(cfg.Root), accepted.Folder(cfg))
	if err != nil {
		return Result{}, err
	}
	subjects := slices.DeleteFunc(local.Subjects(), local.Provisional)
	failing = slices.DeleteFunc(slices.Clone(failing), func(f evctl.Finding) bool { return local.Provisional(f.Subject) })
	for _, name := range local.Subjects() {
		if local.Provisional(name) {
			escape.Linef(out, "skipped %s: to register the subject, list its file under schemas in evctl.yaml, or set coverage: full", name)
		}
	}
	plan, err := NewPlan(ctx, cfg, local, remote, subjects, nil, progress)
	if err != nil {
		return Result{}, err
	}
	p := &pusher{Plan: plan, breaks: Breaks(entries.Entries).covering(checked), out: out}
	for _, f := range local.Unchecked(nil, nil) {
		if f.Severity == evctl.Error {
			p.sayf("skipped %s: %s: %s", f.Key, f.Position, f.Message)
		}
	}
	for _, s := range plan.chosen {
		if s.skipped != nil {
			p.sayf("skipped %s: %v", s.name, s.skipped)
		}
	}
	failing = slices.DeleteFunc(slices.Clone(failing), func(f evctl.Finding) bool { return p.isRegistered(ctx, f) })
	p.Gated = len(failing) > 0
	agrees := p.compareLatest(ctx, plan)
	switch admitted := p.admit(failing); {
	case len(p.steps) == 0 && agrees && !p.Gated:
		p.sayf("nothing to register: %s is up to date with %s", sources.Host(cfg.Registry), text.Count(len(subjects), "subject", "subjects"))
	case len(p.steps) == 0:
		p.sayf("nothing to register at %s", sources.Host(cfg.Registry))
	case dryRun:
		err = p.predict(ctx, admitted)
	default:
		err = p.register(ctx, admitted, progress)
	}
	p.sayJavaHints()
	return p.Result, err
}

// A pusher carries out a plan.
type pusher struct {
	*Plan
	Result
	breaks Breaks
	out    io.Writer
}

func (p *pusher) sayf(format string, args ...any) { escape.Linef(p.out, format, args...) }

func (p *pusher) refuse(f evctl.Finding) {
	p.Refusals = append(p.Refusals, usage.Errorf(f.Remedy, "%s: %s", f.Position.File, f.Message))
}

// compareLatest reports whether the latest versions agree in the subjects of a plan that have
// nothing to register, and says where they do not.
func (p *pusher) compareLatest(ctx context.Context, plan *Plan) bool {
	agrees := true
	for _, s := range plan.chosen {
		agrees = agrees && s.skipped == nil
		if len(s.steps) > 0 || plan.agrees(ctx, s) {
			continue
		}
		agrees = false
		if f, stuck := plan.stuck(ctx, s); stuck {
			p.refuse(f)
			continue
		}
		pull := "adds it"
		if why := plan.pullSkips(s); why != "" {
			pull = "skips it: " + why
		}
		p.sayf("warning: the repository lacks the latest version of %s, version %d; evctl registry pull %s", p.names.Theirs(s.name), lastNumber(s.remote), pull)
	}
	return agrees
}

// register goes on after an error for as long as the registry can be read: the error may
// concern one subject, such as a missing permission.
func (p *pusher) register(ctx context.Context, steps []*step, progress Progress) error {
	var failures []error
	var held []*step
	var repeated []string // subjects in which the registry answered with an earlier version
	newest, done := map[string]int{}, 0
	for i, s := range steps {
		if p.skipIfBlocked(s, held) {
			held = append(held, s)
			continue
		}
		name := p.names.Theirs(s.subject)
		progress(fmt.Sprintf("registering version %d of %d", i+1, len(steps)))
		refusal, err := s.run(ctx, p.remote)
		switch {
		case err != nil:
			failures, held = append(failures, fmt.Errorf("register %s in %s: %w", s.schema.File, name, err)), append(held, s)
			if _, err := p.remote.Versions(ctx, s.subject); err != nil {
				p.summarize(done)
				return errors.Join(failures...)
			}
		case refusal != "":
			s.failed = s.version
			p.Refusals = append(p.Refusals, p.withRemedy(ctx, s, fmt.Errorf("register %s in %s: the registry refuses it: %s", s.schema.File, name, refusal)))
			held = append(held, s)
		default:
			done++
			p.sayf("registered %s as version %d of %s%s", s.schema.File, s.version, name, s.creates())
			if newest[s.subject] = max(newest[s.subject], lastNumber(s.known), s.version); s.version < newest[s.subject] {
				repeated = append(repeated, s.subject)
			}
		}
	}
	p.summarize(done)
	after, err := NewPlan(ctx, p.cfg, p.local, p.remote, repeated, nil, progress)
	if err = errors.Join(append(failures, err)...); err != nil {
		return err
	}
	p.compareLatest(ctx, after)
	blocked, err := p.blocked(ctx, held)
	p.advise(ctx, blocked)
	return err
}

// withRemedy adds the way on to the refusal of a version that the registry keeps. For an accepted break, see advise.
func (p *pusher) withRemedy(ctx context.Context, s *step, refusal error) error {
	if s.failed == 0 || p.pendingBreak(ctx, p.subjects[s.subject], p.breaks) != "" {
		return refusal
	}
	return usage.Wrap(refusal, p.afterFailure(ctx, s, p.afterFailed(s)))
}

// afterFailed returns the number that the registry gives next, once it has refused a step.
func (p *pusher) afterFailed(s *step) int {
	return max(s.failed+1, p.subjects[s.subject].numbering.Next)
}

func (p *pusher) summarize(done int) {
	if host := sources.Host(p.cfg.Registry); done < len(p.steps) {
		p.sayf("registered %d of %s at %s; the next push tries the rest again", done, countVersions(len(p.steps)), host)
	} else {
		p.sayf("registered %s at %s", countVersions(done), host)
	}
}

// predict lists the plan. The gate has asked the registry about every version, except where
// an accepted break is in the way.
func (p *pusher) predict(ctx context.Context, steps []*step) error {
	for _, s := range steps {
		p.sayf("would register %s in %s%s", s.schema.File, p.names.Theirs(s.subject), s.creates())
	}
	p.sayf("would register %s at %s", countVersions(len(steps)), sources.Host(p.cfg.Registry))
	checker, canAsk := p.remote.(sources.DryRunner)
	if !canAsk && len(steps) > 0 {
		p.sayf("the registry was not asked: it checks a version only when the version is registered")
	}
	blocked, err := p.blocked(ctx, steps)
	if err != nil {
		return err
	}
	var refused []blockage
	for _, b := range blocked {
		s := b.last
		if !canAsk || len(s.known) == 0 || slices.ContainsFunc(steps, s.refersTo) {
			p.sayf("the registry may refuse %s, and cannot be asked in advance", s.schema.File)
		} else if refuses, reason, err := checker.WouldRefuse(ctx, s.subject, s.submission()); err != nil {
			return err
		} else if refuses {
			p.sayf("the registry would refuse %s: %s", s.schema.File, reason)
		} else {
			continue
		}
		refused = append(refused, b)
	}
	p.advise(ctx, refused)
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
		if target.version == 0 {
			schema.Refs[name] = &evctl.Schema{File: target.schema.File}
		}
	}
	return &schema
}

func (s *step) run(ctx context.Context, remote sources.Remote) (refusal string, err error) {
	s.version, refusal, err = remote.Register(ctx, s.submission(), s.mode)
	return refusal, err
}

func countVersions(n int) string { return text.Count(n, "version", "versions") }
