package main

import (
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/deadletters"
)

func newDeadLetters(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:   "dead-letters",
		Short: "List, replay, force or discard the events that a consumer has not applied",
		Long: `List, replay, force or discard the events that a consumer has not applied.

URL is where the service mounts inbox.Admin; without a path it is
/v1/admin/dead-letters. Credentials come from the environment:

  EVCTL_ADMIN_TOKEN     a bearer token
  EVCTL_ADMIN_HEADERS   lines of "Name: value", for any other scheme
  EVCTL_ADMIN_CA        a PEM file with the authorities to trust
  EVCTL_ADMIN_CERT      a PEM file with a client certificate
  EVCTL_ADMIN_KEY       a PEM file with its key`,
		Example: "  evctl dead-letters ls https://billing.internal",
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	c.AddCommand(newDeadLettersList(a), newDeadLettersShow(a),
		newDeadLettersChange(a, "replay", "Apply dead letters again, and then the events parked behind them",
			"A replay never breaks the order of an aggregate's events. The exit code is 1 if a\ndead letter remains, or if an event behind it fails."),
		newDeadLettersChange(a, "force", "Apply dead letters out of order",
			"Force a gap that will never be filled, a stale event, or a dead one that has the id\nof another. The exit code is 1 if a dead letter remains, or if an event behind it fails."),
		newDeadLettersChange(a, "discard", "Give up dead letters, and print their quarantine entries",
			"The events behind a discarded one are applied. The service records the reason and\nthe authenticated operator. Standard output has only the entries for the quarantine list."))
	return c
}

// adminCommand adds what the commands share. The first argument is the URL.
func (a *app) adminCommand(c *cobra.Command, formats []string, run func(*deadletters.Client, deadletters.Selection, deadletters.Output) error) *cobra.Command {
	var consumer, format string
	c.RunE = func(_ *cobra.Command, args []string) error {
		a.noCheck = true
		if err := among("format", format, formats); err != nil {
			return err
		}
		client, err := deadletters.NewClient(args[0], os.Getenv)
		if err != nil {
			return err
		}
		return run(client, deadletters.Selection{Consumer: consumer, Targets: args[1:]}, deadletters.Output{Data: a.stdout, Notes: a.stderr, Format: format})
	}
	c.Flags().StringVar(&consumer, "consumer", "", "only the consumer `NAME`; an ID needs it if the service has several")
	c.Flags().StringVarP(&format, "format", "f", "text", "output `FORMAT`: "+strings.Join(formats, ", "))
	complete(c, "format", fixed(formats...))
	return c
}

func newDeadLettersList(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "ls URL [GROUP...]",
		Aliases: []string{"list"},
		Short:   "List dead letters grouped by reason, or the members of groups",
		Example: `  evctl dead-letters ls https://billing.internal
  evctl dead-letters ls https://billing.internal g3fa41c07
  evctl dead-letters ls https://billing.internal --discarded --format quarantine`,
		Args: takes(1, unlimited),
	}
	discarded := c.Flags().Bool("discarded", false, "list the discarded dead letters, with who and why")
	return a.adminCommand(c, []string{"text", "json", "quarantine"}, func(client *deadletters.Client, s deadletters.Selection, o deadletters.Output) error {
		return client.List(c.Context(), s, *discarded, o)
	})
}

func newDeadLettersShow(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "show URL ID",
		Short:   "Show a dead letter with its topic, partition, offset and bytes",
		Example: "  evctl dead-letters show https://billing.internal 311",
		Args:    takes(2, 2),
	}
	return a.adminCommand(c, []string{"text", "json"}, func(client *deadletters.Client, s deadletters.Selection, o deadletters.Output) error {
		return client.Show(c.Context(), s.Consumer, s.Targets[0], o)
	})
}

func newDeadLettersChange(a *app, action, short, long string) *cobra.Command {
	change, line := deadletters.Change{Action: action}, "  evctl dead-letters "+action+" https://billing.internal "
	c := &cobra.Command{
		Use:     action + " URL ID|GROUP...",
		Short:   short,
		Long:    short + ".\n\n" + long + "\nWith --format json, each dead letter has one line.",
		Example: line + "g3fa41c07 --dry-run\n" + line + "311",
		Args:    takes(2, unlimited),
	}
	c.Flags().BoolVar(&change.DryRun, "dry-run", false, "print the chosen dead letters, and change nothing")
	if action == "discard" {
		c.Example += ` --reason "a test order"`
		c.Flags().StringVar(&change.Why, "reason", "", "why the events are discarded, as `TEXT`; required")
		aliasFlag(c, "reason", "why")
	}
	return a.adminCommand(c, []string{"text", "json"}, func(client *deadletters.Client, s deadletters.Selection, o deadletters.Output) error {
		change.Selection = s
		clean, err := client.Change(c.Context(), change, o)
		if err == nil && !clean {
			return errFindings
		}
		return err
	})
}
