package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/sources"
)

func newRegistryFreeze(a *app) *cobra.Command {
	return &cobra.Command{
		Use:     "freeze",
		Short:   "Record the versions of schema files that are edited in place in evctl.lock",
		Example: "  evctl registry freeze",
		Args:    takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			conf, err := a.load()
			if err != nil {
				return err
			}
			n, err := sources.Freeze(cmd.Context(), conf)
			if err != nil {
				return err
			}
			if n == 0 {
				fmt.Fprintln(a.stderr, "nothing to freeze: no schema files are edited in place")
				return nil
			}
			fmt.Fprintf(a.stdout, "wrote %d versions to evctl.lock\n", n)
			return nil
		},
	}
}
