package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

func newDiff(a *app) *cobra.Command {
	var s semantics
	var values []string
	c := &cobra.Command{
		Use:   "diff {OLD NEW | BRANCH}",
		Short: "List the changes between two schemas or since a branch, and mark the breaking ones",
		Long: `List what NEW adds, removes and changes, and the direction that each change
breaks: BACKWARD if the new schema cannot read old events, FORWARD if the old
schema cannot read new events. Breaking changes do not affect the exit code; use
evctl compat to fail on them. A schema is a file, a file at a git revision
(HEAD~1:schemas/order.json), or a ref (events/order.paid@3). Two AsyncAPI or
EventBridge documents are compared message by message; FILE#NAME is one message.

With a branch, tag or commit, list what the work tree changes in every subject
since it left that branch, as the pull request's comment does.`,
		Example: `  evctl diff main
  evctl diff events/order.paid@2 events/order.paid@3
  evctl diff events/order.paid@2 schemas/events/order.paid/3.json -f markdown
  evctl diff main:schemas/order.proto schemas/order.proto
  evctl diff old.proto new.proto -f json`,
		Args:              takes(1, 2),
		ValidArgsFunction: a.completeRefs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				return a.diffBranch(cmd.Context(), args[0], s, values)
			}
			return a.diff(cmd.Context(), args[0], args[1], s, values)
		},
	}
	formatFlagOf(c, &values, formats.Diff().Names())
	s.flags(c)
	return c
}

func (a *app) diff(ctx context.Context, oldName, newName string, s semantics, values []string) error {
	targets, err := formats.Diff().Parse(values)
	if err != nil {
		return err
	}
	conf, err := a.loadFor(oldName, newName)
	if err != nil {
		return err
	}
	overrides, err := s.overrides()
	if err != nil {
		return err
	}
	log, findings, change, err := decide.Diff(ctx, compat.New(), decide.Request{Config: conf, WorkDir: a.workDir(), Old: oldName, New: newName, Overrides: overrides})
	if err != nil {
		return err
	}
	if log.Backward == evctl.Invalid || log.Forward == evctl.Invalid {
		return a.invalid(findings)
	}
	log.Tool, log.Old, log.New = tool(), oldName, newName
	style := a.style()
	style.Rules = ci.Rules()
	return formats.Diff().Write(a.stdout, a.dir, targets, formats.DiffResult{Changelog: log, Findings: findings, Old: change.Old[0], New: change.New}, style)
}

func (a *app) diffBranch(ctx context.Context, branch string, s semantics, values []string) error {
	targets, err := formats.Diff().Parse(values)
	if err != nil {
		return err
	}
	if s != (semantics{}) {
		return usage("remove the flag, or name two schemas", "a branch is compared under the settings of each subject, which no flag overrides")
	}
	if _, isSchema := schemafile.FormatOf(branch); isSchema {
		return usage("usage: evctl diff OLD NEW", "%s is a schema, so evctl diff needs a second one", branch)
	}
	conf, err := a.load()
	if err != nil {
		return err
	}
	r, err := ci.Run(ctx, ci.Options{
		Config: conf, Against: branch, ListChanges: true, Only: []string{"parse", "compat", "registry"},
		Offline: conf.Registry.Remote(), Tool: tool(), Cache: cache(), Build: build(),
	})
	if err != nil {
		return err
	}
	style := a.style()
	style.Rules = ci.Rules()
	a.locate(&style, conf, false)
	return formats.Diff().Write(a.stdout, a.dir, targets, formats.DiffResult{Changelog: decide.DiffOfBranch(&r), Branch: &r}, style)
}

// invalid prints why a schema is invalid.
func (a *app) invalid(findings []evctl.Finding) error {
	r := report.New(tool(), report.Against{Kind: "none"}, nil, findings)
	style := a.style()
	style.Quiet = true
	if err := report.Text(a.stderr, &r, style); err != nil {
		return err
	}
	return errInvalid
}
