package ci

import (
	"errors"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/published"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// Options say what to check. The zero value judges what the work tree of the
// current directory's repository changes against its base branch.
type Options struct {
	Dir        string         // where to look for the configuration; empty means the current directory
	ConfigFile string         // instead of the one looked up
	Config     *config.Config // instead of one that is read

	Against string // the git ref to compare with; =REF means exactly it, REF the merge-base with it
	Staged  bool   // judge what the next commit touches, in the index; never uses the network
	Offline bool   // leave the remote registry out
	All     bool   // judge every subject, not only those that changed
	Changed bool   // of [Lint]: judge only what changed, as Run does without All

	Only, Skip    []string // families or rules
	New           bool     // hide findings that the old side has too
	WriteBaseline bool     // write or shrink the baseline; judges everything
	WholeEvents   bool     // show witnesses in their envelope
	ListChanges   bool     // of [Run]: fill the report's Subjects and AffectsContracts
	NoForecast    bool     // of [Try]: do not try the gate on the last schema commits
	Identify      bool     // set the Identity of each break, for an exception to record

	// PartialConsumers says that the caller has left lists of consumers out of Config.
	// A reason in code then settles no finding about a payload.
	PartialConsumers bool

	Services []string // of [Services]: the names of those to judge; empty means all
	Strict   bool     // of [Services]: an inconclusive verdict is an error

	// Approvers and Calendar, if set, take the place of the repository's, also on the base branch.
	Approvers []string
	Calendar  *exceptions.Calendar

	Cache *diskcache.Cache // of verdicts; nil means that all are worked out
	Build string           // names the program to the cache: another build, another name

	// Progress, if set, is told how many subjects a step has finished. Calls may be concurrent.
	Progress func(step string, done, total int)

	Now  time.Time // empty means now
	Tool string    // evctl and its version, for the report

	//lint:ignore U1000 read through package hidden
	evidenceOptions
}

// evidenceOptions are set by the dashboard.
type evidenceOptions = hidden.Field[published.Options]

// A UsageError is a mistake of the caller, with the way out.
type UsageError struct {
	Err  error
	Hint string
}

func (e *UsageError) Error() string { return e.Err.Error() }

// Unwrap returns the error itself.
func (e *UsageError) Unwrap() error { return e.Err }

// Hints returns the ways out.
func (e *UsageError) Hints() []string {
	if e.Hint == "" {
		return nil
	}
	return []string{e.Hint}
}

// The exit codes of a run.
const (
	ExitClean    = 0 // it looked, and nothing fails
	ExitFindings = 1
	ExitUsage    = 2 // a flag, the configuration, nothing to look at
	ExitNotRun   = 3 // the gate did not run
)

// ExitCode returns what a run ends with. An error other than a caller's mistake
// means that nothing was judged. A report's own FailOn takes the place of failOn.
func ExitCode(r report.Report, err error, failOn config.FailOn) int {
	var usage *UsageError
	var text *yamldoc.Error
	switch {
	case err == nil:
		if r.FailOn != "" && failOn.UnmarshalText([]byte(r.FailOn)) != nil {
			return ExitNotRun
		}
		if finding.Fails(r.Findings, failOn) {
			return ExitFindings
		}
		return ExitClean
	case errors.As(publicError(err), &usage), errors.As(err, &text), errors.Is(err, config.ErrNothing):
		return ExitUsage
	}
	return ExitNotRun
}
