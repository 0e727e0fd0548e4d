package validate

import (
	"context"
	"io"
	"os"
	"slices"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/app/usage"
)

// A Request holds the arguments and flags of the validate command.
type Request struct {
	Args []string                                 // files, directories, globs, s3:// addresses, "-", or one topic
	Dir  string                                   // base of relative names; empty for the working directory
	Open func(name string) (io.ReadCloser, error) // opens a file relative to Dir, or "-"

	// The flags of the same names, as typed.
	As, Reader, Subject, Source, ForkOf, Group, From, To string

	Headers partitions.HeaderSettings // of the sink that has written an archive
	Options Options
	Service Service
}

// Activity is the word for the request in a progress line.
func (r *Request) Activity() string {
	if r.ForkOf != "" {
		return "comparing"
	}
	return "validating"
}

// Run compares two sides of a failover, checks a topic or checks files, as the arguments say.
func (r *Request) Run(ctx context.Context, cfg *config.Config) (report.Report, error) {
	if r.ForkOf != "" {
		return r.runForks(ctx, cfg)
	}
	if slices.ContainsFunc(r.Args, isDatabase) {
		return report.Report{}, usage.Errorf("evctl validate --fork-of OLD NEW", "a database can be read only with --fork-of")
	}
	topic, isTopic, err := topics.Parse(r.Args[0])
	switch {
	case err != nil:
		return report.Report{}, err
	case isTopic:
		return r.runTopic(ctx, cfg, topic)
	}
	return r.runFiles(ctx, cfg)
}

func (r *Request) runTopic(ctx context.Context, cfg *config.Config, topic topics.Topic) (out report.Report, err error) {
	if r.Options.Messages.File != "" {
		return out, usage.Errorf("remove --proto and --message", "--proto applies only to files")
	}
	if r.Headers.Converter != "" {
		return out, usage.Errorf("remove --header-converter", "--header-converter applies only to archives")
	}
	if len(r.Args) != 1 || r.Options.Offset > 0 {
		return out, usage.Errorf("evctl validate "+r.Args[0]+" --from 24h", "a topic cannot be combined with other inputs or with --offset")
	}
	now := time.Now()
	if topic.From, err = topics.ParseTime(r.From, now); err != nil {
		return out, err
	}
	if topic.To, err = topics.ParseTime(r.To, now); err != nil {
		return out, err
	}
	topic.Group, topic.Environ = r.Group, os.Getenv
	return Partitions(ctx, cfg, topic, r.Options)
}

func (r *Request) input(file string) Input {
	in := Input{Name: file, Open: func() (io.ReadCloser, error) { return r.Open(file) }}
	if file == "-" {
		in.Name = "stdin"
	} else if info, err := os.Stat(inDir(r.Dir, file)); err == nil && info.Mode().IsRegular() {
		in.Size = info.Size()
	}
	return in
}
