package inventory

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/internal/files/diskcache"
)

// Options say how to gather.
type Options struct {
	Dir string // what relative paths are relative to; empty means the current directory
	// ConfigFile is used instead of the one looked up. If it sets org.approvers, org.adopted or org.calendar,
	// it is the platform group's: these judge every source, and a repository keeps the rest of its own configuration.
	ConfigFile string
	Now        time.Time // what ages and states are as of
	Offline    bool      // leave remote registries out
	Tool       string    // evctl and its version

	// EvidenceFile gets the test results and the JVM lint of the only source, for the fleet. Empty means no file.
	EvidenceFile string
	// Warnings gets a line for each test that EvidenceFile lacks. It may be nil.
	Warnings io.Writer

	Cache *diskcache.Cache // see ci.Options
	Build string

	fleet *fleet // nil outside of RunFleet
}

func (o Options) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(o.Dir, name)
}

// Gather reads sources: a folder is a repository, a file the JSON of an earlier
// evctl check or evctl report. A source that does not exist, or is neither, is a
// [*ci.UsageError] and nothing is gathered. What exists and cannot be judged is
// part of the dashboard as such, and of the error that comes with it.
func Gather(ctx context.Context, sources []string, o Options) (dashboard.Dashboard, error) {
	if o.EvidenceFile != "" && !o.isOneFolder(sources) {
		return dashboard.Dashboard{}, &ci.UsageError{Err: errors.New("--evidence describes one repository"), Hint: "name one directory, or none"}
	}
	g, err := readGroup(ctx, sources, o)
	if err != nil {
		return dashboard.Dashboard{}, err
	}
	var parts []dashboard.Dashboard
	var failures []error
	names := map[string]string{}
	for i, source := range sources {
		name := source
		if o.fleet != nil {
			name = o.fleet.projects[source].Name // the clone's folder is temporary
			o.fleet.announce("checking", name, i, len(sources))
		}
		part, failure, err := gather(ctx, source, o, g)
		if err != nil {
			return dashboard.Dashboard{}, err
		}
		if failure != nil {
			failures = append(failures, fmt.Errorf("%s: %w", name, failure))
		}
		for _, r := range part.Repositories {
			if before, twice := names[r.Name]; twice {
				return dashboard.Dashboard{}, &ci.UsageError{Err: fmt.Errorf("both %s and %s describe repository %s", before, name, r.Name), Hint: "name each repository once, and earlier reports with --earlier"}
			}
			names[r.Name] = name
		}
		parts = append(parts, part)
	}
	d := dashboard.Join(o.Tool, dashboard.DayOf(o.Now), parts...)
	if g != nil {
		g.judge(&d)
	}
	endWaivers(&d)
	return d, errors.Join(failures...)
}

// gather reads one source. A failure is why a repository was not judged.
func gather(ctx context.Context, source string, o Options, g *group) (part dashboard.Dashboard, failure, err error) {
	file := o.path(source)
	info, err := os.Stat(file)
	switch {
	case err != nil:
		return part, nil, &ci.UsageError{Err: fmt.Errorf("read %s: %w", source, cause(err)), Hint: "want a repository directory, or a JSON report from an earlier run"}
	case info.IsDir():
		part, failure, err = repository(ctx, file, o, g)
		return part, failure, err
	}
	part, err = readRun(source, file)
	return part, nil, err
}

// cause strips what a file error repeats.
func cause(err error) error {
	var failed *os.PathError
	if errors.As(err, &failed) {
		return failed.Err
	}
	return err
}

// distinct returns a sorted list without repetitions.
func distinct(list []string) []string {
	slices.Sort(list)
	return slices.Compact(list)
}
