package lint

import (
	"context"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/lint/runner"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/load"
)

// Options say what to judge.
type Options struct {
	Root       string            // folder that positions are relative to, absolute
	Dir        string            // folder of the module; empty: Root
	Packages   []string          // patterns of go list: findings elsewhere are left out; empty: ./...
	Tags       []string          // build tags
	Overlay    map[string][]byte // contents by absolute file name, nil for a file that is gone
	FirstParty []string          // import paths that count as the repository's own
	Network    bool              // modules may be downloaded
	Env        []string          // more of the environment of the go command
	Confidence link.Confidence   // least that is reported
	Sinks      []catalog.Sink    // what functions do that the catalogue does not know
	NoCache    bool              // neither read nor write the user's cache
	Changed    []string          // files, relative to Root, for Result.Affected
}

// A Result is what was found, and how much was looked at.
type Result struct {
	Findings []evctl.Finding // sorted
	Packages int
	Funcs    int
	Folders  []string // of the packages, relative to the root, sorted
	Affected []string // those of Folders that hold a file of Options.Changed or import one that does, sorted
	// UnresolvedPublishes and UnresolvedWrites count calls that by their names
	// publish or write, and that could not be followed.
	UnresolvedPublishes, UnresolvedWrites int
	Directives                            []*link.Directive // that stand in the code
	Broken                                []load.Broken
	Missing                               []load.Missing
	Sinks                                 map[string]string // functions of Options.Sinks that are there, and what is wrong with each
	Skipped                               []string          // functions too large to be looked at whole
}

// Run judges the packages that match. The error wraps [load.ErrNoModule],
// [load.ErrNoGo] or [load.ErrNoPackage], or says why the go command could not list them.
func Run(ctx context.Context, o Options) (Result, error) {
	r, err := runner.Run(ctx, runner.Options(o))
	if err == nil && len(r.Unmatched) > 0 {
		err = fmt.Errorf("%w %s", load.ErrNoPackage, r.Unmatched[0])
	}
	return Result(r.Summary), err
}

// Judge asks all rules, and returns sorted what is at least that sure.
func Judge(p *link.Program, least link.Confidence) []evctl.Finding {
	found, _ := runner.Judge(p, least)
	return found
}
