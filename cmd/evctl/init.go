package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/adopt"
	"github.com/evctl/evctl/internal/app/memory"
	"github.com/evctl/evctl/internal/app/pin"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/text"
)

type initFlags struct {
	adopt.Options
	dryRun   bool
	url, ref string
}

func newInit(a *app) *cobra.Command {
	f := initFlags{Options: adopt.Options{EditHooks: true, KeepChoices: true}}
	c := &cobra.Command{
		Use:   "init",
		Short: "Set up evctl in a repository: configuration, hook, workflow",
		Long: `Find the repository's schemas and services, write a configuration, service contracts,
a git hook and a CI workflow, and run evctl check --all. Findings that the base branch
already has are recorded in a first baseline. On a terminal, init asks before it
writes contracts. The hook is added to the file of pre-commit, husky or lefthook. Only
--git-url and --registry change other existing files.

Once the configuration is committed, a plain init writes only the hook of your clone.
--contracts, --jobs and --hook write the other files that are missing.`,
		Example: "  evctl init --dry-run\n  evctl init\n  evctl init --no-contracts\n  evctl init --git-url https://github.com/acme/evctl",
		Args:    takes(0, 0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.adopt(cmd.Context(), f) },
	}
	c.Flags().BoolVar(&f.dryRun, "dry-run", false, "list the files that would be written, without writing them")
	c.Flags().BoolVar(&f.NoContracts, "no-contracts", false, "write no service contracts, and do not ask")
	c.Flags().StringVar(&f.url, "registry", "", "add the remote registry at this `ADDRESS`, and find the subjects in it: a URL, glue:NAME or glue:REGION/NAME")
	c.Flags().StringVar(&f.ref, "pin", "", "the release or full commit id of evctl that CI runs, as a `REF` (default: that of this binary); implies --jobs")
	c.Flags().BoolVar(&f.Contracts, "contracts", false, "write the missing service contracts, also with a committed configuration")
	c.Flags().BoolVar(&f.Jobs, "jobs", false, "write the missing CI jobs, also with a committed configuration")
	c.Flags().BoolVar(&f.Hook, "hook", false, "add the hook to the team's shared hooks, also with a committed configuration")
	gitURLFlag(c, &f.GitURL)
	return c
}

func gitURLFlag(c *cobra.Command, address *string) {
	c.Flags().StringVar(address, "git-url", "", "the git `URL` of your company's copy of evctl, for new and existing jobs and hooks (for new ones also $EVCTL_GIT_URL)")
}

func (a *app) adopt(ctx context.Context, f initFlags) error {
	if f.Contracts && f.NoContracts {
		return usage("remove one of them", "--contracts and --no-contracts contradict each other")
	}
	f.Binary, _ = os.Executable() // without a path, the hook searches only the PATH
	f.Jobs = f.Jobs || f.ref != ""
	version, err := pin.Choose(f.ref, buildInfo())
	if err != nil {
		return err
	}
	memory.LimitForHistory()
	done := a.progress("searching the repository")
	survey, err := adopt.LookWith(ctx, a.workDir(), f.Options)
	done()
	if err != nil {
		return err
	}
	fmt.Fprintln(a.stdout, "found:")
	a.printFacts(survey.Lines())
	enrollment := survey.Enrollment()
	a.printFacts(enrollment)
	if len(enrollment) > 0 && !f.dryRun && !f.Contracts && !a.agrees("Write the service contracts?") {
		survey.DeclineContracts()
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	plan := survey.Plan(version.Ref)
	if f.url != "" {
		done := a.progress("reading the registry")
		found, err := survey.Connect(ctx, &plan, f.url)
		done()
		if err != nil {
			return err
		}
		a.printFacts(found)
	}
	if !f.dryRun {
		if _, err := survey.Write(plan); err != nil {
			return err
		}
	}
	shown := plan
	if !a.verbose {
		shown = survey.Brief(plan)
	}
	a.printPlan(shown, f.dryRun)
	if plan.Pinned && version.Warning != "" {
		fmt.Fprintln(a.stdout, "\nwarning:", version.Warning)
	}
	return a.tryOut(ctx, survey, plan, f)
}

// agrees asks a question on a terminal. Elsewhere, as for an empty line, the answer is yes.
func (a *app) agrees(question string) bool {
	if a.keyboard() == nil || !isTTY(a.stderr) {
		return true
	}
	fmt.Fprint(a.stderr, question, " [Y/n] ")
	line, err := bufio.NewReader(a.stdin).ReadString('\n')
	answer := strings.ToLower(strings.TrimSpace(line))
	return err == nil && slices.Contains([]string{"", "y", "yes"}, answer)
}

// tryOut checks everything with the planned configuration, or the existing one. A
// gate that cannot run yet, as before the first commit, is not an error. The check
// uses no cache, because that lies outside the repository.
func (a *app) tryOut(ctx context.Context, survey *adopt.Survey, plan adopt.Plan, f initFlags) error {
	connects := f.url != "" && !f.dryRun // a dry run has not written the subjects' remote names
	writes := connects || !f.dryRun && !survey.Committed
	command := "evctl check --all"
	if f.url != "" && !connects {
		command += " --offline"
	}
	fmt.Fprintf(a.stdout, "\n%s says:\n", command)
	conf, err := a.load()
	if len(plan.Files) > 0 && plan.Files[0].Path == "evctl.yaml" {
		conf, err = sources.ParseConfig(ctx, survey.Root, plan.Files[0].Path, plan.Files[0].Text)
	}
	var trial ci.Trial
	if err == nil {
		tell, done := a.progressOfCheck()
		trial, err = ci.Try(ctx, ci.Options{Config: conf, WriteBaseline: writes, NoForecast: true, Offline: !connects, Tool: tool(), Progress: tell})
		done()
	}
	if _, unwritten := errors.AsType[*atomicfile.Error](err); unwritten || ctx.Err() != nil {
		return cmp.Or(ctx.Err(), err)
	}
	if err != nil {
		fmt.Fprintln(a.stdout, "  nothing yet:", escape.Lines(err.Error()))
		if trial.Subjects > 0 {
			fmt.Fprintf(a.stdout, "  %s to compare\n", text.Count(trial.Subjects, "subject", "subjects"))
		}
		return nil
	}
	a.printFacts(trial.Lines())
	if trial.Known > 0 && survey.Committed && !writes {
		a.printFacts([]string{"until then they fail that check; to record them, run", "  evctl check --baseline write"})
	}
	return nil
}

func (a *app) printFacts(lines []string) {
	for _, line := range lines {
		escape.Linef(a.stdout, "  %s", line)
	}
}

func (a *app) printPlan(plan adopt.Plan, dryRun bool) {
	if dryRun {
		a.printFiles("would write:", plan.Files)
		a.printFiles("would add to:", plan.Edits)
	} else {
		a.printFiles("wrote:", plan.Files)
		a.printFiles("added to:", plan.Edits)
	}
	a.printNotes(plan.Notes)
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
