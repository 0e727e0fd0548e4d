package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/output/help"
)

type validateFlags struct {
	validate.Request
	failOn, health   string
	formats, summary []string
	offline, stdio   bool
}

func newValidate(a *app) *cobra.Command {
	var f validateFlags
	c := &cobra.Command{
		Use:   "validate FILE…|-|kafka://BROKER,…/TOPIC",
		Short: "Check events against the envelope rules and their schemas",
		Long: `Check events against the envelope rules and the schemas that they name, and check
the order of each aggregate's versions. Events are checked on all CPUs and reported
in input order. A record without an envelope is checked against the schema that its
id names, or against --subject.

A CloudEvent is recognized by its specversion, in JSON or in Kafka headers. Its
attributes are checked, and its data against the schema that its dataschema or wire
header names, or else against --subject or the latest version of its type.

A file may contain one JSON event per line or a JSON array of events, or be an Avro
container or a Parquet file. All but Parquet may be compressed. Dumps of kcat -J,
rpk, Kafka Connect, SNS, SQS and EventBridge are unwrapped. A directory is searched
recursively for files that start like these formats, and for these extensions,
optionally followed by .gz or .zst: ` + strings.Join(validate.Extensions(validate.MessageType{}), ", ") + `.
With --proto, files with .binpb, .pb or no known extension are read as length-delimited
Protobuf messages, and directories are searched for .binpb and .pb too.
A file with one Avro or Protobuf record is read whole, whatever its name. The record
needs a wire header, --subject or --proto.

An archive is a directory or s3://BUCKET/PREFIX. The files of evctl archive and of
Confluent's and Aiven's S3 sinks are read as partitions, so order is checked across
files. Any other file is a separate stream.

A topic is read from its start (or --from) to its current end (or --to), each
partition as a separate stream. With --group, processes share the partitions, resume
at the group's offsets and commit what they have reported. Without it, nothing is
committed. Connection settings come from kafka in evctl.yaml or from the environment:
EVCTL_KAFKA_TLS (on, off), _CA, _CERT and _KEY (PEM files), _SASL (plain, scram-sha-256,
scram-sha-512, oauthbearer, aws-msk-iam), _USER, _PASSWORD, _TOKEN or _TOKEN_FILE.
EVCTL_KAFKA_PROPERTIES names a client.properties file for the remaining settings.

With --fork-of, each side is an outbox (a postgres:// URL), a topic, an archive or a
dump. Two databases are also compared by their idempotency keys.`,
		Example: `  evctl validate testdata/events/*.ndjson
  evctl validate archive/ 'exports/2026-*/**.ndjson.zst' --sample 100
  kcat -C -t orders -e -f '%s\n' | evctl validate -
  evctl validate kafka://localhost:9092/orders --from 24h
  evctl validate s3://events/orders --from 2026-03-01 --to 2026-04-01
  evctl validate --subject orders-value records.ndjson
  evctl validate --source outbox outbox.ndjson
  evctl validate --as reader --reader events/order.paid@2 events.ndjson
  evctl validate --fork-of eu.ndjson us.ndjson      # two dumps of one stream
  evctl validate --fork-of postgres://old/ledger postgres://new/ledger --format json`,
		Args: func(cmd *cobra.Command, args []string) error {
			if f.Service.Address != "" || cmd.Flags().Changed("health") {
				return takes(0, 0)(cmd, args)
			}
			return takes(1, unlimited)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			f.Args = args
			if err := validate.CheckFlags(cmd.Flags().Changed); err != nil {
				return err
			}
			if cmd.Flags().Changed("health") {
				return validate.Health(cmd.Context(), f.health, a.data())
			}
			if f.Service.Address != "" {
				return a.serve(cmd.Context(), f)
			}
			return a.validate(cmd.Context(), f)
		},
	}
	flags := c.Flags()
	f.addRoleFlags(c, a)
	flags.StringVar(&f.Subject, "subject", "", "check records without an envelope, and the data of CloudEvents, against this `SUBJECT`, SUBJECT@VERSION or full name of a Protobuf message (default: the schema that each record's id names)")
	flags.StringVar(&f.Source, "source", "topic", "where the events come from: `topic` (redeliveries are allowed) or outbox")
	formatFlag(c, &f.formats)
	flags.StringVar(&f.ForkOf, "fork-of", "", "compare with the `OLD` side of a failover, and report only forks and what the old side alone has")
	flags.StringVar(&f.Group, "group", "", "for a topic: join the consumer group `NAME` and commit offsets")
	flags.StringVar(&f.From, "from", "", "for a topic or an archive: start at this `TIME`, such as 2026-03-01T09:30:00Z or 24h (ago)")
	flags.StringVar(&f.To, "to", "", "for a topic or an archive: stop before this `TIME`")
	headerFlags(c, &f.Headers)
	flags.BoolVar(&f.Options.Unordered, "unordered", false, "skip the ordering checks: gaps, duplicates and stale writers")
	flags.IntVar(&f.Options.Sample, "sample", 0, "check one event in `N`, and skip the ordering checks")
	flags.IntVar(&f.Options.Limit, "limit", 0, "check at most `N` events; for a topic, per partition")
	flags.BoolVar(&f.Options.FailFast, "fail-fast", false, "stop at the first invalid event")
	flags.Int64Var(&f.Options.Offset, "offset", 0, "resume an earlier run: skip events that start before this `BYTE` of the decompressed file (for Parquet, this row)")
	summaryFlag(c, &f.summary)
	flags.StringVar(&f.Options.Messages.File, "proto", "", "the .proto `FILE` or descriptor set that defines the Protobuf message type")
	flags.StringVar(&f.Options.Messages.Name, "message", "", "with --proto, the full `NAME` of the message type, such as shop.Event")
	flags.StringVar(&f.Service.Address, "serve", "", "the released form of evctl serve --listen")
	f.addServerFlags(c)
	hideFlags(c, validate.ServerFlags()...)
	hideFlags(c, "serve", "health")
	flags.StringVar(&f.failOn, "fail-on", "", "lowest `SEVERITY` that fails: error, warning, info or never (default: as configured, or error)")
	help.GroupFlags(c, "Schemas:", "subject", "as", "reader", "proto", "message", "offline")
	help.GroupFlags(c, "Which events:", "from", "to", "group", "offset", "limit", "sample")
	help.GroupFlags(c, "Order of events:", "source", "unordered", "fork-of")
	help.GroupFlags(c, "The archive of a Kafka Connect sink:", "header-converter", "inserted-headers", "sink-only-headers")
	complete(c, "subject", a.completeRefs)
	complete(c, "source", fixed("topic", "outbox"))
	complete(c, "fail-on", fixed("error", "warning", "info", "never"))
	return c
}

