package check

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/renames"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/git"
)

// A Result is what one check has found, and what it has looked at.
type Result struct {
	Input *Input

	Findings []evctl.Finding
	Gaps     []Gap
	Families Families
	Notes    []string
	Code     Code
	Strict   int // changes that would break a reader that rejects unknown fields

	Exemptions   []report.Exemption
	UpgradeNotes []string // see report.Report
	Incomplete   string   // see report.Report

	// PayloadEvents holds, by fingerprint, the event types of each finding about a payload.
	PayloadEvents map[string][]string

	// Questions holds, by subject, the comparisons that gave findings.
	Questions map[string][]decide.Question

	// Services holds the verdicts on the services that were judged.
	Services []contracts.Service

	// Introduced holds the fingerprints for which the change answers, whatever the base branch
	// has. They are never baselined, inherited or hidden.
	Introduced map[string]bool
	// UsedExceptions holds the ids of the exceptions that retired versions rest on.
	UsedExceptions map[string]bool

	// BaseFindings checks the base branch under the same policy, as far as is needed to tell
	// whether it has the open findings. The added files are taken from the change.
	BaseFindings func(ctx context.Context, open []evctl.Finding, added ...string) ([]evctl.Finding, error)
	// BaseServices returns the verdicts of the same check as BaseFindings.
	BaseServices func(ctx context.Context, open []evctl.Finding, added ...string) ([]contracts.Service, error)

	// Renames finds the names that code has had.
	Renames *renames.Tracer

	background    []string            // see NoteBackground
	consumers     *consumers.Declared // nil until somebody asks
	unfetched     error               // see AssumeConsumers
	consumerNotes []string            // those of Notes that say how well the consumers are known
}

// Code is the outcome of an analysis of code.
type Code struct {
	Lint   *service.Lint // nil if no code was analysed
	Unread []string      // modules that the analysis leaves out
	Broken []string      // packages that do not type-check
	Failed bool          // a part of the analysis has panicked
	JVM    Sources
	Python Sources

	Quick      bool     // the proofs of transactions have the small budget of the hook
	Unfinished bool     // the budget did not suffice for all of them
	BuildsFor  []string // in the hook, the files whose builds are analysed

	FirstSchemas []string // the lines in which init lists the published types without a schema
}

// Findings returns a copy of the findings of all analysers, including those far from the change.
func (c Code) Findings() []evctl.Finding {
	return slices.Concat(c.Python.Findings, c.JVM.Findings, cmp.Or(c.Lint, &service.Lint{}).Findings)
}

// Sources is the outcome of an analysis of JVM or Python code. Only JVM code has Base, Outboxes and Extended.
type Sources struct {
	Findings []evctl.Finding
	Base     []evctl.Finding // the findings that the base branch is taken to have
	Files    []string        // that were analysed, or reported as not analysed
	Outboxes []string        // see codefacts.Facts.JVMOutboxes
	Extended map[string]bool // see jvm.Result.Extended
	Partial  bool            // some were not analysed
}

// NewResult returns the result of a check that has looked at nothing yet.
func NewResult(in *Input) *Result {
	return &Result{
		Input:          in,
		Families:       newFamilies(in.Scope),
		Notes:          slices.Clone(in.Policy.Notes),
		Code:           in.Scope.Code,
		Questions:      map[string][]decide.Question{},
		PayloadEvents:  map[string][]string{},
		Introduced:     map[string]bool{},
		UsedExceptions: map[string]bool{},
		Renames: &renames.Tracer{
			Change: in.Change, Config: in.Policy.Config, Exceptions: in.Policy.Exceptions,
			NoHistory: in.Change.Staged && !in.Scope.All || in.Scope.FixedModules, // a hook inherits, and the base branch needs no waivers
		},
	}
}

// Notef adds a note to the report.
func (r *Result) Notef(format string, args ...any) {
	r.Notes = append(r.Notes, fmt.Sprintf(format, args...))
}

// NoteBackground adds notes that ask nothing of the change. A check shows them with -v and in JSON.
func (r *Result) NoteBackground(notes ...string) {
	r.Notes = append(r.Notes, notes...)
	r.background = append(r.background, notes...)
}

