package main

import (
	"context"
	"io"
	"time"

	"github.com/evctl/evctl/internal/app/sources"
)

// app holds what all commands share: streams and global flags.
type app struct {
	stdin          io.Reader
	stdout, stderr io.Writer // wrap text on a terminal; see data

	inputs []string // arguments and variables, whose passwords no error may print

	dir     string // -C
	config  string // -c
	timeout time.Duration
	color   string
	quiet   bool
	verbose bool

	registry sources.Address // --registry, of the commands that have it

	ctx     context.Context // of the command, once it has started
	release func()          // of the timer behind --timeout
	noCheck bool            // the command judges nothing, so its failure cannot be taken for a pass
	offline bool            // the command has the flag --offline
	started bool            // the command line was understood; errors are the command's from here on
}
