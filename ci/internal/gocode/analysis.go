package gocode

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/rfc/input"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/internal/text/suggest"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/jvm"
	"github.com/evctl/evctl/lint/link"
	golang "github.com/evctl/evctl/lint/load"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// An analysis is what became of the Go code of a repository.
type analysis struct {
	config  *config.Config
	overlay map[string][]byte
	changed []string // Go files; nil if everything is to be judged
	// edited are the files that must type-check, also if everything is judged.
	edited []string
	events []string // whose schema or consumer's contract changed
	unread []string // modules that are left out
	// focus says which proofs go first, and which facts are read. Nil asks for all facts.
	focus *lint.Focus
	// buildsFor are the files whose builds are analysed. Nil stands for all builds.
	buildsFor []string
	// mayMatchNothing allows a pattern that matches no package.
	mayMatchNothing bool
	projectOf       func(file string) (project, error) // nil if payloads are not compared
	allMessages     bool                               // messages are followed even where there is no schema
	allSinks        bool                               // a sink is checked even if only modules outside the patterns can use it

	modules           []string
	moduleOf          map[string]string // by the id of a finding: the module whose analysis has made it
	findings          []evctl.Finding
	payloads          []evctl.Finding // about Go types against schemas, in the affected packages
	caused            []evctl.Finding // by the change, far from it
	folders           []string
	affected          []string // folders that hold or import what changed
	directives        []*link.Directive
	skipped           []string // functions
	packages          int
	broken            []string // packages that do not type-check
	publishes, writes int      // that could not be followed
	safe              []link.Answer
	sinks             map[string]string
	places            []lint.Place
	facts             codefacts.Facts
}

func (a *analysis) run(ctx context.Context, modules []string) error {
	unasked := a.unasked(change.Union(a.modules, modules))
	asked := slices.DeleteFunc(slices.Clone(modules), func(module string) bool { return slices.Contains(unasked, module) })
	a.modules, a.moduleOf, a.sinks = modules, map[string]string{}, map[string]string{}
	patterns := a.config.Lint.Packages
	unmatched := slices.Clone(patterns)
	skipped := a.skippedModules()
	mayMatchNothing := a.mayMatchNothing || len(skipped) > 0
	for i, module := range slices.Concat(asked, unasked) {
		if slices.Contains(skipped, module) || i >= len(asked) && !a.mayHoldMissingSink(module, asked) {
			skipped = append(skipped, module)
			continue
		}
		o := a.options(module)
		o.Messages = a.allMessages || a.followsMessages(ctx, module)
		o.Focus = a.focus
		result, err := lint.Run(ctx, o)
		switch {
		case errors.Is(err, golang.ErrNoModule):
			continue
		case err != nil && ctx.Err() != nil:
			return err
		case err != nil && !errors.Is(err, golang.ErrNoPackage):
			a.findings = append(a.findings, failed(module, missingToolchain(ctx, o.Root, o.Dir), err))
		case len(patterns) == 0 || len(result.Unmatched) < len(patterns):
			a.add(module, a.withoutExcluded(ctx, o, result))
		}
		maps.Copy(a.sinks, result.Sinks)
		unmatched = slices.DeleteFunc(unmatched, func(pattern string) bool { return !slices.Contains(result.Unmatched, pattern) })
	}
	if len(unmatched) > 0 && !mayMatchNothing {
		return usage.Wrap(fmt.Errorf("%w %s", golang.ErrNoPackage, strings.Join(unmatched, ", ")),
			"patterns are those of go list, relative to the repository's root or to a module")
	}
	// A module that another one replaces or uses is analysed with both.
	a.folders, a.affected = change.Union(a.folders, nil), change.Union(a.affected, nil)
	a.packages, a.places = len(a.folders), lint.SortPlaces(a.places)
	if a.packages > 0 {
		a.checkSinks(skipped)
	}
	a.sort()
	return nil
}

// sort puts the findings in order, without those that two modules share.
func (a *analysis) sort() {
	evctl.SortFindings(a.findings)
	a.findings = slices.CompactFunc(a.findings, func(x, y evctl.Finding) bool { return x.Position == y.Position && x.ID() == y.ID() })
}

func (a *analysis) options(module string) lint.Options {
	o := lint.Options{
		Root: a.config.Root, Dir: filepath.Join(a.config.Root, filepath.FromSlash(module)),
		Packages: a.config.Lint.Packages, Sinks: a.config.Lint.Sinks, Overlay: a.overlay, Confidence: link.Medium, Changed: a.edited,
		ProofSteps: a.proofSteps(), BuildsFor: a.buildsFor,
	}
	for _, c := range []link.Confidence{link.Low, link.Medium, link.High} {
		if c.String() == a.config.Lint.MinConfidence {
			o.Confidence = c
		}
	}
	return o
}

// repeatFactor enlarges the budget of former code that is searched for the change's findings. The proofs
// run in another order there, and an old fault would count as new if its proof stayed unfinished.
const repeatFactor = 4

func (a *analysis) proofSteps() int {
	steps := a.config.Lint.ProofSteps
	repeatsProofs := a.focus != nil && len(a.focus.Folders) > 0
	if !repeatsProofs {
		return steps
	}
	return max(steps, repeatFactor*min(steps, codefacts.MaxProofSteps/repeatFactor))
}

