package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/output/escape"
)

type bundleFlags struct {
	out, base                  string
	offline, check, requireAll bool
}

func newBundle(a *app) *cobra.Command {
	var f bundleFlags
	c := &cobra.Command{
		Use:   "bundle",
		Short: "Write the registry's schemas to one file for go:embed",
		Long: `Write every version that evctl registry ls lists, its references and the validation
settings to one file, which a producer embeds and loads with envelope.FromBundle.
If the latest version of a subject does not compile, nothing is written and the exit code is 1.

If a remote registry is configured, the bundle includes its schema ids and GUIDs. The
same schemas, ids and settings always give the same bytes. A bundle that was modified
fails to load.

evctl check reports a committed bundle whose schemas are stale, if the file ends in .zip
or is listed under bundles in evctl.yaml.`,
		Example: `  evctl bundle -o internal/contracts/contracts.zip
  evctl bundle -o internal/contracts/contracts.zip --check`,
		Args: takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd.Context(), a) },
	}
	c.Flags().StringVarP(&f.out, "output", "o", "contracts.zip", "`FILE` to write; - is standard output")
	c.Flags().BoolVar(&f.check, "check", false, "write nothing; exit with 1 if the file is stale")
	c.Flags().BoolVar(&f.requireAll, "require-all", false, "also fail for a schema that needs a file outside the repository")
	c.Flags().StringVar(&f.base, "base", "", "count all edits of a file since the branch left `REF` as one version, as a merge does")
	c.Flags().BoolVar(&f.offline, "offline", false, "do not contact the remote registry; schema ids are neither written nor checked")
	a.registryFlag(c, "offline")
	return c
}

func (f bundleFlags) run(ctx context.Context, a *app) error {
	if f.check && f.out == "-" {
		return usage("pass the committed bundle with -o FILE", "--check cannot read standard output")
	}
	conf, err := a.loadWithRegistry()
	if err != nil {
		return err
	}
	if conf != nil && validate.IsUpstream(conf, a.path(f.out)) {
		return usage("choose another name with -o FILE", "%s is listed under upstream: another repository writes it", f.out)
	}
	if f.offline && conf != nil {
		conf.Registry.LeaveRemote()
	}
	bundle, warnings, err := validate.Bundle(ctx, conf, f.base)
	if err != nil {
		return err
	}
	if bundle, err = validate.WithAddress(bundle, a.registry); err != nil {
		return err
	}
	f.warn(a, warnings)
	f.warnOfOtherIDs(a)
	if validate.HasProblems(ctx, bundle, f.requireAll) {
		fmt.Fprintln(a.stderr, "evctl: no bundle was written: correct the schemas that cannot validate events, or list their files under exclude in evctl.yaml")
		return errFindings
	}
	if !f.check {
		return f.write(a, bundle)
	}
	verdict, err := validate.CheckBundle(ctx, conf, a.path(f.out), f.base, bundle)
	f.warn(a, verdict.Warnings)
	if err != nil || len(verdict.Stale) == 0 {
		return err
	}
	f.printStale(a.stderr, verdict, a.registry.Flag())
	return errFindings
}

func (f bundleFlags) write(a *app, bundle []byte) error {
	if f.out == "-" {
		_, err := a.data().Write(bundle)
		return err
	}
	if err := atomicfile.Write(a.path(f.out), bundle, 0o644); err != nil {
		return fmt.Errorf("write %s: %w", f.out, cause(err))
	}
	return nil
}

func (bundleFlags) warn(a *app, warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintf(a.stderr, "evctl: warning: %s\n", escape.Line(a.registry.Advise(warning)))
	}
}

func (f bundleFlags) warnOfOtherIDs(a *app) {
	if f.offline {
		return
	}
	if earlier := validate.AddressOf(a.path(f.out)).Flag(); earlier != "" && earlier != a.registry.Flag() {
		f.warn(a, []string{f.out + " was written with" + earlier + "; repeat that flag if the file is for that registry, since each has its own ids"})
	}
}

func (f bundleFlags) printStale(w io.Writer, verdict validate.BundleVerdict, registryFlag string) {
	fmt.Fprintf(w, "evctl: %s is stale:\n", f.out)
	for _, part := range verdict.Stale {
		fmt.Fprintf(w, "  %s\n", escape.Line(part))
	}
	fmt.Fprintf(w, "  hint: run %s, and commit the file\n", escape.Line(validate.BundleCommand(f.out, verdict.Base)+registryFlag))
}
