package main

import (
	"bytes"
	"io"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/publish"
)

func newRegistryPull(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:   "pull",
		Short: "Write the remote registry's subjects into this repository",
		Long: `Write the remote registry's subjects, versions, references and compatibility modes
into numbered files, with the registry's version numbers and subject names.
A second pull adds only what is new, and says where the repository's numbers differ.
No version file is changed or removed. If the registry cannot be read to the end,
nothing is written.`,
		Example: "  evctl registry pull",
		Args:    takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			conf, err := a.loadWithRegistry()
			if err != nil {
				return err
			}
			return a.withStatus(func(out io.Writer, progress publish.Progress) error {
				return publish.Pull(cmd.Context(), conf, out, progress)
			})
		},
	}
	a.registryFlag(c)
	return c
}

// withStatus shows a job's latest status on a terminal, and prints its output after the
// status line is cleared.
func (a *app) withStatus(job func(io.Writer, publish.Progress) error) error {
	var status atomic.Value
	status.Store("reading the registry")
	done := a.showing(func(time.Duration) string { return status.Load().(string) })
	var out bytes.Buffer
	err := job(&out, func(text string) { status.Store(text) })
	done()
	io.WriteString(a.stdout, a.registry.Advise(out.String()))
	return err
}
