package main

import (
	"context"
	"errors"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/subjects"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/registry/dir"
)

func newRegistryNew(a *app) *cobra.Command {
	var format, owner, goType string
	c := &cobra.Command{
		Use:   "new SUBJECT",
		Short: "Create a subject with its directory, settings and first version",
		Long: `Create a subject with its directory, settings and first version, below registry.dir.
If evctl.yaml names no place for schemas, the subject is created in schemas/events.

With --from-type, the first version is a JSON Schema of what encoding/json writes for
a Go type, or Jackson for a compiled Java or Kotlin class. The type gets an
//evctl:event comment, so that evctl check compares the two.
Without registry.dir, the file follows a path under schemas in evctl.yaml, or a path
is added there. After the type has changed, the same command writes the next version.`,
		Example: "  evctl registry new invoice.sent --owner @billing\n  evctl registry new fee.charged --type protobuf\n  evctl registry new order.paid --from-type orders.Paid",
		Args:    takes(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			known := []string{string(evctl.JSON), string(evctl.Avro), string(evctl.Protobuf)}
			if err := among("type", format, known); err != nil {
				return err
			}
			if cmd.Flags().Changed("from-type") {
				if format != string(evctl.JSON) {
					return usage("leave out --type", "--from-type writes JSON Schema, not %s", format)
				}
				return a.newFromType(cmd.Context(), args[0], goType, owner)
			}
			conf, err := a.load()
			if err != nil {
				return err
			}
			if err := subjects.CheckNamesake(cmd.Context(), conf, args[0]); err != nil {
				return err
			}
			layout, err := sources.Embedded(conf)
			if err != nil {
				return err
			}
			files, err := dir.New(conf.Root, layout, args[0], evctl.Format(format), owner)
			if errors.Is(err, fs.ErrExist) {
				return usage("to change its schema, add a new version file to its directory", "subject %s already exists", args[0])
			}
			if err != nil {
				return &usageError{err: err}
			}
			for _, file := range files {
				escape.Linef(a.stdout, "%s", file)
			}
			return nil
		},
	}
	c.Flags().StringVar(&format, "type", "json", "the schema's `LANGUAGE`: json, avro or protobuf")
	c.Flags().StringVarP(&format, "format", "f", "json", "the released spelling of --type")
	hideFlags(c, "format")
	c.Flags().StringVar(&owner, "owner", "", "team or person that owns the subject, such as @payments")
	c.Flags().StringVar(&goType, "from-type", "", "write the schema from the Go type or the class `PKG.TYPE`; PKG is a package's name, folder or import path")
	complete(c, "type", fixed("json", "avro", "protobuf"))
	return c
}

func (a *app) newFromType(ctx context.Context, subject, goType, owner string) error {
	conf, err := a.load()
	if err != nil {
		return err
	}
	done := a.progress("reading the Go code")
	created, err := subjects.FromType(ctx, conf, subject, goType, owner)
	done()
	for _, file := range created.Files {
		escape.Linef(a.stdout, "%s", file)
	}
	for _, note := range created.Notes {
		escape.Linef(a.stderr, "%s", note)
	}
	return err
}
