package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/help"
)

func newServe(a *app) *cobra.Command {
	f := validateFlags{Request: validate.Request{Source: "topic"}}
	c := &cobra.Command{
		Use:   "serve",
		Short: "Validate records for producers in any language",
		Long: `Validate records for programs in any language, with the schemas of the configuration,
of --bundle or of --registry. The packages for Python, Node and Java start this command
with --stdio: it then answers on standard output, ignores interrupts, and ends with its
input or its parent.

Otherwise it listens until interrupted. Over HTTP, POST /v1/validate?topic=TOPIC takes one
record and POST /v1/validate/batch takes several; /healthz and /metrics are for
monitoring. The same address also takes one event per line, or frames with a 4-byte
length prefix. docs/reference/serve.md specifies the protocols.

With --bundle and --registry, the bundle gives the settings and the producer's versions,
and the registry resolves schema ids. With --registry alone, only a configuration that
--config names is read, any topic may hold plain records with a schema id, and --refresh
defaults to 5m. In both cases, --fetch-timeout defaults to 2s.

A Unix socket accepts the server's user and those of --allow-uid. TCP is limited to
loopback unless --tls-client-ca is set. Slow clients are disconnected. On an interrupt,
requests in progress are still answered.`,
		Example: `  evctl serve --bundle contracts.zip --unchecked '*' --require-all
  evctl serve --listen unix:/run/evctl.sock --refresh 1m
  evctl serve --stdio --bundle contracts.zip --registry https://registry.example.com
  evctl serve --health 127.0.0.1:8090`,
		Args: takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := validate.CheckServerFlags(cmd.Flags().Changed); err != nil {
				return err
			}
			if cmd.Flags().Changed("health") {
				return validate.Health(cmd.Context(), f.health, a.data())
			}
			if a.registry.String() != "" {
				f.Service.UseRegistryDefaults(cmd.Flags().Changed)
			}
			return a.serve(cmd.Context(), f)
		},
	}
	c.Flags().StringVar(&f.Service.Address, "listen", "127.0.0.1:8090", "listen at this `ADDRESS`: HOST:PORT or unix:PATH")
	c.Flags().BoolVar(&f.stdio, "stdio", false, "serve the parent process on standard input and output, instead of listening")
	c.Flags().StringArrayVar(&f.Service.Topics, "topic", nil, "allow plain records of a subject on a topic, as `TOPIC=SUBJECT`; repeatable, also for one topic")
	c.Flags().StringArrayVar(&f.Service.Unchecked, "unchecked", nil, "let all records pass on this `TOPIC`, or those without the envelope if it ends in *; repeatable")
	a.registryFlagWith(c, f.Service.ParseRegistry, "offline")
	f.addRoleFlags(c, a)
	f.addServerFlags(c)
	help.GroupFlags(c, "Schemas:", "bundle", "registry", "topic", "unchecked", "refresh", "fetch-timeout", "require-all", "offline", "as", "reader")
	help.GroupFlags(c, "Who may connect:", "allow-uid", "tls-cert", "tls-key", "tls-client-ca")
	return c
}

// addServerFlags adds the flags of evctl serve that evctl validate --serve takes too.
func (f *validateFlags) addServerFlags(c *cobra.Command) {
	flags := c.Flags()
	flags.IntSliceVar(&f.Service.Users, "allow-uid", nil, "ids of other `USERS` that may connect to the Unix socket (Linux)")
	flags.StringVar(&f.Service.TLS.Certificate, "tls-cert", "", "serve TLS on TCP with the certificate in this PEM `FILE`")
	flags.StringVar(&f.Service.TLS.Key, "tls-key", "", "the PEM `FILE` with the private key of --tls-cert")
	flags.StringVar(&f.Service.TLS.ClientCA, "tls-client-ca", "", "require client certificates signed by a CA in this PEM `FILE`")
	flags.DurationVar(&f.Service.Refresh, "refresh", 0, "reload the schemas every `DURATION`, such as 1m (default: load them once)")
	flags.StringVar(&f.Service.Bundle, "bundle", "", "serve the schemas and settings in this `FILE` of evctl bundle, and read no configuration")
	flags.DurationVar(&f.Service.FetchTimeout, "fetch-timeout", 0, "ask the remote registry for an unknown schema id or version, and wait at most `DURATION`, such as 2s")
	flags.BoolVar(&f.Service.RequireAll, "require-all", false, "fail at start-up if a topic's subject, or the latest version of any subject, cannot be loaded")
	flags.StringVar(&f.health, "health", "", "start no server: print the counters of the one at this local `ADDRESS`, and fail if it does not respond")
}

func (a *app) serve(ctx context.Context, f validateFlags) error {
	conf, err := a.prepareValidation(&f)
	if err != nil {
		return err
	}
	f.Service.Grace = grace / 2
	f.Service.Ready = func(at string) {
		if !a.quiet {
			escape.Linef(a.stderr, "serving at %s", at)
		}
	}
	f.Service.Failed = func(err error) { escape.Linef(a.stderr, "evctl: %v", err) }
	if f.stdio {
		return a.serveStdio(ctx, conf, f.Service)
	}
	return validate.Serve(ctx, conf, f.Service)
}

// servedRegistry returns the configuration for --registry. It searches for none, since a
// producer's directory must not change the verdicts.
func (a *app) servedRegistry() (*config.Config, error) {
	if a.config != "" {
		return a.loadWithRegistry()
	}
	conf := config.Default()
	_, err := a.registry.Replace(&conf.Registry)
	return conf, err
}