// NoteUpkeep adds notes that ask something of the repository, but nothing of a change.
// Only a check of everything shows them without -v.
func (r *Result) NoteUpkeep(notes ...string) {
	if r.Input.Scope.All {
		r.Notes = append(r.Notes, notes...)
	} else {
		r.NoteBackground(notes...)
	}
}

// Consumers reads the policy's declared consumers once, and notes those that are unknown.
func (r *Result) Consumers(ctx context.Context) (*consumers.Declared, error) {
	if r.consumers != nil || r.unfetched != nil {
		return r.consumers, r.unfetched
	}
	places := r.Input.Policy.Consumers(r.Input.Change)
	places.Offline = r.Input.Offline
	places.Now = r.Input.Now
	usesCopies := !places.Offline || r.Input.RecallsConsumers
	if repo := r.Input.Change.Repo; repo != nil && usesCopies && slices.ContainsFunc(places.Config.Consumers, consumers.IsAddress) {
		if folder, err := git.CommonDir(ctx, repo); err == nil { // a fork can read the cache of CI, and a list may be private
			places.Copies = filepath.Join(folder, "evctl-consumers")
		}
	}
	declared, err := decide.ReadConsumers(ctx, places, r.Input.Registries.CheckedOut(), r.Input.Registries.Published)
	if err != nil {
		return nil, err
	}
	r.consumers = declared
	if len(declared.Unasked) > 0 {
		r.consumerNotes = []string{"not all consumers are known: " + declared.Unknown()}
	}
	r.consumerNotes = slices.Concat(r.consumerNotes, decide.UnreadContracts(declared), declared.Notes)
	r.Notes = append(r.Notes, r.consumerNotes...)
	return declared, nil
}

// NameOwners adds to findings the owners of their consumers, as far as this check has read them.
// r may be nil.
func (r *Result) NameOwners(findings []evctl.Finding) {
	if r == nil || r.consumers == nil {
		return
	}
	for i := range findings {
		f := &findings[i]
		for _, c := range r.consumers.Of(f.Subject) {
			if c.Owner == "" || !slices.Contains(f.Consumers, c.Service) {
				continue
			}
			if f.Owners == nil {
				f.Owners = map[string]string{}
			}
			f.Owners[c.Service] = c.Owner
		}
	}
}

// IsComplete reports whether the check would have found every finding of a rule.
func (r *Result) IsComplete(rule string) bool {
	name, _, _ := strings.Cut(rule, "/")
	family := r.Families[name]
	lacksSources := r.Code.JVM.Partial || r.Code.Python.Partial
	if family == nil || (name == "registry" || name == "compat") && r.Input.Registries.RemoteSkipped || name == "lint" && lacksSources {
		return false
	}
	if r.Code.Unfinished && codefacts.NeedsProofs(rule) {
		return false
	}
	mayNameCode := name == "lint" || name == "rfc"
	if mayNameCode && r.Renames.Err() != nil { // a finding may lack the name that its waiver has
		return false
	}
	if mayNameCode && (r.Code.Failed || r.Input.Policy.AddsLintExclusion()) {
		return false
	}
	looked := family.State == report.LookedAt || family.State == report.Cached
	return looked && r.Input.Scope.All && r.Input.Scope.Rules.Rule(rule)
}

// ExceptionRun returns what exceptions are judged by, including whether they are in use.
func (r *Result) ExceptionRun(ctx context.Context) exceptions.Run {
	run := r.Input.Policy.ExceptionRun
	run.Complete, run.Used = r.IsComplete, r.UsedExceptions
	run.Trace = func(found []evctl.Finding) { r.Renames.Trace(ctx, found) }
	return run
}

// Grade applies the policy's severities to the findings, and adds those of the gaps.
func (r *Result) Grade() {
	r.Findings = r.Input.Grade(r.Findings)
	r.Findings = append(r.Findings, r.Input.Policy.ApplySeverities(r.reportGaps())...)
}
