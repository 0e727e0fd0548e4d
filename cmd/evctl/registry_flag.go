package main

import (
	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/output/escape"
)

// registryFlag adds --registry, which [app.useRegistry] applies. An empty value is an error:
// an unset variable of a job must not lead to the configured registry.
func (a *app) registryFlag(c *cobra.Command, excluded ...string) {
	a.registryFlagWith(c, sources.ParseAddress, excluded...)
}

// registryFlagWith is registryFlag for a command that takes further forms of an address.
func (a *app) registryFlagWith(c *cobra.Command, parse func(string) (sources.Address, error), excluded ...string) {
	flags := c.Flags()
	address := flags.String("registry", "", "use the remote registry at this `ADDRESS` instead of the configured one: a URL, glue:NAME or glue:REGION/NAME")
	c.PreRunE = func(*cobra.Command, []string) (err error) {
		if !flags.Changed("registry") {
			return nil
		}
		for _, name := range excluded {
			if flags.Changed(name) {
				return usage("remove one of the two flags", "--registry cannot be used with --%s", name)
			}
		}
		a.registry, err = parse(*address)
		return err
	}
}

// useRegistry puts the registry of --registry into a configuration, and says so.
func (a *app) useRegistry(conf *config.Config) error {
	line, err := a.registry.Replace(&conf.Registry)
	if line != "" && !a.quiet {
		escape.Linef(a.stderr, "evctl: %s", line)
	}
	return err
}

// loadWithRegistry is load for a command that has --registry.
func (a *app) loadWithRegistry() (*config.Config, error) {
	conf, err := a.load()
	if err != nil {
		return nil, err
	}
	return conf, a.useRegistry(conf)
}
