package main

import (
	"context"
	"io"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/probe"
	"github.com/evctl/evctl/internal/rfc/certify"
)

func newProbeClient(a *app) *cobra.Command {
	var request probe.ClientRequest
	var formats []string
	c := &cobra.Command{
		Use:   "client [flags] [-- COMMAND...]",
		Short: "Test the keys and retries of a client",
		Long: `Stand in for a service, fail some attempts, and check that a client sends a new
Idempotency-Key for each operation, keeps it on a retry, obeys Retry-After, and limits
retries to 10% of its requests.

The client must send ` + strconv.Itoa(certify.Operations) + ` POST requests with different bodies, to any path, and go on
after one fails. Use one instance of the client, so that they share its retry budget.

COMMAND gets the URL in ` + probe.URLEnv + `, and the run ends with it. Without a
command, evctl prints the URL and waits for requests.

The exit code is 1 if a check failed, and 3 if a check is inconclusive because the
client did not exercise it.`,
		Example: `  evctl probe client -- python3 client.py
  evctl probe client --listen 127.0.0.1:9090 -f json   # start the client yourself`,
		Args: takes(0, unlimited),
		RunE: func(cmd *cobra.Command, args []string) error {
			request.Command, request.Dir = args, a.dir
			return a.probeClient(cmd.Context(), request, formats)
		},
	}
	flags := c.Flags()
	flags.SetInterspersed(false)
	flags.StringVar(&request.Listen, "listen", "127.0.0.1:0", "listen on this `ADDRESS`; port 0 is any free port")
	flags.DurationVar(&request.Idle, "idle", 10*time.Second, "without a command, end this `DURATION` after the last request")
	formatFlagOf(c, &formats, probe.ClientFormats())
	return c
}

func (a *app) probeClient(ctx context.Context, request probe.ClientRequest, formats []string) error {
	targets, err := probe.ParseClientFormats(formats)
	if err != nil {
		return err
	}
	notes := a.stderr
	if a.quiet && len(request.Command) > 0 { // without a command, the user needs the URL
		notes = io.Discard
	}
	report, err := probe.CertifyClient(ctx, request, notes)
	if err != nil {
		return &usageError{err: err}
	}
	result := probe.ClientResult{Tool: tool(), Report: report, Quiet: a.quiet}
	if err := result.Write(a.data(), a.dir, targets); err != nil {
		return err
	}
	if result.Failed() {
		return errFindings
	}
	return result.Unsettled()
}
