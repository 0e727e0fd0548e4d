package validate

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/usage"
)

// A Request holds the arguments and flags of the validate command.
type Request struct {
	Args []string                                 // files, directories, globs, "-", or one topic
	Dir  string                                   // base of relative names; empty for the working directory
	Open func(name string) (io.ReadCloser, error) // opens a file relative to Dir, or "-"

	// The flags of the same names, as typed.
	As, Reader, Subject, Source, ForkOf, Group, From, To string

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

// Run compares two dumps, checks a topic or checks files, as the arguments say.
func (r *Request) Run(ctx context.Context, cfg *config.Config) (report.Report, error) {
	if r.ForkOf != "" {
		return r.runForks(ctx, cfg)
	}
	topic, isTopic, err := ParseTopic(r.Args[0])
	switch {
	case err != nil:
		return report.Report{}, err
	case isTopic:
		return r.runTopic(ctx, cfg, topic)
	}
	return r.runFiles(ctx, cfg)
}

func (r *Request) runFiles(ctx context.Context, cfg *config.Config) (report.Report, error) {
	if r.Group != "" || r.From != "" || r.To != "" {
		return report.Report{}, usage.Errorf("name a topic: kafka://HOST:PORT/TOPIC", "--group, --from and --to apply only to topics")
	}
	files, skipped, err := findFiles(r.Dir, r.Args, r.Options.Messages)
	if err != nil {
		return report.Report{}, err
	}
	if r.Options.Offset > 0 && len(files) != 1 {
		return report.Report{}, usage.Errorf("name the file in which the earlier run stopped", "--offset requires exactly one file, got %d", len(files))
	}
	var inputs []Input
	for _, file := range files {
		inputs = append(inputs, r.input(file))
	}
	out, err := Inputs(ctx, cfg, inputs, r.Options)
	if err == nil && len(skipped) > 0 {
		out.Notes = append(out.Notes, fmt.Sprintf("files skipped because they do not look like event files: %d, such as %s; name a file to read it", len(skipped), skipped[0]))
	}
	return out, err
}

func (r *Request) runTopic(ctx context.Context, cfg *config.Config, topic Topic) (out report.Report, err error) {
	if r.Options.Messages.File != "" {
		return out, usage.Errorf("remove --proto and --message", "--proto applies only to files")
	}
	if len(r.Args) != 1 || r.Options.Offset > 0 {
		return out, usage.Errorf("evctl validate "+r.Args[0]+" --from 24h", "a topic cannot be combined with other inputs or with --offset")
	}
	now := time.Now()
	if topic.From, err = ParseTime(r.From, now); err != nil {
		return out, err
	}
	if topic.To, err = ParseTime(r.To, now); err != nil {
		return out, err
	}
	topic.Group, topic.Environ = r.Group, os.Getenv
	return Partitions(ctx, cfg, topic, r.Options)
}

func (r *Request) runForks(ctx context.Context, cfg *config.Config) (report.Report, error) {
	if len(r.Args) != 1 {
		return report.Report{}, usage.Errorf("evctl validate --fork-of "+r.ForkOf+" FILE", "--fork-of compares with one dump, got %d", len(r.Args))
	}
	for _, file := range []string{r.ForkOf, r.Args[0]} {
		if info, err := os.Stat(inDir(r.Dir, file)); err == nil && info.IsDir() {
			return report.Report{}, usage.Errorf("name a file", "%s is a directory", file)
		}
	}
	return Forks(ctx, cfg, r.input(r.ForkOf), r.input(r.Args[0]), r.Options.Messages)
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
