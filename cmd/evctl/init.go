package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/adopt"
	"github.com/evctl/evctl/internal/app/pin"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/output/escape"
)

func newInit(a *app) *cobra.Command {
	var dryRun bool
	var url, ref string
	c := &cobra.Command{
		Use:   "init",
		Short: "Set up evctl in a repository: configuration, hook, workflow",
		Long: `Find the repository's schemas and services, write a configuration, service contracts,
a git hook and a CI workflow, and run evctl check --all. Findings that the base branch
already has are recorded in a first baseline. Existing files are not changed.`,
		Example: "  evctl init --dry-run\n  evctl init",
		Args:    takes(0, 0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.adopt(cmd.Context(), dryRun, url, ref) },
	}
	c.Flags().BoolVar(&dryRun, "dry-run", false, "list the files that would be written, without writing them")
	c.Flags().StringVar(&url, "registry", "", "add the Confluent-compatible registry at this `URL`, and detect its subject name strategy")
	c.Flags().StringVar(&ref, "pin", "", "the release or full commit id of evctl that CI runs, as a `REF` (default: that of this binary)")
	return c
}

func (a *app) adopt(ctx context.Context, dryRun bool, url, ref string) error {
	version, err := pin.Choose(ref, buildInfo())
	if err != nil {
		return err
	}
	survey, err := adopt.Look(ctx, a.workDir())
	if err != nil {
		return err
	}
	fmt.Fprintln(a.stdout, "found:")
	for _, line := range survey.Lines() {
		escape.Linef(a.stdout, "  %s", line)
	}
	plan := survey.Plan(version.Ref)
	if url != "" {
		if survey.ConfigFile != "" {
			return usage("set registry.url there; evctl check --all then names the subject name strategy", "--registry: %s exists already", survey.ConfigFile)
		}
		var found string
		if plan.Files[0].Text, found, err = sources.Connect(ctx, survey.Root, plan.Files[0].Text, url); err != nil {
			return err
		}
		escape.Linef(a.stdout, "  %s", found)
	}
	if dryRun {
		a.printFiles("would write:", plan.Files)
	} else {
		if _, err := survey.Write(plan); err != nil {
			return err
		}
		a.printFiles("wrote:", plan.Files)
	}
	a.printNotes(plan.Notes)
	if plan.Pinned && version.Warning != "" {
		fmt.Fprintln(a.stdout, "\nwarning:", version.Warning)
	}
	return a.tryOut(ctx, survey.Root, plan, dryRun)
}

// tryOut checks everything with the planned configuration, or the existing one. A
// gate that cannot run yet, as before the first commit, is not an error.
func (a *app) tryOut(ctx context.Context, root string, plan adopt.Plan, dryRun bool) error {
	fmt.Fprintln(a.stdout, "\nevctl check --all says:")
	conf, err := a.load()
	if len(plan.Files) > 0 && plan.Files[0].Path == "evctl.yaml" {
		conf, err = sources.ParseConfig(ctx, root, plan.Files[0].Path, plan.Files[0].Text)
	}
	var trial ci.Trial
	if err == nil {
		done := a.progress("checking")
		trial, err = ci.Try(ctx, ci.Options{Config: conf, WriteBaseline: !dryRun, Offline: true, Tool: tool(), Cache: cache(), Build: build()})
		done()
	}
	if _, unwritten := errors.AsType[*atomicfile.Error](err); unwritten || ctx.Err() != nil {
		return cmp.Or(ctx.Err(), err)
	}
	if err != nil {
		fmt.Fprintln(a.stdout, "  nothing yet:", escape.Lines(err.Error()))
		return nil
	}
	for _, line := range trial.Lines() {
		escape.Linef(a.stdout, "  %s", line)
	}
	return nil
}

func (a *app) printFiles(title string, files []adopt.File) {
	if len(files) == 0 {
		return
	}
	fmt.Fprintln(a.stdout, "\n"+title)
	w := tabwriter.NewWriter(a.stdout, 0, 0, 2, ' ', 0)
	for _, f := range files {
		escape.Row(w, "  "+f.Path, f.Why)
	}
	w.Flush()
}

func (a *app) printNotes(notes []adopt.Note) {
	if len(notes) == 0 {
		return
	}
	fmt.Fprintln(a.stdout, "\nleft as they are:")
	for _, n := range notes {
		escape.Linef(a.stdout, "  %s: %s", n.Path, n.Why)
		for line := range strings.Lines(n.Add) {
			escape.Linef(a.stdout, "      %s", strings.TrimSuffix(line, "\n"))
		}
	}
}