// addRoleFlags adds the flags that choose the schemas, for evctl validate and evctl serve.
func (f *validateFlags) addRoleFlags(c *cobra.Command, a *app) {
	flags := c.Flags()
	flags.StringVar(&f.As, "as", "writer", "apply the policy for a `writer` or for a reader")
	flags.StringVar(&f.Reader, "reader", "", "with --as reader, the schema `REF` to read with (default: the one each event names)")
	flags.BoolVar(&f.offline, "offline", false, "do not contact the remote registry to resolve the schema ids in wire headers")
	complete(c, "as", fixed("writer", "reader"))
	complete(c, "reader", a.completeRefs)
}

func headerFlags(c *cobra.Command, s *partitions.HeaderSettings) {
	c.Flags().StringVar(&s.Converter, "header-converter", "", "the `NAME` of the sink's header.converter, which is simple, string or bytes")
	c.Flags().StringSliceVar(&s.Inserted, "inserted-headers", nil, "leave out the headers with these `NAMES` that the sink's transforms append to every record; or none")
	c.Flags().StringSliceVar(&s.SinkOnly, "sink-only-headers", nil, "leave out all headers with these `NAMES`, which no producer sends")
	complete(c, "header-converter", fixed(partitions.HeaderConverters()...))
}

func parseHeaderFlags(s *partitions.HeaderSettings) error {
	return cmp.Or(among("header-converter", s.Converter, partitions.HeaderConverters()), s.ParseNames())
}

func (a *app) validate(ctx context.Context, f validateFlags) error {
	outputs, err := parseOutputs(f.formats)
	if err != nil {
		return err
	}
	summaries, err := formats.ParseSummary(f.summary)
	if err != nil {
		return err
	}
	f.Options.Tally = formats.NewTally(summaries)
	conf, err := a.prepareValidation(&f)
	if err != nil {
		return err
	}
	start := time.Now()
	update, done := a.progressOf(f.Activity())
	f.Options.Progress = update
	done = sync.OnceFunc(done)
	defer done()
	failed := false
	extendGrace(ctx, 2*validate.CommitTime) // to report, then to commit
	err = f.Report(ctx, conf, func(r *report.Report) error {
		done()
		r.Tool, failed = tool(), ci.ExitCode(*r, nil, conf.FailOn) != ci.ExitClean
		if err := formats.Summary().Write(a.stdout, a.dir, summaries, formats.SummaryResult{Tally: f.Options.Tally, Report: r, Inputs: f.Args}, a.style()); err != nil {
			return err
		}
		style := a.style()
		style.Elapsed, style.Rules, style.Pointers, style.Fails = time.Since(start), ci.Rules(), true, conf.FailOn.Fails
		a.locate(&style, nil, false)
		return cmp.Or(formats.Findings().Write(a.stdout, a.dir, outputs, r, style), writeError(a.stdout))
	})
	if err == nil && failed {
		return errFindings
	}
	return err
}

// prepareValidation parses the flags and returns the configuration with the flags applied,
// or nil for a server with a bundle.
func (a *app) prepareValidation(f *validateFlags) (*config.Config, error) {
	if err := cmp.Or(among("as", f.As, []string{"writer", "reader"}), parseHeaderFlags(&f.Headers)); err != nil {
		return nil, err
	}
	f.Dir, f.Open = a.dir, a.open
	if err := f.Parse(); err != nil {
		return nil, err
	}
	if a.registry.String() != "" {
		return a.servedRegistry()
	}
	if f.Service.Bundle != "" {
		return nil, nil
	}
	names := f.Args
	if info, err := os.Stat(a.path("schemas")); err == nil && info.IsDir() {
		names = []string{"schemas"} // a directory makes loadFor search outside a repository too
	}
	conf, err := a.loadFor(names...)
	if err != nil {
		return nil, err
	}
	if conf == nil {
		conf = config.Default()
	}
	if f.offline {
		conf.Registry.LeaveRemote()
	}
	return conf, setFailOn(conf, f.failOn)
}

// open returns a file, or standard input for "-".
func (a *app) open(file string) (io.ReadCloser, error) {
	if file == "-" {
		return io.NopCloser(a.stdin), nil
	}
	f, err := os.Open(a.path(file))
	if err != nil {
		return nil, &usageError{err: fmt.Errorf("read %s: %w", file, cause(err))}
	}
	return f, nil
}
