package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/pavedroad"
)

func newPavedroad(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "pavedroad",
		Short:   "Set up the Go library for idempotency keys, outbox and inbox",
		Example: "  evctl pavedroad sql",
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	c.AddCommand(newPavedroadSQL(a))
	return c
}

func newPavedroadSQL(a *app) *cobra.Command {
	names := []string{string(pavedroad.Idempotency), string(pavedroad.Outbox), string(pavedroad.Inbox)}
	return &cobra.Command{
		Use:   "sql [PART...]",
		Short: "Print the SQL that creates the library's tables in PostgreSQL",
		Long: `Print the SQL that creates the library's tables in PostgreSQL.

A PART is idempotency, outbox or inbox; the default is all three. Save the output
among the service's migrations.`,
		Example:   "  evctl pavedroad sql > db/001_pavedroad.sql\n  evctl pavedroad sql idempotency outbox",
		ValidArgs: names,
		Args: func(cmd *cobra.Command, args []string) error {
			for _, arg := range args {
				if err := oneOf(names)(cmd, []string{arg}); err != nil {
					return err
				}
			}
			return nil
		},
		RunE: func(_ *cobra.Command, args []string) error {
			parts := make([]pavedroad.Part, len(args))
			for i, arg := range args {
				parts[i] = pavedroad.Part(arg)
			}
			text, err := pavedroad.Migrations(parts...)
			if err == nil {
				_, err = io.WriteString(a.stdout, text)
			}
			return err
		},
	}
}
