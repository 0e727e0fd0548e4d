package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/library"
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
	var database library.Database
	c := &cobra.Command{
		Use:   "sql [PART...]",
		Short: "Print the SQL that creates the library's tables in PostgreSQL",
		Long: `Print the SQL that creates the library's tables in PostgreSQL.

A PART is idempotency, outbox or inbox; the default is all three. Save the output
among the service's migrations. After an upgrade, --database prints only the
migrations that a database lacks; it changes nothing.`,
		Example:   "  evctl pavedroad sql > db/001_pavedroad.sql\n  evctl pavedroad sql idempotency outbox\n  evctl pavedroad sql outbox --database postgres://orders@localhost/orders",
		ValidArgs: names,
		Args: func(cmd *cobra.Command, args []string) error {
			for _, arg := range args {
				if err := oneOf(names)(cmd, []string{arg}); err != nil {
					return err
				}
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("database") && database.URL == "" {
				return usage("--database postgres://USER@HOST:5432/DATABASE", "--database is empty")
			}
			text, err := database.SQL(cmd.Context(), args)
			if err != nil {
				return err
			}
			if text == "" {
				fmt.Fprintln(a.stderr, "the database is up to date")
			}
			_, err = io.WriteString(a.data(), text)
			return err
		},
	}
	c.Flags().StringVar(&database.URL, "database", "", "print only what the database at a postgres:// `URL` lacks; the password may be in $PGPASSWORD")
	c.Flags().StringVar(&database.Schema, "schema", "", "put the tables in the schema `NAME`, as DB.InSchema does")
	return c
}
