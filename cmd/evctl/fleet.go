package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci/inventory"
	"github.com/evctl/evctl/internal/app/pin"
	"github.com/evctl/evctl/internal/app/platform"
	"github.com/evctl/evctl/internal/consumergroups"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/text"
)

func newFleet(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "fleet",
		Short:   "Check all repositories every night, and list their consumers",
		Example: "  evctl fleet init ../orders ../billing\n  evctl fleet run",
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	c.AddCommand(newFleetInit(a), newFleetRun(a))
	return c
}

func newFleetInit(a *app) *cobra.Command {
	var s platform.Setup
	systems := []string{"github", "gitlab"}
	c := &cobra.Command{
		Use:   "init REPOSITORY…",
		Short: "Write the platform group's repository: list, policy and nightly job",
		Long: `Write the list of repositories (fleet.yaml), the platform group's settings (platform.yaml)
and a nightly job into the current directory. Each argument is an address or a
directory that git clone takes. Only --git-url changes an existing file.`,
		Example: "  evctl fleet init --approver @acme/platform https://github.com/acme/orders",
		Args:    cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := among("ci", s.CI, systems); s.CI != "" && err != nil {
				return err
			}
			version, err := pin.Choose(s.Ref, buildInfo())
			if err != nil {
				return err
			}
			s.Dir, s.Repositories, s.Ref = a.workDir(), args, version.Ref
			s.Today = time.Now()
			err = platform.Init(cmd.Context(), s, a.stdout)
			if err == nil && version.Warning != "" {
				fmt.Fprintln(a.stderr, "evctl:", version.Warning)
			}
			return err
		},
	}
	c.Flags().StringArrayVar(&s.Approvers, "approver", nil, "a `NAME` that may approve exceptions; repeatable")
	c.Flags().StringVar(&s.CI, "ci", "", "the `SYSTEM` that runs the job: github or gitlab (default: by the address of origin)")
	c.Flags().StringVar(&s.Ref, "pin", "", "the release or full commit id of evctl that CI runs, as a `REF` (default: that of this binary)")
	gitURLFlag(c, &s.GitURL)
	complete(c, "ci", fixed(systems...))
	return c
}

func newFleetRun(a *app) *cobra.Command {
	var o inventory.FleetOptions
	c := &cobra.Command{
		Use:   "run",
		Short: "Clone and check the repositories in fleet.yaml, and write the reports",
		Long: `Clone the repositories in fleet.yaml, check them under the policy in platform.yaml,
and write the dashboard with its JSON. That JSON is also the list of consumers that
producers read. The trend continues from the report that is in the directory.

A repository without evctl is checked under the files that evctl init would write.
A repository that cannot be read is shown as such, and keeps its last known consumers.
If the brokers in fleet.yaml do not answer, the last known consumer groups stay.
evctl then writes the reports, and exits with that error's exit code.`,
		Example: "  evctl fleet run\n  evctl fleet run -o public --download-modules",
		Args:    takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			o.Options = inventory.Options{Dir: a.dir, ConfigFile: a.config, Now: time.Now(), Tool: tool(), Cache: cache(), Build: build()}
			if !a.quiet {
				o.Progress = a.stderr
			}
			d, err := inventory.RunFleet(cmd.Context(), o)
			if d != nil {
				escape.Linef(a.stdout, "wrote the reports of %s to %s", text.Count(len(d.Repositories), "repository", "repositories"), o.Reports)
				for _, warning := range d.Group.Warnings {
					escape.Linef(a.stderr, "evctl: warning: %s", warning)
				}
				if warning := consumergroups.Warning(d.ConsumerGroups); warning != "" {
					escape.Linef(a.stderr, "evctl: warning: %s", warning)
				}
			}
			return err
		},
	}
	c.Flags().StringVarP(&o.Reports, "output", "o", "reports", "write the reports to `DIR`")
	c.Flags().BoolVar(&o.DownloadModules, "download-modules", false, "run go mod download in each clone, so that lint can analyse its Go code")
	c.Flags().DurationVar(&o.BrokerTimeout, "broker-timeout", platform.BrokerTimeout, "stop reading the consumer groups after this `DURATION`")
	return c
}
