package main

import (
	"fmt"

	"github.com/spf13/cobra"
)

const exitCodes = `evctl exits with one of these codes:

  0    the check ran and has no findings at or above --fail-on
  1    there are findings, or the schemas are incompatible or undecided
  2    usage error: an invalid flag or configuration, or no configuration and nothing to check
  3    the check could not run: a registry is unreachable, the git history is
       too shallow, --timeout expired, a probe proved nothing, or a file could
       not be written. This is never a pass
  130  interrupted

Data goes to standard output; errors and progress to standard error.

--timeout is five minutes by default. These commands have no limit unless it is
given: validate, serve, archive, replay, compat --batch, fleet run, registry
serve, registry import, outbox republish and outbox recover.`

func newExitCodes(a *app) *cobra.Command {
	c := &cobra.Command{Use: "exit-codes", Short: "Describe the exit codes"}
	c.SetHelpFunc(func(*cobra.Command, []string) { fmt.Fprintln(a.stdout, exitCodes) })
	return c
}
