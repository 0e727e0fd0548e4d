package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/text/suggest"
	"github.com/evctl/evctl/registry/dir"
)

func newRegistryRetire(a *app) *cobra.Command {
	var entry dir.Retirement
	c := &cobra.Command{
		Use:   "retire SUBJECT VERSION…",
		Short: "Exclude unused versions from compatibility checks",
		Long: `Add versions to the retired list in a subject's subject.yaml, so that new schemas
are not compared with them. evctl check accepts the retirement only if no contract
lists the versions and their events can no longer be delivered or replayed.
Otherwise it requires an exception.

Outside registry.dir, the file is evctl.subjects/SUBJECT/subject.yaml,
beside evctl.yaml. evctl registry ls lists the version numbers.
Retiring all versions of a file that is edited in place ends the subject: if it has
no sunset, the day from which nobody publishes it, the sunset becomes today.`,
		Example: `  evctl registry retire order.paid 1 2 --reason "all consumers read 3" --evidence https://lag.example.com/order.paid
  evctl registry retire order.paid 1 --reason "partner moved" --exception EX-2026-014`,
		Args:              takes(2, unlimited),
		ValidArgsFunction: a.completeSubjects,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.registryRetire(cmd.Context(), args[0], args[1:], entry)
		},
	}
	c.Flags().StringVar(&entry.Reason, "reason", "", "why the versions are retired")
	c.Flags().StringVar(&entry.Evidence, "evidence", "", "link to evidence that no consumer reads the versions")
	c.Flags().StringVar(&entry.Exception, "exception", "", "`ID` of the exception that allows the retirement")
	return c
}

func (a *app) registryRetire(ctx context.Context, subject string, versions []string, entry dir.Retirement) error {
	for _, text := range versions {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 {
			return usage("give versions as numbers, such as 1 2", "%q is not a valid version", text)
		}
		entry.Versions = append(entry.Versions, n)
	}
	conf, err := a.load()
	if err != nil {
		return err
	}
	registry, closing, err := sources.OpenLocal(ctx, conf)
	if err != nil {
		return err
	}
	defer closing()
	if _, err := registry.Versions(ctx, subject); err != nil {
		return err
	}
	file, err := dir.Retire(conf.Root, registry, subject, entry)
	if err != nil {
		if known := registry.Subjects(); !slices.Contains(known, subject) {
			err = fmt.Errorf("%w%s", err, suggest.Hint(subject, known))
		}
		return &usageError{err: err}
	}
	escape.Linef(a.stdout, "%s", file)
	return nil
}
