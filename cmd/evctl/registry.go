package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/subjects"
)

func newRegistry(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "registry",
		Short:   "Manage the schemas in this repository, sync them with a remote registry, or run a registry server",
		Example: "  evctl registry new invoice.sent\n  evctl registry push --dry-run\n  evctl registry serve",
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	addGroup(c, "repository", "Schemas in this repository:", newRegistryList(a), newRegistryGet(a), newRegistryNew(a), newRegistryFreeze(a), newRegistryRetire(a))
	addGroup(c, "remote", "A remote registry:", newRegistryPull(a), newRegistryPush(a))
	addGroup(c, "server", "The registry server:", a.withEnvironment(newRegistryServe(a), newRegistryAddUser(a), newRegistryBackup(a), newRegistryRestore(a), newRegistryImport(a))...)
	return c
}

func newRegistryList(a *app) *cobra.Command {
	return &cobra.Command{
		Use:     "ls",
		Short:   "List subjects with their versions, compatibility mode and owner",
		Example: "  evctl registry ls",
		Args:    takes(0, 0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.registryList(cmd.Context()) },
	}
}

func (a *app) registryList(ctx context.Context) error {
	conf, err := a.load()
	if err != nil {
		return err
	}
	registry, closing, err := sources.OpenLocal(ctx, conf)
	if err != nil {
		return err
	}
	defer closing()
	return subjects.WriteList(ctx, a.stdout, conf, registry)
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
			_, err = a.stdout.Write(schema.Text)
			return err
		},
	}
}
