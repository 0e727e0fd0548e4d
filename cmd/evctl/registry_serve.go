package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/memory"
	"github.com/evctl/evctl/internal/app/serve"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/help"
	"github.com/evctl/evctl/internal/output/wrap"
)

func newRegistryServe(a *app) *cobra.Command {
	var o serve.Options
	var store storeFlags
	profiles := []string{string(evctl.Handwritten), string(evctl.Generated)}
	var mode, policy, profile string
	c := &cobra.Command{
		Use:   "serve",
		Short: "Run a schema registry for Confluent-compatible clients",
		Long: `Run a schema registry with the REST interface of Confluent's until interrupted. It refuses
an incompatible schema with the path, the reason and an event that breaks. A web page is at
/ui; /healthz, /readyz and /metrics are for monitoring.

An address other than loopback needs --users, --tls-client-ca or --no-auth.`,
		Example: `  evctl registry serve
  evctl registry serve --data /var/lib/evctl --compatibility BACKWARD
  evctl registry serve --database postgres://evctl@db/registry --listen :8081 --users users.yaml`,
		Args: takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			parsed, err := evctl.ParseMode(mode)
			if err != nil {
				return usage("--compatibility FULL_ALL is the default", "--compatibility: %s", err)
			}
			if err := among("policy", policy, policies); err != nil {
				return err
			}
			if err := among("profile", profile, profiles); err != nil {
				return err
			}
			if profile != string(evctl.Handwritten) { // clients see no unknown setting by default
				o.Server.Semantics.Profile = evctl.Profile(profile)
			}
			if o.Server.RateLimit < 0 {
				return usage("use 0 for no limit", "--rate-limit must not be negative, got %d", o.Server.RateLimit)
			}
			if o.Server.Store, err = store.location(a, cmd); err != nil {
				return err
			}
			o.Server.Mode, o.Server.Semantics.Policy = &parsed, evctl.Policy(policy)
			a.prepareServer(cmd.Context(), &o)
			memory.TuneForServer()
			return serve.Run(cmd.Context(), o)
		},
	}
	store.add(c)
	serverFlags(c, &o, "127.0.0.1:8081")
	flags := c.Flags()
	flags.StringVar(&mode, "compatibility", "FULL_ALL", "compatibility `MODE` where clients set none: NONE, BACKWARD[_ALL], FORWARD[_ALL] or FULL[_ALL]")
	flags.StringVar(&policy, "policy", "lenient", "`POLICY` for undeclared fields: lenient or strict")
	flags.StringVar(&profile, "profile", profiles[0], "`PROFILE` where clients set none: handwritten, or generated to refuse only what fails on the wire")
	flags.IntVar(&o.Server.RateLimit, "rate-limit", 100_000, "allow each user, or else each address, `N` requests per second; 0 means no limit")
	help.GroupFlags(c, "Compatibility:", "compatibility", "policy", "profile")
	help.GroupFlags(c, "Who may connect:", append(accessFlags(), "rate-limit")...)
	complete(c, "compatibility", fixed(modes...))
	complete(c, "policy", fixed(policies...))
	complete(c, "profile", fixed(profiles...))
	return c
}

// accessFlags are those of serverFlags that say who may call a server.
func accessFlags() []string {
	return []string{"users", "oidc-issuer", "oidc-audience", "no-auth", "tls-cert", "tls-key", "tls-client-ca", "audit"}
}

// serverFlags adds the flags that say where a server listens, and who may call it.
func serverFlags(c *cobra.Command, o *serve.Options, listen string) {
	flags := c.Flags()
	flags.StringVar(&o.Listen, "listen", listen, "listen at this `ADDRESS`; port 0 takes a free one")
	flags.StringVar(&o.Server.Users, "users", "", "require credentials, with the users and rights in this `FILE`; see add-user")
	flags.StringVar(&o.Server.Issuer, "oidc-issuer", "", "accept the bearer tokens of the OpenID Connect provider at this `URL`; see add-user --claim")
	flags.StringVar(&o.Server.Audience, "oidc-audience", "", "the `AUDIENCE` that these tokens must have")
	flags.BoolVar(&o.NoAuth, "no-auth", false, "give every right to anyone, at any address and host name")
	flags.StringVar(&o.TLS.Certificate, "tls-cert", "", "serve TLS with the certificate in this PEM `FILE`")
	flags.StringVar(&o.TLS.Key, "tls-key", "", "the PEM `FILE` with the private key of --tls-cert")
	flags.StringVar(&o.TLS.ClientCA, "tls-client-ca", "", "require client certificates signed by a CA in this PEM `FILE`, except for /healthz and /readyz")
	flags.StringVar(&o.Audit, "audit", "", "append changes and denied requests to this `FILE` as JSON lines; - is standard output")
}

// prepareServer resolves the files of serverFlags, and connects the server to the streams.
func (a *app) prepareServer(ctx context.Context, o *serve.Options) {
	for _, file := range []*string{&o.Server.Users, &o.Audit, &o.TLS.Certificate, &o.TLS.Key, &o.TLS.ClientCA} {
		*file = a.pathOrStream(*file)
	}
	o.Stdout, o.Stderr = a.data(), wrap.Raw(a.stderr)
	o.Ready = func(url string) {
		extendGrace(ctx, serve.DrainTimeout)
		if !a.quiet {
			escape.Linef(a.stderr, "serving at %s", url)
		}
	}
}

// storeFlags say where the registry server keeps its data.
type storeFlags struct{ data, url string }

func (s *storeFlags) add(c *cobra.Command) {
	c.Flags().StringVar(&s.data, "data", "evctl-registry", "the `DIR` of the server's SQLite database")
	c.Flags().StringVar(&s.url, "database", "", "a postgres:// `URL`, in place of --data; the password may be in $PGPASSWORD")
	aliasFlag(c, "database", "store")
	oneChoice(c, "data", "database")
}

// location never quotes the URL, which may hold a password.
func (s *storeFlags) location(a *app, cmd *cobra.Command) (string, error) {
	a.noCheck = true
	url, hasData := s.url, cmd.Flags().Changed("data")
	switch {
	case hasData && url != "":
		return "", usage("remove one of them", "--data and --database name two stores")
	case s.data == "" || strings.Contains(s.data, "://"):
		return "", usage("pass a PostgreSQL URL with --database", "--data must be a directory")
	case url == "" && !cmd.Flags().Changed("database"):
		return a.path(s.data), nil
	case !strings.HasPrefix(url, "postgres://") && !strings.HasPrefix(url, "postgresql://"):
		return "", usage("write postgres://USER@HOST/DATABASE, or pass a directory with --data", "the store is not a postgres:// URL")
	}
	return url, nil
}

// pathOrStream is path for a value that may be empty or "-".
func (a *app) pathOrStream(file string) string {
	if file == "" || file == "-" {
		return file
	}
	return a.path(file)
}
