package main

import (
	"context"
	"errors"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/archive"
	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/app/memory"
)

func newArchive(a *app) *cobra.Command {
	var (
		q       archive.Request
		reason  string
		outputs []string
	)
	c := &cobra.Command{
		Use:   "archive kafka://BROKER,…/TOPIC DIR|s3://BUCKET/PREFIX",
		Short: "Copy a topic's new records into Parquet files",
		Long: `Copy the committed records that the archive lacks, byte for byte, up to the topic's
present end, and exit. Run it from a scheduler. The files' names are the only state,
so a run may be killed, and two may run at once.

These are findings, with exit code 1: offsets that retention took first, a missing or
damaged file, and a recreated topic. What the topic still holds is copied again.

Kafka settings are those of evctl validate. S3 uses the AWS SDK's settings. For another
store, set AWS_ENDPOINT_URL_S3; EVCTL_S3_PATH_STYLE=off puts the bucket into the host name.
EVCTL_S3_SSE (AES256, aws:kms or aws:kms:dsse) and EVCTL_S3_SSE_KMS_KEY_ID set the
encryption headers of uploads.`,
		Example: `  evctl archive kafka://localhost:9092/orders archive/
  evctl archive kafka://kafka:9092/orders s3://events/prod --group archive-orders
  evctl archive kafka://kafka:9092/orders s3://events/prod --verify --from 168h --format json`,
		Args: takes(2, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			q.Topic, q.Destination, q.Environ = args[0], args[1], os.Getenv
			if q.Destination != "" && !strings.Contains(q.Destination, "://") {
				q.Destination = a.path(q.Destination)
			}
			if cmd.Flags().Changed("accept-loss") {
				q.AcceptLoss = &reason
			}
			memory.TuneForStream()
			return a.archive(cmd.Context(), q, outputs)
		},
	}
	flags := c.Flags()
	flags.StringVar(&q.Group, "group", "", "share the partitions with the other runs in the consumer group `NAME`")
	flags.StringVar(&q.FileSize, "file-size", "128MiB", "start a new file at about this `SIZE`")
	flags.IntVar(&q.Parallel, "parallel", 4, "copy `N` partitions at once")
	flags.BoolVar(&q.Verify, "verify", false, "first read every file of the archive (default: each partition's last file)")
	flags.StringVar(&q.From, "from", "", "verify only the files with records from this `TIME` on, such as 2026-03-01 or 168h (ago)")
	flags.StringVar(&q.To, "to", "", "verify only the files with records before this `TIME`")
	flags.StringVar(&reason, "accept-loss", "", "record the offsets that are lost, with this `REASON`, so that later runs pass")
	formatFlagOf(c, &outputs, formats.Archive().Names())
	return c
}

func (a *app) archive(ctx context.Context, q archive.Request, outputs []string) error {
	a.noCheck = true
	targets, err := formats.Archive().Parse(outputs)
	if err != nil {
		return err
	}
	conf, err := a.loadFor()
	if err != nil {
		return err
	}
	var progress archive.Progress
	done := a.reporting(progress.Text)
	result, err := q.Run(ctx, conf, &progress)
	done()
	if result == nil {
		return err
	}
	if err = errors.Join(err, formats.Archive().Write(a.stdout, a.dir, targets, result, a.style())); err == nil && result.Alarming() {
		return errFindings
	}
	return err
}
