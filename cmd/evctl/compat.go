package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/memory"
	"github.com/evctl/evctl/internal/output/help"
)

type compatFlags struct {
	batch   string
	formats []string
	deploy  deployFlags
	witness string
	semantics
}

func newCompat(a *app) *cobra.Command {
	var f compatFlags
	c := &cobra.Command{
		Use:   "compat OLD NEW",
		Short: "Check whether a new schema is compatible with an old one",
		Long: `Check whether NEW is compatible with OLD: whether consumers that use one schema
can read events written with the other.

A schema is a file (.json, .avsc, .proto), a file at a git revision
(HEAD~1:schemas/order.json), a ref (events/order.paid@3), or
REGISTRY:SUBJECT@VERSION in the configured remote registry. If OLD is a subject
without a version, NEW is checked as its next version, against the versions that
the compatibility mode selects. The exit code is 0 if compatible, 1 if
incompatible or undecided, and 2 if a schema is invalid.

Two AsyncAPI or EventBridge documents are compared message by message; FILE#NAME
is one message.

With --can-i-deploy, check whether a service is safe to deploy: the schemas that
its contract publishes must be compatible with the published versions, and it must
be able to read the events that it consumes. The exit code is 0 for yes, 1 for no,
and 3 if the check could not run.`,
		Example: `  evctl compat old.avsc new.avsc
  evctl compat events/order.paid@3 order.paid/4.json --compatibility BACKWARD
  evctl compat events/order.paid proposed.avsc
  evctl compat main:asyncapi.yaml asyncapi.yaml
  evctl compat --batch cases.ndjson > answers.ndjson
  evctl compat --can-i-deploy orders`,
		Args: func(cmd *cobra.Command, args []string) error {
			if err := f.deploy.check(cmd, args); err != nil || f.deploy.service != "" {
				return err
			}
			if f.batch != "" {
				return batchAlone(cmd, args)
			}
			return takes(2, 2)(cmd, args)
		},
		ValidArgsFunction: a.completeRefs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.deploy.service != "" {
				return a.canDeploy(cmd.Context(), f)
			}
			if f.batch != "" {
				return a.batch(cmd.Context(), f.batch)
			}
			return a.compat(cmd.Context(), args[0], args[1], f)
		},
	}
	c.Flags().StringVar(&f.batch, "batch", "", "compare the schema pairs in `FILE` (- is standard input), one JSON object per line")
	formatFlag(c, &f.formats)
	witnessFlag(c, &f.witness)
	f.semantics.flags(c)
	f.deploy.flags(c)
	help.GroupFlags(c, "Deployment:", "can-i-deploy", "against", "offline")
	return c
}

// batchAlone refuses arguments and flags beside --batch: a case says for itself
// what they would say.
func batchAlone(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return usage("put the schemas in the batch file", "--batch takes no arguments, got %q", args[0])
	}
	var err error
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if flag.Name != "batch" && cmd.InheritedFlags().Lookup(flag.Name) == nil {
			err = usage("set this option in each line of the batch file", "--%s has no effect with --batch", flag.Name)
		}
	})
	return err
}

func (a *app) compat(ctx context.Context, oldName, newName string, f compatFlags) error {
	outputs, err := parseOutputs(f.formats)
	if err != nil {
		return err
	}
	events, err := wholeEvents(f.witness)
	if err != nil {
		return err
	}
	overrides, err := f.overrides()
	if err != nil {
		return err
	}
	conf, err := a.loadFor(oldName, newName)
	if err != nil {
		return err
	}
	start := time.Now()
	r, change, err := decide.Compare(ctx, compat.New().Remember(cache(), build()), decide.Request{
		Config: conf, WorkDir: a.workDir(), Old: oldName, New: newName, Overrides: overrides, WholeEvents: events, Tool: tool(),
	})
	if err != nil {
		return err
	}
	if conf != nil && decide.Subject(change) != "" {
		a.warnUnreadContracts(ctx, conf)
	}
	style := a.style()
	style.Elapsed, style.Rules = time.Since(start), ci.Rules()
	a.locate(&style, conf, false)
	style.Old = style.Source
	for _, old := range change.Old {
		style.Old = textOf(old, style.Old)
	}
	style.Source = textOf(change.New, style.Source)
	if err := a.print(&r, outputs, style); err != nil {
		return err
	}
	return verdictError(r)
}

// textOf returns a schema's text as it was compared, and other files as they are.
func textOf(s *evctl.Schema, others func(string) ([]byte, error)) func(string) ([]byte, error) {
	return func(file string) ([]byte, error) {
		if text, ok := s.Source(file); ok {
			return text, nil
		}
		return others(file)
	}
}

// verdictError returns the error that ends the command. As in evctl check, the
// findings decide: a probable rename fails beside a compatible verdict, and a rule
// that the configuration lowers does not.
func verdictError(r report.Report) error {
	switch {
	case r.Summary.Verdict == evctl.Invalid:
		return errInvalid
	case r.Summary.Error > 0:
		return errFindings
	}
	return nil
}

func (a *app) batch(ctx context.Context, file string) error {
	in, err := a.open(file)
	if err != nil {
		return err
	}
	defer in.Close()
	defer memory.TuneForBatch()()
	return compat.New().Batch(ctx, in, a.data())
}
