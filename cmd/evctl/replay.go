package main

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/app/memory"
	"github.com/evctl/evctl/internal/app/replay"
	"github.com/evctl/evctl/internal/app/serve"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/help"
)

type replayFlags struct {
	replay.Cluster
	replay.Options
	brokers         string
	dryRun, serve   bool
	formats, topics []string
	server          serve.Options
}

func newReplay(a *app) *cobra.Command {
	var f replayFlags
	c := &cobra.Command{
		Use:   "replay REQUEST.json|--serve --brokers HOST:PORT,…",
		Short: "Copy a time range of a topic and its archive into a replay topic",
		Long: `Run a replay request that passes RPL-001:

  {"source": {"topic": "ledger.entries", "from": "2026-08-01T00:00:00Z", "to": "2026-09-27T00:00:00Z"},
   "target_topic": "replay.billing-rebuild", "max_events_per_second": 200000, "honor_quarantine_list": true}

Each partition is read from the archive, then from the topic, and written to the same
partition of the target, in transactions. Missing offsets stop the replay before its first
write. To resume, run the command again. An event that the file org.quarantine lists is
replaced by a stub or by its correction. Connection settings are those of evctl validate.

With --serve, evctl accepts requests at POST /v1/replays and reports at GET /v1/replays/ID.
An address other than loopback needs --users, --tls-client-ca or --no-auth.`,
		Example: `  evctl replay rebuild.json --brokers localhost:9092 --archive s3://events/archive --dry-run
  evctl replay rebuild.json --brokers localhost:9092 --archive archive/ --partitions 0-11
  evctl replay --serve --brokers localhost:9092 --archive archive/ --topic ledger.entries`,
		Args: func(cmd *cobra.Command, args []string) error {
			if f.serve {
				return takes(0, 0)(cmd, args)
			}
			return takes(1, 1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			a.noCheck = true
			if err := a.prepareReplay(cmd, &f); err != nil {
				return err
			}
			memory.TuneForStream()
			if f.serve {
				return a.serveReplays(cmd.Context(), f)
			}
			err := a.replay(cmd.Context(), f, args[0])
			if _, refused := errors.AsType[*replay.Refusal](err); refused {
				a.complain(err)
				return errFindings
			}
			return err
		},
	}
	flags := c.Flags()
	flags.StringVar(&f.brokers, "brokers", "", "the `ADDRESSES` of the cluster that has the source and the target, as HOST:PORT,HOST:PORT")
	flags.StringVar(&f.Archive, "archive", "", "read this archive first: a `DIR`, or s3://BUCKET/PREFIX")
	flags.BoolVar(&f.ArchiveOnly, "archive-only", false, "do not read the source topic, which may be deleted or in another cluster")
	flags.BoolVar(&f.AssumeOrdered, "assume-ordered", false, "trust that a sink's files without offsets hold no late record")
	flags.BoolVar(&f.AssumeComplete, "assume-complete", false, "trust that no first or last file is missing where the archive cannot show it")
	headerFlags(c, &f.Headers)
	flags.StringSliceVar(&f.AcceptedHeaders, "accept-changed-headers", nil, "go on although a sink has changed the values of the headers with these `NAMES`")
	flags.BoolVar(&f.AssumeReconfigured, "assume-reconfigured", false, "trust that the sink's header settings changed where the earlier runs ended")
	flags.StringVar(&f.Region, "region", "", "the `REGION` of the brokers, which source.region must equal")
	flags.StringVar(&f.Partitions, "partitions", "", "copy only the partitions in this `LIST`, such as 0-3,7, at their share of the rate")
	flags.BoolVar(&f.SkipHoles, "skip-holes", false, "go on without missing offsets, and warn")
	flags.BoolVar(&f.dryRun, "dry-run", false, "check the request, the source, the target and the rights, print the estimate, and write nothing")
	formatFlagOf(c, &f.formats, formats.Replay().Names())
	flags.BoolVar(&f.serve, "serve", false, "run as a server until interrupted")
	flags.StringSliceVar(&f.topics, "topic", nil, "with --serve, a source `TOPIC` that callers may name; may be repeated")
	serverFlags(c, &f.server, "127.0.0.1:8082")
	help.GroupFlags(c, "The archive:", "archive", "archive-only", "skip-holes", "assume-complete")
	help.GroupFlags(c, "The archive of a Kafka Connect sink:", "assume-ordered", "assume-reconfigured", "accept-changed-headers", "header-converter", "inserted-headers", "sink-only-headers")
	help.GroupFlags(c, "The server:", append(accessFlags(), "serve", "listen", "topic")...)
	return c
}

// prepareReplay checks the flags, and reads the configuration if there is one.
func (a *app) prepareReplay(cmd *cobra.Command, f *replayFlags) (err error) {
	wrong, why := append([]string{"topic", "listen"}, accessFlags()...), "needs"
	if f.serve {
		wrong, why = []string{"partitions", "skip-holes", "assume-reconfigured", "dry-run", "format"}, "has no effect with"
	}
	f.Brokers, f.Environ = strings.Split(strings.TrimSuffix(strings.TrimPrefix(f.brokers, "kafka://"), "/"), ","), os.Getenv
	switch i := slices.IndexFunc(wrong, cmd.Flags().Changed); {
	case i >= 0:
		return usage("run evctl replay --help", "--%s %s --serve", wrong[i], why)
	case slices.ContainsFunc(f.Brokers, func(b string) bool { return b == "" || strings.ContainsAny(b, "/@ ") }):
		return usage("write --brokers HOST:PORT,HOST:PORT; the request names the topics", "--brokers must list the brokers, without a topic and credentials")
	case cmd.Flags().Changed("partitions") && f.Partitions == "":
		return usage("write numbers and ranges, such as 0-3,7", "--partitions is empty")
	case f.Archive == "" && (f.ArchiveOnly || f.AssumeOrdered || f.AssumeComplete || f.AssumeReconfigured || f.AcceptedHeaders != nil || f.Headers.Converter != "" || cmd.Flags().Changed("archive")):
		return usage("write --archive DIR or --archive s3://BUCKET/PREFIX", "the archive is not named")
	case f.serve && len(f.topics) == 0:
		return usage("pass --topic for each", "--serve needs the source topics that callers may name")
	}
	if err := parseHeaderFlags(&f.Headers); err != nil {
		return err
	}
	if f.Archive != "" && !strings.Contains(f.Archive, "://") {
		f.Archive = a.path(f.Archive)
	}
	f.Config, err = a.loadFor()
	return err
}

func (a *app) replay(ctx context.Context, f replayFlags, file string) error {
	targets, err := formats.Replay().Parse(f.formats)
	if err != nil {
		return err
	}
	in, err := a.open(file)
	if err != nil {
		return err
	}
	defer in.Close()
	request, err := replay.ReadRequest(file, in)
	if err != nil {
		return err
	}
	done := a.progress("checking the source and the target")
	job, err := f.Plan(ctx, request, f.Options)
	if done(); err != nil {
		return err
	}
	defer job.Close()
	if f.dryRun {
		if err := job.CheckRights(ctx); err != nil {
			return err
		}
	}
	result := job.Result(replay.Planned)
	planned := result.Warnings
	a.warnAll(planned)
	if !f.dryRun {
		done := a.reporting(func(elapsed time.Duration) string { return job.Result(replay.Running).Progress(elapsed) })
		err = job.Run(ctx)
		done()
		result = job.Outcome(err)
		a.warnAll(slices.DeleteFunc(slices.Clone(result.Warnings), func(w string) bool { return slices.Contains(planned, w) }))
	}
	return errors.Join(err, formats.Replay().Write(a.stdout, a.dir, targets, result, a.style()))
}

func (a *app) warnAll(warnings []string) {
	for _, w := range warnings {
		escape.Linef(a.stderr, "evctl: warning: %s", w)
	}
}

// reporting is showing for work of hours: without a terminal it writes a line every ten seconds.
func (a *app) reporting(line func(elapsed time.Duration) string) (done func()) {
	if isTerminal(a.stderr) || a.quiet {
		return a.showing(line)
	}
	stop, start := make(chan struct{}), time.Now()
	go func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(10 * time.Second):
				escape.Linef(a.stderr, "%s", line(time.Since(start)))
			}
		}
	}()
	return func() { stop <- struct{}{} }
}

func (a *app) serveReplays(ctx context.Context, f replayFlags) error {
	a.prepareServer(ctx, &f.server)
	return serve.Guarded(ctx, f.server, "start replays", func(log *slog.Logger) http.Handler { return f.Handler(ctx, f.topics, log) })
}
