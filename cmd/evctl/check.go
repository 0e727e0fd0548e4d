package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/app/memory"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/help"
	"github.com/evctl/evctl/internal/output/wrap"
	"github.com/evctl/evctl/internal/text/suggest"
)

type checkFlags struct {
	against, baseline, failOn     string
	staged, offline, all, onlyNew bool
	only, skip, formats           []string
	comment                       bool
	witness                       string
}

func newCheck(a *app) *cobra.Command {
	var f checkFlags
	c := &cobra.Command{
		Use:   "check",
		Short: "Check what changed against the base branch",
		Long: `Check the schemas, sample events, Go code, service contracts and exceptions that
changed since the base branch. Findings that the base branch already has are shown
as known and do not fail. A changed schema that cannot be checked is an error.
Without a configuration, evctl searches the repository for schemas.`,
		Example: `  evctl check                          # in a pull request, or before one
  evctl check --staged                 # in a hook: the index, without network
  evctl check --all                    # every subject, changed or not
  evctl check -f text -f sarif=out.sarif
  evctl check --against =v1.4.0 --only compat,registry`,
		Args: takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error { return a.check(cmd.Context(), f) },
	}
	flags := c.Flags()
	flags.StringVar(&f.against, "against", "", "use `REF` as the base branch; =REF compares with that commit, not the merge-base (default: the base branch)")
	flags.BoolVar(&f.staged, "staged", false, "check what the next commit touches, without using the network; silent if all is well")
	flags.BoolVar(&f.offline, "offline", false, "skip the remote registry")
	flags.BoolVar(&f.all, "all", false, "check everything, and also fail on findings that the base branch has")
	flags.StringSliceVar(&f.only, "only", nil, "run only these rule `FAMILIES` or rules")
	flags.StringSliceVar(&f.skip, "skip", nil, "skip these rule `FAMILIES` or rules")
	flags.BoolVar(&f.onlyNew, "new", false, "hide findings that the base branch has too")
	flags.StringVar(&f.baseline, "baseline", "", "`write` the current findings to the baseline file, or remove fixed ones from it")
	flags.BoolVar(&f.comment, "comment", false, "in a CI job of GitHub or GitLab, keep the report as one comment on the pull request")
	formatFlag(c, &f.formats)
	witnessFlag(c, &f.witness)
	flags.StringVar(&f.failOn, "fail-on", "", "lowest `SEVERITY` that fails the check: error, warning, info or never (default: as configured, error)")
	a.registryFlag(c, "offline", "staged", "baseline")
	help.GroupFlags(c, "What to check:", "against", "staged", "all", "registry", "offline", "only", "skip")
	help.GroupFlags(c, "What fails:", "fail-on", "new", "baseline")
	help.GroupFlags(c, "Output:", "format", "comment", "witness")
	complete(c, "only", completeFamilies)
	complete(c, "skip", completeFamilies)
	complete(c, "fail-on", fixed("error", "warning", "info", "never"))
	complete(c, "baseline", fixed("write"))
	return c
}

// newBreaking is check for hands that know buf.
func newBreaking(a *app) *cobra.Command {
	c := newCheck(a)
	c.Use, c.Hidden = "breaking", true
	run := c.RunE
	c.RunE = func(cmd *cobra.Command, args []string) error {
		fmt.Fprintln(a.stderr, "evctl: breaking is called check here; running evctl check")
		return run(cmd, args)
	}
	return c
}

