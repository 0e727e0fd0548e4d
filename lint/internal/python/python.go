// Package python finds dual writes, and payments without a key, in Python source code. Call [Run].
//
// Package syntax parses the files, resolve says what their names stand for, and flow turns
// each function into a routine for lint/internal/judge. This package joins the steps, and names their gaps.
package python

import (
	"context"
	"io/fs"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/defect"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/internal/python/flow"
	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// Options say what to analyse.
type Options struct {
	Skips      func(file string) bool // the files to leave out; may be nil
	Excludes   func(file string) bool // the files whose code is followed, but not reported on; may be nil
	Sinks      []catalog.Sink
	Confidence link.Confidence  // a finding with less confidence is undecided
	Cache      *diskcache.Cache // may be nil
}

func (o Options) skips(file string) bool { return o.Skips != nil && o.Skips(file) }

func (o Options) hides(file string) bool {
	return o.skips(file) || o.Excludes != nil && o.Excludes(file)
}

// A Result is what was found, and what was read.
type Result struct {
	Findings   []evctl.Finding // sorted
	Safe       []link.Answer
	Directives []*link.Directive
	UsedSinks  map[string]bool // by catalog.Sink.Match
	Analysed   []string        // the files without a gap, sorted
	Unanalysed []string        // the other files, sorted
}

// Run analyses the Python files of a repository. Code that it cannot analyse is a warning, and no error.
func Run(ctx context.Context, fsys fs.FS, o Options) (r Result, err error) {
	sources, err := syntax.Find(fsys)
	reported := slices.DeleteFunc(slices.Clone(sources.Product), o.hides)
	if err != nil || len(reported) == 0 {
		return Result{}, err
	}
	files, err := syntax.Parse(ctx, fsys, slices.DeleteFunc(sources.Product, o.skips), syntax.Options{LeftOut: sources.LeftOut, Cache: o.Cache})
	if err != nil {
		return failedResult(reported, err, "install Python 3.9 or later, or name its interpreter in EVCTL_PYTHON"), ctx.Err()
	}
	if failure := defect.Catch(func() { r = analyseCached(files, resolve.ReadRenames(fsys, files), o) }); failure != nil {
		return failedResult(reported, failure, defect.Remedy), nil
	}
	r.exclude(o.hides)
	evctl.SortFindings(r.Findings)
	return r, nil
}

// failedResult has one warning for all files, because the files are analysed as one program.
func failedResult(files []string, cause error, remedy string) (r Result) {
	slices.Sort(files)
	r.addGap(evctl.Position{File: files[0]}, "", "the Python code was not analysed: "+cause.Error(), remedy)
	r.Findings[0].Subject, r.Unanalysed = "python3", files
	return r
}

func analyse(files []*syntax.File, renames []resolve.Rename, o Options) Result {
	program := resolve.New(files, renames...)
	built := flow.Read(program, o.Sinks)
	code := judge.Code{Routines: built.Routines, Outboxes: built.Outboxes, NoTransactions: true}
	for _, f := range files {
		code.Directives = append(code.Directives, f.Directives...)
	}
	j := newJudge(code, o.Confidence)
	r := Result{Findings: j.run(built.Payments), Safe: j.Safe(), Directives: j.Directives, UsedSinks: built.Called}
	for _, c := range built.BadSinks {
		r.addGap(c.Pos, c.Match, "the effect of "+c.Match+" in lint.sinks has no meaning in Python", "use publish, write, read, query, outbox, run or run-tx")
	}
	r.addCoverage(files, program.Unresolved, j.TooLong)
	return r
}

// addCoverage names the gaps, and lists the files.
func (r *Result) addCoverage(files []*syntax.File, unresolved []resolve.Import, tooLong []*judge.Routine) {
	for _, in := range unresolved {
		r.addGap(evctl.Position{File: in.File.Path, Line: in.Node.Line, Column: in.Node.Column}, in.Module,
			"the import of "+in.Module+" does not resolve, so its calls were not followed", "correct the import, add the module to the repository, or list this file in lint.exclude")
	}
	for _, routine := range tooLong {
		r.addGap(routine.Pos, routine.Display(), routine.Display()+" exceeds a limit of the analysis and was only partly analysed", "split the function, or review it manually")
	}
	for _, f := range files {
		if f.Gap != nil {
			r.addGap(f.Gap.Position, "", "this file was not analysed: "+f.Gap.Reason, f.Gap.Remedy)
		}
		if _, hasGap := slices.BinarySearch(r.Unanalysed, f.Path); !hasGap {
			r.Analysed = append(r.Analysed, f.Path)
		}
	}
}

// addGap adds a warning about code that was not analysed. The key tells the gaps of one file apart.
func (r *Result) addGap(at evctl.Position, key, message, remedy string) {
	f := judge.FileFinding(rules.NotAnalysed, at.File, message, remedy)
	f.Position, f.Key, f.Severity = at, key, evctl.Warning
	r.Findings = append(r.Findings, f)
	if i, isListed := slices.BinarySearch(r.Unanalysed, at.File); !isListed {
		r.Unanalysed = slices.Insert(r.Unanalysed, i, at.File)
	}
}

// exclude drops the parts of the result that are about excluded files.
func (r *Result) exclude(excludes func(file string) bool) {
	r.Findings = slices.DeleteFunc(r.Findings, func(f evctl.Finding) bool { return excludes(f.Position.File) })
	r.Safe = slices.DeleteFunc(r.Safe, func(a link.Answer) bool { return excludes(a.Position.File) })
	r.Directives = slices.DeleteFunc(r.Directives, func(d *link.Directive) bool { return excludes(d.Pos.File) })
	r.Analysed, r.Unanalysed = slices.DeleteFunc(r.Analysed, excludes), slices.DeleteFunc(r.Unanalysed, excludes)
}
