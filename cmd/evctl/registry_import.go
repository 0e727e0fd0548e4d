package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/migrate"
	"github.com/evctl/evctl/internal/app/publish"
)

// logInterval is the time between two lines of progress where standard error is not a terminal.
const logInterval = 5 * time.Second

func newRegistryImport(a *app) *cobra.Command {
	var store storeFlags
	c := &cobra.Command{
		Use:   "import URL",
		Short: "Copy a Confluent-compatible registry into the registry server's store",
		Long: `Copy the registry at URL into the registry server's store, and verify the copy: ids, versions,
references, metadata, deleted flags, configs, modes and contexts. The source is only read.
Another run adds what is new. If an id or a version in the store differs from the source's,
nothing is written. Until the copy is complete, the store gives out no id.

Each live version is then looked up as its producer would. The output lists those whose id
would change, with exit code 1, and the subjects that need the profile for generated schemas.

An import from another product sets that profile, which keeps the old registry's verdicts: for the
whole registry if the store is empty, otherwise for the imported subjects. A stored profile stays.

Credentials come from EVCTL_REGISTRY_USER and EVCTL_REGISTRY_PASSWORD, or EVCTL_REGISTRY_TOKEN.`,
		Example: "  evctl registry import https://registry.example.com\n  evctl registry import http://localhost:8081 --database postgres://evctl@db/registry",
		Args:    takes(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			location, err := store.location(a, cmd)
			if err != nil {
				return err
			}
			return a.withStatus(func(out io.Writer, status publish.Progress) error {
				logged := time.Now()
				progress := func(phase string, done, total int) {
					text := fmt.Sprintf("%s: %d of %d", phase, done, total)
					if status(text); time.Since(logged) >= logInterval && !a.quiet && !isTerminal(a.stderr) {
						logged = time.Now()
						fmt.Fprintln(a.stderr, text)
					}
				}
				err := migrate.Import(cmd.Context(), migrate.Options{URL: args[0], Getenv: os.Getenv, Store: location, Out: out, Progress: progress})
				if errors.Is(err, migrate.ErrChanged) {
					return errFindings
				}
				return err
			})
		},
	}
	store.add(c)
	return c
}