func (a *app) check(ctx context.Context, f checkFlags) (err error) {
	project := filepath.Join(a.workDir(), a.config)
	defer func() {
		if f.comment && !isVerdict(err) && !errors.Is(err, context.Canceled) {
			a.warnOfComment(formats.RetractComment(project))
		}
	}()
	outputs, err := parseOutputs(f.formats)
	if err != nil {
		return err
	}
	if f.baseline != "" && f.baseline != "write" {
		return usage("--baseline write", "unknown value %q of --baseline%s", f.baseline, suggest.Hint(f.baseline, []string{"write"}))
	}
	events, err := wholeEvents(f.witness)
	if err != nil {
		return err
	}
	conf, err := a.load()
	if err != nil && !(errors.Is(err, config.ErrNothing) && a.inRepository()) { // the base may hold something
		return err
	}
	if err := a.useRegistry(conf); err != nil {
		return err
	}
	if err := setFailOn(conf, f.failOn); err != nil {
		return err
	}
	memory.TuneForCheck()
	start := time.Now()
	tell, done := a.progressOfCheck()
	r, err := ci.Run(ctx, ci.Options{
		Config: conf, Against: f.against, Staged: f.staged, Offline: f.offline, All: f.all,
		Only: f.only, Skip: f.skip, New: f.onlyNew, WriteBaseline: f.baseline == "write", WholeEvents: events, Tool: tool(),
		Cache: cache(), Build: build(), ListChanges: f.comment || formats.ListsChanges(outputs), Progress: tell,
	})
	done()
	if err != nil {
		return err
	}
	style := a.gateStyle(conf, f.staged, start)
	style.Hook = f.staged
	err = a.conclude(&r, outputs, conf, style)
	if f.comment && isVerdict(err) {
		a.warnOfComment(formats.Comment(project, outputs, &r, style))
	}
	return err
}

func isVerdict(err error) bool { return err == nil || errors.Is(err, errFindings) }

// warnOfComment reports an error that must not change the job's result.
func (a *app) warnOfComment(err error) {
	if err != nil {
		escape.Linef(a.stderr, "evctl: the pull request's comment was not updated: %v", err)
	}
}

// gateStyle is the style of a run over the repository that began at start.
func (a *app) gateStyle(conf *config.Config, staged bool, start time.Time) report.Style {
	style := a.style()
	style.Elapsed = time.Since(start)
	style.Rules = ci.Rules()
	style.Exceptions = true
	style.Brief = true
	a.locate(&style, conf, staged)
	return style
}

// conclude prints what a run over the repository found, and fails on what the
// configuration says fails.
func (a *app) conclude(r *report.Report, outputs []output.Target, conf *config.Config, style report.Style) error {
	if err := setFailOn(conf, r.FailOn); err != nil {
		return err
	}
	style.Fails = conf.FailOn.Fails
	for i, f := range r.Findings {
		r.Findings[i].Remedy = a.registry.Advise(f.Remedy)
	}
	for i, note := range r.Notes {
		r.Notes[i] = a.registry.Advise(note)
	}
	if err := a.print(r, outputs, style); err != nil {
		return err
	}
	if ci.ExitCode(*r, nil, conf.FailOn) != ci.ExitClean {
		return errFindings
	}
	return nil
}

// setFailOn lets a flag decide over the configuration.
func setFailOn(conf *config.Config, text string) error {
	if text == "" {
		return nil
	}
	if err := conf.FailOn.UnmarshalText([]byte(text)); err != nil {
		return usage("error is the default", "--fail-on: %s", err)
	}
	return nil
}

// progress says on a terminal what takes so long, until done is called.
func (a *app) progress(what string) (done func()) {
	return a.showing(func(time.Duration) string { return what })
}

// showing writes a line to the terminal twice a second until done.
func (a *app) showing(line func(elapsed time.Duration) string) (done func()) {
	if !isTerminal(a.stderr) || a.quiet {
		return func() {}
	}
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		start := time.Now()
		for shown := false; ; shown = true {
			select {
			case <-stop:
				if shown {
					fmt.Fprint(a.stderr, "\r\x1b[K")
				}
				return
			case <-time.After(500 * time.Millisecond):
				elapsed := time.Since(start)
				status := fmt.Sprintf("%s, %.1fs", escape.Line(line(elapsed)), elapsed.Seconds())
				firstLine, _, _ := strings.Cut(wrap.After("", status, wrap.Width(a.stderr)-1), "\n") // only one line can be redrawn
				fmt.Fprintf(a.stderr, "\r%s \x1b[K", firstLine)
			}
		}
	}()
	return func() { close(stop); <-stopped }
}
