package main

import (
	"cmp"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/library"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

func newOperations(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "operations",
		Short:   "List, retry or settle the idempotent operations that are stuck",
		Example: "  evctl operations ls --database postgres://orders@localhost/orders",
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	c.AddCommand(newOperationsList(a), newOperationsRetry(a), newOperationsSettle(a))
	return c
}

// operationFlags adds the flags that find the tables and, if id is not nil, one operation.
func operationFlags(c *cobra.Command, d *library.Database, id *idempotency.OperationID) {
	c.Flags().StringVar(&d.URL, "database", "", "the postgres:// `URL` of the service's database; the password may be in $PGPASSWORD")
	c.Flags().StringVar(&d.Schema, "schema", "", "the schema `NAME` of the library's tables, as in DB.InSchema")
	if id != nil {
		c.Flags().StringVar(&id.Tenant, "tenant", "", "the tenant's `NAME`, if several have the key")
		c.Flags().StringVar(&id.Operation, "operation", "", "the operation's `NAME`, if several have the key")
	}
}

func newOperationsList(a *app) *cobra.Command {
	var database library.Database
	var settled bool
	var format string
	formats := []string{"text", "json"}
	c := &cobra.Command{
		Use:     "ls",
		Aliases: []string{"list"},
		Short:   "List the stuck operations with their last error",
		Long: `List the stuck operations with their last error.

An operation is queued if it waits for a person, and retrying while the resolver has
attempts left. JSON also has the state that the handler saved at its recovery point.`,
		Example: "  evctl operations ls --database postgres://orders@localhost/orders",
		Args:    takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.noCheck = true
			if err := among("format", format, formats); err != nil {
				return err
			}
			list, err := database.Operations(cmd.Context(), settled)
			if err != nil {
				return err
			}
			if len(list) == 0 {
				fmt.Fprintln(a.stderr, "no operations")
			}
			return library.WriteOperations(a.stdout, list, format == "json")
		},
	}
	operationFlags(c, &database, nil)
	c.Flags().BoolVar(&settled, "settled", false, "list the settled operations, with who and why")
	c.Flags().StringVarP(&format, "format", "f", "text", "output `FORMAT`: text or json")
	complete(c, "format", fixed(formats...))
	return c
}

func newOperationsRetry(a *app) *cobra.Command {
	var database library.Database
	var id idempotency.OperationID
	c := &cobra.Command{
		Use:     "retry KEY",
		Short:   "Give a stuck operation back to the service's resolver",
		Example: "  evctl operations retry 0192f3a4-7c1e-7b2a-9d55-3f6e8a1b2c4d --database postgres://orders@localhost/orders",
		Args:    takes(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			a.noCheck, id.Key = true, args[0]
			o, err := database.Resolve(cmd.Context(), id, nil)
			if err == nil {
				escape.Linef(a.stdout, "%s of %s is due: a running resolver resumes it within 30 s if the service sets Options.Routes, and evctl operations ls lists it until it succeeds", o.Operation, o.Tenant)
			}
			return err
		},
	}
	operationFlags(c, &database, &id)
	return c
}

func newOperationsSettle(a *app) *cobra.Command {
	var database library.Database
	var id idempotency.OperationID
	var s idempotency.Settlement
	var body string
	c := &cobra.Command{
		Use:   "settle KEY",
		Short: "End a stuck operation without its handler",
		Long: `End a stuck operation without its handler.

No attempt runs afterwards. Then complete or undo the operation's effects by hand:
the command changes no table of the service, and calls no other system. A client's
retry gets --status and --body, or without them 422 idempotency_key_expired.`,
		Example: `  evctl operations settle 0192f3a4-7c1e-7b2a-9d55-3f6e8a1b2c4d --database postgres://orders@localhost/orders --status 402 --reason "refunded"`,
		Args:    takes(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			a.noCheck, id.Key, s.Body, s.By = true, args[0], []byte(body), cmp.Or(s.By, os.Getenv("USER"), os.Getenv("USERNAME"))
			o, err := database.Resolve(cmd.Context(), id, &s)
			if err == nil {
				escape.Linef(a.stdout, "%s of %s is settled; its recovery point was %q, with the state %s", o.Operation, o.Tenant, o.RecoveryPoint, cmp.Or(string(o.RecoveryState), "null"))
			}
			return err
		},
	}
	operationFlags(c, &database, &id)
	c.Flags().StringVar(&s.Why, "reason", "", "why the operation is settled, as `TEXT`; required")
	aliasFlag(c, "reason", "why")
	c.Flags().StringVar(&s.By, "by", "", "the `NAME` to record (default: $USER)")
	c.Flags().IntVar(&s.Status, "status", 0, "the HTTP status `N` to store as the response")
	c.Flags().StringVar(&body, "body", "", "the `JSON` body of that response")
	return c
}
