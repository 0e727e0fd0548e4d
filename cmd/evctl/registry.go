package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/subjects"
	"github.com/evctl/evctl/internal/output/help"
)

func newRegistry(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "registry",
		Short:   "Manage the schemas in this repository, sync them with a remote registry, or run a registry server",
		Example: "  evctl registry new invoice.sent\n  evctl registry push --dry-run\n  evctl registry serve",
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	help.GroupCommands(c, "Schemas in this repository:", newRegistryList(a), newRegistryGet(a), newRegistryNew(a), newRegistryFreeze(a), newRegistryRetire(a))
	help.GroupCommands(c, "A remote registry:", newRegistryPull(a), newRegistryPush(a))
	help.GroupCommands(c, "The registry server:", a.withEnvironment(newRegistryServe(a), newRegistryAddUser(a), newRegistryBackup(a), newRegistryRestore(a), newRegistryImport(a))...)
	return c
}

func newRegistryList(a *app) *cobra.Command {
	var outputs []string
	c := &cobra.Command{
		Use:     "ls",
		Aliases: []string{"list"},
		Short:   "List subjects with their versions, compatibility mode and owner",
		Example: "  evctl registry ls\n  evctl registry ls -f json",
		Args:    takes(0, 0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.registryList(cmd.Context(), outputs) },
	}
	formatFlagOf(c, &outputs, formats.Subjects().Names())
	return c
}

func (a *app) registryList(ctx context.Context, outputs []string) error {
	targets, err := formats.Subjects().Parse(outputs)
	if err != nil {
		return err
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
	list, err := subjects.List(ctx, conf, registry)
	if err != nil {
		return err
	}
	return formats.Subjects().Write(a.stdout, a.dir, targets, list, a.style())
}

func newRegistryGet(a *app) *cobra.Command {
	return &cobra.Command{
		Use:               "get REF",
		Short:             "Print a version of a subject's schema (default: the latest)",
		Example:           "  evctl registry get events/order.paid@3\n  evctl registry get order.paid",
		Args:              takes(1, 1),
		ValidArgsFunction: a.completeRefs,
		RunE: func(cmd *cobra.Command, args []string) error {
			conf, err := a.load()
			if err != nil {
				return err
			}
			schema, err := sources.Resolve(cmd.Context(), conf, a.workDir(), args[0])
			if err != nil {
				return err
			}
			_, err = a.data().Write(schema.Text)
			return err
		},
	}
}
