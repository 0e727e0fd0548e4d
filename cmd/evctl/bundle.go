package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/output/escape"
)

func newBundle(a *app) *cobra.Command {
	var out string
	var offline bool
	c := &cobra.Command{
		Use:   "bundle",
		Short: "Write the registry's schemas to one file for go:embed",
		Long: `Write the schemas of the embedded registry, the messages of AsyncAPI and EventBridge
documents, and the validation settings to one file, which a producer embeds and loads
with envelope.FromBundle.

If a remote registry is configured, the bundle includes its schema ids and GUIDs. The
same schemas, ids and settings always give the same bytes. A bundle that was modified
fails to load.`,
		Example: `  evctl bundle -o internal/contracts/contracts.zip`,
		Args:    takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			conf, err := a.load()
			if err != nil {
				return err
			}
			if offline && conf != nil {
				conf.Registry.LeaveRemote()
			}
			bundle, leftOut, err := validate.Bundle(cmd.Context(), conf)
			if err != nil {
				return err
			}
			if len(leftOut) > 0 {
				fmt.Fprintf(a.stderr, "evctl: not in the bundle, because their files are not in the embedded layout or cannot be read, or a named reference is ambiguous: %s\n", escape.Line(strings.Join(leftOut, ", ")))
			}
			if out == "-" {
				_, err = a.stdout.Write(bundle)
				return err
			}
			if err := atomicfile.Write(a.path(out), bundle, 0o644); err != nil {
				return fmt.Errorf("write %s: %w", out, cause(err))
			}
			return nil
		},
	}
	c.Flags().StringVarP(&out, "output", "o", "contracts.zip", "`FILE` to write; - is standard output")
	c.Flags().BoolVar(&offline, "offline", false, "do not contact the remote registry; the bundle has no schema ids")
	return c
}
