package ci

import (
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/compat/impact"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/match"
)

// NamesSubject reports whether an argument is a subject with all its versions, and
// not a file or a single version.
//
// Deprecated: Run `evctl compat`, or use package compat.
func NamesSubject(name string) bool { return decide.NamesSubject(".", name) }

// Proposal returns the change that makes a schema, named as for [Resolve], the next
// version of a subject, under the subject's mode and policy. REGISTRY:SUBJECT uses
// only the remote registry's versions.
//
// Deprecated: Run `evctl compat`, or use package compat.
func Proposal(ctx context.Context, cfg *config.Config, workDir, name, proposed string) (evctl.Change, error) {
	q, err := decide.Proposal(ctx, cfg, workDir, name, proposed)
	return q.Change, publicError(err)
}

// Consumers reads the consumers that the work tree's contracts declare, and those
// that the configuration lists under consumers.
//
// Deprecated: Run `evctl consumers -f json`.
func Consumers(ctx context.Context, cfg *config.Config, offline bool) (*consumers.Declared, error) {
	return public(decide.WorkTreeConsumers(ctx, cfg, offline))
}

// Impact adds to each finding the declared consumers that it breaks. Files outside
// any registry have no consumers.
//
// Deprecated: Run `evctl compat`, or use package compat.
func Impact(ctx context.Context, cfg *config.Config, change evctl.Change, j evctl.Judgement) (evctl.Judgement, error) {
	subject := decide.Subject(change)
	if cfg == nil || subject == "" || j.Verdict == evctl.Invalid {
		return j, nil
	}
	declared, err := Consumers(ctx, cfg, false)
	if err != nil {
		return j, err
	}
	if readers := declared.Readers(subject); readers != nil {
		j.Findings = impact.Judge(ctx, change, j.Findings, readers)
	}
	return j, nil
}

// ReadersOf lists the consumers of a subject, or of all subjects if it is empty.
// With a proposed schema (see [Proposal]) it adds the effect on each consumer.
// As in [Run], a file does not answer for the breaks that the base branch has.
//
// Deprecated: Run `evctl consumers -f json`.
func ReadersOf(ctx context.Context, cfg *config.Config, workDir, subject, proposed string) (*consumers.Table, error) {
	return public(decide.ConsumerTable(ctx, cfg, workDir, subject, proposed, withoutInherited))
}

func withoutInherited(found, onBase []evctl.Finding) []evctl.Finding {
	index := match.NewIndex(onBase).Beside(found)
	return finding.Filter(found, func(f evctl.Finding) bool {
		_, inherited := index.Take(f)
		return !inherited
	})
}

// Enclose adds to each witness a whole event: the witness as the payload of a
// version 2 envelope. It reports false if some witness fits no envelope, such as
// a list or an event of a subject that is not an event type.
//
// Deprecated: Run `evctl compat`, or use package compat.
func Enclose(findings []evctl.Finding, old []*evctl.Schema, new *evctl.Schema) (all bool) {
	return decide.Enclose(findings, old, new)
}
