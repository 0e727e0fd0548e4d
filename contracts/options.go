package contracts

import (
	"context"
	"io/fs"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/input"
	"github.com/evctl/evctl/internal/schema/eventtype"
)

// Options say what to judge, and by what besides the services' own files. The
// zero value judges nothing.
type Options struct {
	Globs    []string // of contract.yaml files, relative to the root
	Guess    bool     // nobody chose the globs: leave out files that do not say apiVersion: evctl/…
	Others   []string // folders with contracts that are other repositories'
	Services []string // names; empty means all
	// Touched reports whether a service is wanted, by the files it consists of.
	// Nil means that all are.
	Touched func(files []string) bool

	Topics  string    // the organisation's file of topics, relative to the root
	Adopted time.Time // the day the standard took effect; zero means that nothing is put off
	Now     time.Time
	Strict  bool // an inconclusive verdict is an error

	Upstream   map[string]string // by subject that another repository owns: the bundle or submodule
	Exceptions *exceptions.File  // nil if there is none
	Waivers    exceptions.Run    // by what exceptions are judged

	Source evctl.Source            // of published schemas; nil if there is no registry
	Whole  bool                    // Source knows every event type: one that it does not have is a finding
	Mode   func(string) evctl.Mode // of a subject; needed with Source
	// Field tells what a schema knows of a field, a JSON pointer with * for items
	// and keys. Nil leaves fields unjudged.
	Field  func(ctx context.Context, s *evctl.Schema, field string) Field
	Lint   *service.Lint // nil if no code was analysed
	Judged []string      // files of events that the envelope family judges

	// Moved holds the new paths of files and folders that a contract names by their old
	// ones, and of a contract's own folder; all relative to the root.
	Moved map[string]string

	// Root is the folder on disk that holds the files. There git tells which files are ignored, and
	// what has changed since evidence was committed. Empty means that git is not asked.
	Root string

	Base    fs.FS    // the files of the base branch; nil if there is none
	Regions []string // in which the organisation runs services
	// Replay and Quarantine are the organisation's files, and ReplayRequests its requests
	// for a replay; all relative to the root.
	Replay, Quarantine string
	ReplayRequests     []string
	// Validate checks a file of events as evctl validate does. Nil leaves samples unchecked.
	Validate func(file string) ([]evctl.Finding, error)
	// Compat returns the findings of compat/ about all event types. It is called at most once, and
	// is nil where the caller reports them itself.
	Compat func() ([]evctl.Finding, error)
	Cache  *diskcache.Cache // of parsed migrations; may be nil

	//lint:ignore U1000 read through package hidden
	callerOptions
}

// callerOptions are set by the hook, and by the dashboard of a fleet.
type callerOptions = hidden.Field[input.Caller]

// org loads what holds for all services.
func (o Options) org(ctx context.Context, fsys fs.FS, contracts []*service.Contract) (*service.Org, error) {
	org := &service.Org{Lint: o.Lint, Judged: o.Judged}
	run := hidden.Of(org)
	*run = input.Run{
		Now: o.Now, Files: fsys, Tree: evidence.TreeOf(ctx, o.Root, fsys), Base: o.Base, Moved: o.Moved, Cache: o.Cache, Validate: o.Validate, EventFaults: eventFaults(ctx, contracts, o),
		ReplayFiles: o.ReplayRequests, Replay: o.Replay, Quarantine: o.Quarantine, Regions: o.Regions, Types: eventtype.IndexOf(o.Source),
		Caller: *hidden.Of(&o), Upstream: o.Upstream,
	}
	if o.Lint != nil {
		run.Code = codefacts.Open(o.Lint.Facts)
	}
	if o.Exceptions != nil {
		org.Exceptions = o.Exceptions.List(o.Now, o.Waivers.Calendar)
		org.About = o.Exceptions.Apply(nil, o.Waivers)
	}
	if o.Source == nil {
		return org, nil
	}
	org.Subjects = map[string]service.Subject{}
	for _, c := range contracts {
		for _, p := range c.Spec.Publishes {
			for _, event := range p.Events {
				versions, err := o.Source.Versions(ctx, event)
				if err != nil {
					return nil, err
				}
				subject := service.Subject{Mode: o.Mode(event)}
				for _, v := range versions {
					if !v.Retired {
						subject.Versions++
					}
				}
				org.Subjects[event] = subject
			}
		}
	}
	return org, nil
}
