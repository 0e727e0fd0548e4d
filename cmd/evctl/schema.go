package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/app/envelopeschema"
	"github.com/evctl/evctl/internal/rfc/quarantine"
)

// schemaNames are the names that published returns a schema for.
func schemaNames() []string {
	return []string{"changelog", "config", "consumers", "contract", "dashboard", "envelope-v1", "envelope-v2", "quarantine", "report"}
}

// published returns the schema that a user's word stands for.
func published(name, schemaType string) ([]byte, error) {
	if schemaType != "json" && !strings.HasPrefix(name, "envelope-") {
		return nil, usage("remove --type", "only the envelope has a schema of type %q", schemaType)
	}
	switch name {
	case "changelog":
		return []byte(report.ChangelogSchema), nil
	case "config":
		return config.Schema, nil
	case "consumers":
		return consumers.Schema, nil
	case "contract":
		return contracts.Schema, nil
	case "dashboard":
		return []byte(dashboard.Schema), nil
	case "envelope-v1":
		return envelopeschema.Text(1, schemaType)
	case "envelope-v2":
		return envelopeschema.Text(2, schemaType)
	case "quarantine":
		return []byte(quarantine.Schema), nil
	}
	return []byte(report.Schema), nil
}

func newSchema(a *app) *cobra.Command {
	names := schemaNames()
	var schemaType string
	c := &cobra.Command{
		Use:   "schema " + alternatives(names),
		Short: "Print the JSON Schema of a file format that evctl reads or writes",
		Long: `Print the JSON Schema of a file format that evctl reads or writes. The envelope's
JSON Schema is in draft 7, which AWS Glue accepts. With --type, the envelope is
printed in Avro or Protobuf.`,
		Example:   "  evctl schema report > report.schema.json\n  evctl schema envelope-v2\n  evctl schema envelope-v2 --type avro > envelope.avsc",
		ValidArgs: names,
		Args:      oneOf(names),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := among("type", schemaType, envelopeschema.Types()); err != nil {
				return err
			}
			text, err := published(args[0], schemaType)
			if err != nil {
				return err
			}
			_, err = a.data().Write(text)
			return err
		},
	}
	c.Flags().StringVar(&schemaType, "type", "json", "for the envelope, the schema's `LANGUAGE`: json, avro or protobuf")
	complete(c, "type", fixed(envelopeschema.Types()...))
	return c
}
