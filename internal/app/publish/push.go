package publish

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/text"
)

// ErrRefused means that the registry rejects a schema.
var ErrRefused = errors.New("the registry refuses it")

// GateFamilies returns the rule families that must pass before a push.
func GateFamilies() []string { return []string{"parse", "schema", "compat", "registry", "exception"} }

// Push registers the work tree's versions that the registry lacks, and writes a line for
// each and a summary to out, also if it stops halfway. The caller runs the gate first.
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
	steps, err := plan(ctx, cfg, local, remote, progress)
	if err != nil {
		return err
	}
	naming, host := sources.NamesOf(cfg.Registry.SubjectName, local), sources.Host(cfg.Registry)
	for i, s := range steps {
		name, created := naming.Theirs(s.subject), ""
		if s.mode != nil {
			created = fmt.Sprintf(" (new subject, %s)", s.mode)
		}
		if dryRun {
			escape.Linef(out, "would register %s in %s%s", s.schema.File, name, created)
			continue
		}
		progress(fmt.Sprintf("registering version %d of %d", i+1, len(steps)))
		if err := s.run(ctx, remote); err != nil {
			escape.Linef(out, "registered %d of %s at %s; the next push continues", i, countVersions(len(steps)), host)
			return fmt.Errorf("register %s in %s: %w", s.schema.File, name, err)
		}
		escape.Linef(out, "registered %s as version %d of %s%s", s.schema.File, s.version, name, created)
	}
	switch {
	case len(steps) == 0:
		escape.Linef(out, "nothing to register: %s is up to date with %s", host, text.Count(len(local.Subjects()), "subject", "subjects"))
	case dryRun:
		escape.Linef(out, "would register %s at %s", countVersions(len(steps)), host)
	default:
		escape.Linef(out, "registered %s at %s", countVersions(len(steps)), host)
	}
	return nil
}

func (s *step) run(ctx context.Context, remote sources.Remote) (err error) {
	schema := *s.schema
	schema.Subject, schema.Refs = s.subject, map[string]*evctl.Schema{}
	for name, target := range s.refs {
		schema.Refs[name] = &evctl.Schema{SchemaRef: evctl.SchemaRef{Subject: target.subject, Version: target.version}}
	}
	var refusal string
	if s.version, refusal, err = remote.Register(ctx, &schema, s.mode); refusal != "" {
		return fmt.Errorf("%w: %s", ErrRefused, refusal)
	}
	return err
}

func countVersions(n int) string { return text.Count(n, "version", "versions") }
