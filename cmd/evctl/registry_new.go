package main

import (
	"errors"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/registry/dir"
)

func newRegistryNew(a *app) *cobra.Command {
	var format, owner string
	c := &cobra.Command{
		Use:   "new SUBJECT",
		Short: "Create a subject with its directory, settings and first version",
		Long: `Create a subject with its directory, settings and first version, below registry.dir.
If evctl.yaml names no place for schemas, the subject is created in schemas/events.`,
		Example: "  evctl registry new invoice.sent --owner @billing\n  evctl registry new fee.charged --type protobuf",
		Args:    takes(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			known := []string{string(evctl.JSON), string(evctl.Avro), string(evctl.Protobuf)}
			if err := among("type", format, known); err != nil {
				return err
			}
			conf, err := a.load()
			if err != nil {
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
	complete(c, "type", fixed("json", "avro", "protobuf"))
	return c
}