func (a *analysis) add(module string, r lint.Result) {
	for _, f := range r.Findings {
		a.moduleOf[f.ID()] = module
	}
	a.findings = append(a.findings, r.Findings...)
	a.folders = append(a.folders, r.Folders...)
	a.affected = append(a.affected, r.Affected...)
	for _, b := range r.Broken {
		a.broken = append(a.broken, b.Path)
	}
	a.safe = append(a.safe, r.Safe...)
	a.publishes += r.UnresolvedPublishes
	a.writes += r.UnresolvedWrites
	a.directives = append(a.directives, r.Directives...)
	a.skipped = append(a.skipped, r.Skipped...)
	a.places = append(a.places, r.Uncovered...)
	a.facts.Add(codefacts.Open(r.Facts))
}

// checkExceptions reports directives that name an exception which nobody has
// filed.
func (a *analysis) checkExceptions(file *exceptions.File) {
	var filed []string // for suggestions
	if file != nil {
		for _, e := range file.Exceptions {
			filed = append(filed, e.ID)
		}
	}
	for _, d := range a.directives {
		_, id := d.Ignores()
		if id == "" || file.Find(id) != nil {
			continue
		}
		f := lintrules.BadDirective.At(d.Pos, "evctl:ignore names %s, but %s has no such exception%s", id, a.config.Exceptions.File, suggest.Hint(id, filed))
		f.Key = id
		f.Confidence = link.High.String()
		f.Remedy = "file one with evctl exceptions add"
		a.findings = append(a.findings, f)
	}
	a.sort()
}

// checkSinks reports configured functions that no module holds, and those that
// cannot mean what the configuration says.
func (a *analysis) checkSinks(skipped []string) {
	for i, sink := range a.config.Lint.Sinks {
		fault, there := a.sinks[sink.Match]
		elsewhere := !there && a.options(".").MayDeclare(sink.Match, skipped, a.modules)
		if there && fault == "" || elsewhere || jvm.IsSink(sink) || !there && isPythonSink(a.config, sink.Match) {
			continue
		}
		if !there {
			fault = "no imported package declares " + sink.Match
		}
		f := lintrules.Incomplete.At(a.config.Position("lint", "sinks", i), "%s", fault)
		f.Subject = sink.Match
		f.Confidence = link.High.String()
		f.Remedy = "write the function as go doc names it, with its import path"
		a.findings = append(a.findings, f)
	}
}

// nearChange returns the test for the findings that are reported whether or not they are new: those in a
// package that holds or imports what changed, those whose way leads through a
// package that holds it, and whatever keeps the analysis from seeing all.
func (a *analysis) nearChange() func(evctl.Finding) bool {
	touched := map[string]bool{}
	for _, file := range a.changed {
		touched[path.Dir(file)] = touched[path.Dir(file)] || !change.IsModuleFile(file)
	}
	return func(f evctl.Finding) bool {
		through := slices.ContainsFunc(f.Related, func(r evctl.Related) bool { return r.Depth > 0 && touched[path.Dir(r.File)] })
		mayHideAny := finding.BlocksAnalysis(f) || input.IsInternalError(f)
		return a.changed == nil || through || mayHideAny || slices.Contains(a.affected, path.Dir(f.Position.File))
	}
}

// reported counts the packages that findings are reported in.
func (a *analysis) reported() int {
	if a.changed == nil {
		return a.packages
	}
	return len(a.affected)
}

// uncovered adds the counts and the list of what the analysis did not cover.
func (a *analysis) uncovered(f *report.Family) {
	for _, p := range a.places {
		if p.Kind == lint.HeldBack && a.changed != nil && !slices.Contains(a.affected, path.Dir(p.Position.File)) {
			continue // like the findings there
		}
		f.Counts[string(p.Kind)]++
		label := strings.TrimSuffix(strings.ReplaceAll(string(p.Kind), "-", " "), "s")
		f.Uncovered = append(f.Uncovered, evctl.Related{Position: p.Position, Message: label + ": " + p.Text})
	}
}

// note says what was left out.
func (a *analysis) note() string {
	var parts []string
	if n := a.packages - a.reported(); n > 0 {
		parts = append(parts, fmt.Sprintf("%d other packages are not affected by the change", n))
	}
	if n := len(a.unread); n > 0 {
		parts = append(parts, text.Count(n, "other module is", "other modules are")+" not affected by the change")
	}
	if n := len(a.skipped); n > 0 {
		parts = append(parts, fmt.Sprintf("%d functions are too long to analyse completely, such as %s", n, a.skipped[0]))
	}
	if len(a.broken) > 0 {
		parts = append(parts, text.Count(len(a.broken), "package was", "packages were")+" not fully analysed")
	}
	return strings.Join(parts, "; ")
}

// failed says that a module could not be analysed at all. toolchain is the result of [missingToolchain].
func failed(module, toolchain string, err error) evctl.Finding {
	f := lintrules.Incomplete.At(evctl.Position{File: path.Join(module, "go.mod")}, "not analysed: %s", err)
	f.Subject, f.Confidence = module, link.High.String()
	f.Remedy = "run go mod download"
	if module != "." {
		f.Remedy = "run go -C " + module + " mod download"
	}
	if toolchain != "" {
		f.Remedy = "put " + toolchain + " or later on the PATH"
		f.Message += "; " + f.Remedy // CI logs omit remedies
	}
	if errors.Is(err, golang.ErrNoGo) {
		f.Remedy = "install Go, or pass --skip lint"
	}
	return f
}
