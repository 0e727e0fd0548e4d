// Package jvm is internal to evctl: it finds dual writes, payloads, payments without a key and
// lost messages in the class files of Java and Kotlin code.
// Call [Run]. It needs no JVM, and never runs a build.
//
// It finds the modules and their classes (internal/project, internal/classfile), and reads each
// method into a graph of calls (internal/flow) by a catalogue of frameworks (internal/frameworks).
// The graphs go to lint/internal/judge (translation.go), which pairs writes with publishes.
// A transaction belongs to the thread and has no handle, so internal/flow passes it down the
// calls. This package compares the transactions of a write and a publish, to find the rule that the pair breaks.
//
// judge.go runs the rules on dual writes: listener.go, the common rule on pairs, and outbox.go.
// It then runs lost.go and payment.go.
// payload.go only describes what is sent (internal/message, internal/jackson).
//
// An extended finding is one that must not fail a check unless lint.jvm.strict is set: it needs an
// extended call (extended.go), or comes from the rule on sweeps, lost.go or payment.go. The gate caps its severity.
//
// A routine is a method together with its lambdas. An effect (link.Effect) is a write or a publish as one
// function sees it, and Effect.Next is the same effect one call deeper. A pair is a write and a publish
// that one function reaches. A row is an insert into an outbox. To raise an event is to hand it to
// listeners in the same process, as Spring's publishEvent does; to publish is to send to a broker.
package jvm

import (
	"context"
	"io/fs"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/defect"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// Options say what to analyse.
type Options struct {
	Root       string                 // folder that positions are relative to, absolute
	Classes    []string               // globs of further folders of class files, relative to each module
	Jars       []string               // globs of jars whose code is followed
	Skips      func(file string) bool // the sources to leave out; may be nil
	Excludes   func(file string) bool // the sources whose code is followed, but not reported on; may be nil
	Sinks      []catalog.Sink         // the configured methods; sinks for Go are ignored
	Confidence link.Confidence        // the lowest confidence that is reported as an error
	// Required demands that all code is analysed. If it is set, unreadable code is an error of lint/incomplete.
	Required bool
	// Changed lists the files that a change touches, sorted, and Former holds all files as they were before it.
	Changed []string
	Former  fs.FS
	// Type names a class, with or without its package, that gets a payload even if no code sends it.
	Type string
	// Topics adds to the facts the Kafka topics that fresh classes surely publish to or consume in production.
	Topics bool
}

// A Result is what was found, and what was read.
type Result struct {
	Findings   []evctl.Finding   // sorted
	Extended   map[string]bool   // the IDs of the findings that are errors only with lint.jvm.strict
	Safe       []link.Answer     // the calls that are proved safe, with the reasons
	Directives []*link.Directive // the //evctl: comments of the sources
	Facts      codefacts.Sealed  // the payloads of the producers
	Modules    []string          // the folders of the modules
	Analysed   []string          // the sources whose classes are up to date
	Unanalysed []string          // the other sources of the modules, and the files that could not be read
	Uncompiled []string          // those of Unanalysed that a build would give a fresh class
	Unbuilt    []string          // those of Unanalysed that the build leaves out and the change does not touch
	Unused     []int             // the indexes of the sinks that no code calls
}

// IsSource reports whether a file is Java or Kotlin code that is not part of a test.
func IsSource(file string) bool { return project.IsSource(file) }

// IsBuildFile reports whether a file describes a Maven or Gradle build.
func IsBuildFile(file string) bool { return project.IsBuildFile(file) }

// Run analyses the Maven and Gradle modules below the root. A file that it cannot read is a finding.
func Run(ctx context.Context, o Options) (r Result, err error) {
	files := confined.Dir(o.Root)
	p := project.Find(files, o.Skips)
	if len(p.Modules) == 0 {
		return Result{}, nil
	}
	if failure := defect.Catch(func() { r, err = analyse(ctx, files, p, o) }); failure != nil {
		return failedResult(p, failure), nil
	}
	return r, err
}

// failedResult makes each source undecided after a panic, because all classes are analysed as one program.
func failedResult(p *project.Project, failure error) (r Result) {
	for _, m := range p.Modules {
		r.Modules = append(r.Modules, m.Dir)
	}
	for _, s := range p.Sources {
		r.Unanalysed = append(r.Unanalysed, s.File)
		r.Findings = append(r.Findings, judge.FileFinding(rules.Undecided, s.File, "undecided: the analysis of Java and Kotlin failed: "+failure.Error(), defect.Remedy))
	}
	evctl.SortFindings(r.Findings)
	return r
}

// analyse reads the classes of a project, and runs the rules.
func analyse(ctx context.Context, files fs.FS, p *project.Project, o Options) (Result, error) {
	if err := p.Read(ctx, files, project.Layout{Root: o.Root, Classes: o.Classes, Jars: o.Jars}); err != nil {
		return Result{}, err
	}
	program, err := readProgram(ctx, p.Classes, o.Sinks)
	if err != nil {
		return Result{}, err
	}
	facts := findPayloads(files, p, program, o)
	if o.Topics {
		facts.Interactions = findTopics(files, p, program)
	}
	for _, class := range p.Classes {
		class.DropCode()
	}
	j := newJudge(translate(program, func(*flow.Call) bool { return true }), p.Sources, o.Confidence)
	findings, extended := j.run()
	r := Result{Findings: findings, Facts: codefacts.Seal(facts), Extended: extended, Safe: j.Safe(), Directives: j.Program.Directives}
	hasExcluded := dropSources(p, o.Excludes)
	r.addCoverage(p, program, o)
	if hasExcluded {
		r.exclude(o.Excludes)
	}
	if len(r.Unanalysed) == 0 {
		r.Unused = unusedSinks(o.Sinks, program.Called)
	}
	evctl.SortFindings(r.Findings)
	r.Findings = slices.CompactFunc(r.Findings, func(a, b evctl.Finding) bool { return a.Position == b.Position && a.ID() == b.ID() })
	return r, nil
}

// readProgram builds the routines of the classes.
func readProgram(ctx context.Context, classes []*project.Class, sinks []catalog.Sink) (*flow.Program, error) {
	known, err := frameworks.Load()
	if err != nil {
		return nil, err
	}
	if err := declareSinks(known, sinks); err != nil {
		return nil, err
	}
	return flow.Read(ctx, classes, known)
}
