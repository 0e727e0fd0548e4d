// Command live is `make demo-live` and `make soak`:
//
//	live demo [-root DIR] [-bin DIR] [-no-dedup]
//	live soak [-root DIR] [-bin DIR] [-no-dedup] [-duration 10m] [-kills 100] [-seed 1] [-rate 20] [-busy-account]
//
// The soak starts its broker as `live broker ADDR ADVERTISED DIR`.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/evctl/evctl/tests/services/live"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "live:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) (err error) {
	if len(args) == 4 && args[0] == "broker" {
		cluster, err := live.NewBroker(args[1], args[2], args[3])
		if err != nil {
			return err
		}
		defer cluster.Close()
		<-ctx.Done()
		return nil
	}
	if len(args) == 0 || args[0] != "demo" && args[0] != "soak" {
		return errors.New("want the argument demo or soak")
	}
	var (
		options live.Options
		plan    = live.Plan{Progress: os.Stderr}
		flags   = flag.NewFlagSet(args[0], flag.ExitOnError)
	)
	root := flags.String("root", "..", "the repository")
	flags.StringVar(&options.Bin, "bin", "", "a directory with evctl and the services (default: build them in the repository's bin/live)")
	noDedup := flags.Bool("no-dedup", false, "make the consumers forget what they have applied, so that the checks fail")
	if args[0] == "soak" {
		flags.DurationVar(&plan.Duration, "duration", 10*time.Minute, "how long the load lasts")
		flags.IntVar(&plan.Kills, "kills", 100, "how many kills are spread over that time")
		flags.Uint64Var(&plan.Seed, "seed", 1, "chooses the requests and the order of the kills")
		flags.IntVar(&plan.Rate, "rate", 20, "orders and transfers per second, at most")
		flags.BoolVar(&plan.BusyAccount, "busy-account", false, "let one account pay half of all transfers")
		self, err := os.Executable()
		if err != nil {
			return err
		}
		options.Broker, options.Strict = []string{self, "broker"}, true
	}
	flags.Parse(args[1:])
	options.Examples = filepath.Join(*root, "examples")
	if options.Bin == "" {
		options.Bin = filepath.Join(*root, "bin", "live")
		fmt.Fprintln(os.Stderr, "Building evctl and the services.")
		if err := live.Build(ctx, options.Examples, options.Bin); err != nil {
			return err
		}
	}
	if options.Bin, err = filepath.Abs(options.Bin); err != nil {
		return err
	}
	system, err := live.Start(ctx, options)
	if err != nil {
		return err
	}
	defer system.Close()
	client, err := system.NewClient(ctx)
	if err == nil && *noDedup {
		err = system.DisableDedup(ctx)
	}
	if err != nil {
		return err
	}
	var report *live.Report
	if args[0] == "demo" {
		report, err = system.Demo(ctx, client, os.Stdout)
	} else {
		report, err = system.Soak(ctx, client, plan)
	}
	if err != nil {
		return err
	}
	fmt.Print("\n", report)
	return report.Err()
}
