package main

import (
	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/serve"
)

func newRegistryBackup(a *app) *cobra.Command {
	var store storeFlags
	c := &cobra.Command{
		Use:   "backup FILE",
		Short: "Write the registry server's store to a file",
		Long: `Write a consistent copy of the registry server's store to FILE, or for - to standard
output. The server may be running.`,
		Example: "  evctl registry backup registry.backup\n  evctl registry backup --database postgres://evctl@db/registry - | gzip > registry.backup.gz",
		Args:    takes(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			location, err := store.location(a, cmd)
			if err != nil {
				return err
			}
			return serve.Backup(cmd.Context(), location, a.pathOrStream(args[0]), a.data())
		},
	}
	store.add(c)
	return c
}

func newRegistryRestore(a *app) *cobra.Command {
	var store storeFlags
	var lastID int
	c := &cobra.Command{
		Use:   "restore FILE",
		Short: "Fill an empty store of the registry server from a backup",
		Long: `Fill an empty store of the registry server from the backup in FILE, or for - from standard
input, completely or not at all. A backup of SQLite also restores to PostgreSQL, and the reverse.

Events may carry ids that were given out after the backup. Pass the highest one, or any larger
number, as --ids-above, so that no such id is given to another schema.`,
		Example: "  evctl registry restore registry.backup --data restored --ids-above 5000",
		Args:    takes(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			location, err := store.location(a, cmd)
			if err != nil {
				return err
			}
			return serve.Restore(cmd.Context(), location, a.pathOrStream(args[0]), lastID, a.stdin)
		},
	}
	c.Flags().IntVar(&lastID, "ids-above", 0, "give out only ids above this `ID`, in every context")
	store.add(c)
	return c
}
