package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// aliasKey annotates a flag with its released spellings.
const aliasKey = "aliases"

// aliasFlag keeps the released spelling of a flag working. Help and completion show only the flag's name.
func aliasFlag(c *cobra.Command, name, released string) {
	flags := c.Flags()
	if err := flags.SetAnnotation(name, aliasKey, []string{released}); err != nil {
		panic(err) // the flag is not declared
	}
	earlier := flags.GetNormalizeFunc()
	flags.SetNormalizeFunc(func(set *pflag.FlagSet, spelling string) pflag.NormalizedName {
		if spelling == released {
			spelling = name
		}
		return earlier(set, spelling)
	})
}

// hideFlags keeps released flags out of help, where another flag or command does their job.
func hideFlags(c *cobra.Command, names ...string) {
	for _, name := range names {
		c.Flags().Lookup(name).Hidden = true
	}
}
