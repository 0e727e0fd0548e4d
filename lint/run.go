package lint

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/cover"
	"github.com/evctl/evctl/lint/internal/defect"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/load"
	"github.com/evctl/evctl/lint/rules"
)

// Options say what to analyse.
type Options struct {
	Root       string            // folder that positions are relative to, absolute
	Dir        string            // folder of the module; empty: Root
	Packages   []string          // patterns of go list: findings elsewhere are left out; empty: ./...
	Tags       []string          // build tags
	Overlay    map[string][]byte // contents by absolute file name, nil for a file that is gone
	FirstParty []string          // import paths that count as the repository's own
	Network    bool              // modules may be downloaded
	Env        []string          // additional NAME=value settings for the go command
	Confidence link.Confidence   // the lowest confidence that is reported
	Sinks      []catalog.Sink    // the effects of functions that the catalogue lacks
	NoCache    bool              // neither read nor write the cache, as with EVCTL_CACHE=off
	Changed    []string          // the changed files, relative to Root; a compile error in their packages or imports is an error, not a warning
	Messages   bool              // follow Go types to the messages of brokers, also in code without evctl's envelope
	ProofSteps int               // sets the budget of the proofs of transactions, as lint.proof-steps does; 0: the default
	// BuildsFor limits the builds for other platforms and tags to those that these files need.
	// The files are relative to Root. Nil asks for all builds.
	BuildsFor []string
	Focus     *Focus // nil: all findings and all facts

	// Python holds the files of a repository. If it is set, Run analyses their Python code instead of Go code.
	// Of the options above, only Confidence, Sinks and NoCache then apply.
	Python   fs.FS
	Skips    func(file string) bool // the Python files to leave out; may be nil
	Excludes func(file string) bool // the Python files whose code is followed, but not reported on; may be nil
}

// A Result is what was found, and what the analysis did not cover.
type Result struct {
	Findings []evctl.Finding // sorted
	Packages int             // the number of analysed packages
	Funcs    int             // the number of analysed functions
	Folders  []string        // of the packages, relative to the root, sorted
	Affected []string        // the folders of the changed packages and of their importers, sorted
	// UnresolvedPublishes and UnresolvedWrites count calls that by their names
	// publish or write, and that could not be followed.
	UnresolvedPublishes, UnresolvedWrites int
	Directives                            []*link.Directive // the //evctl: comments in the code
	Broken                                []load.Broken     // the packages with compile errors
	Missing                               []load.Missing    // the imports that could not be found
	Sinks                                 map[string]string // maps each sink whose function was found to its configuration error, or to ""
	Skipped                               []string          // functions that are too large for a complete analysis

	Safe      []link.Answer // the publishes and payments that were proved safe; the others are in Findings
	Uncovered []Place       // sorted
	Unmatched []string      // patterns of Options.Packages that match no package
	// Facts hold the data about the code that the RFC rules need. They are opaque: pass them on in service.Lint.
	Facts codefacts.Sealed

	Analysed   []string // the Python files that were analysed in full, sorted
	Unanalysed []string // the Python files with a gap, which a finding names, sorted

	facts codefacts.Facts
	paths map[string]string // import paths by absolute folder
}

// Run judges the packages that match. The error wraps [load.ErrNoModule] or [load.ErrNoGo],
// or says why the go command could not list them. If it wraps [load.ErrNoPackage], the
// result is that of the other patterns.
func Run(ctx context.Context, o Options) (Result, error) {
	if o.Python != nil {
		return runPython(ctx, o)
	}
	known, err := catalog.Default()
	if err != nil {
		return Result{}, err
	}
	sinks, err := sinkEntries(o.Sinks)
	if err != nil {
		return Result{}, err
	}
	known = known.With(sinks...)
	if o.Dir == "" {
		o.Dir = o.Root
	}
	m := module{options: o, known: known, sinks: sinks, cache: o.openCache(), sources: o.sources()}
	r, err := m.analyseBuilds(ctx)
	if err != nil {
		return Result{}, err
	}
	r.Uncovered = SortPlaces(slices.Concat(r.Uncovered, o.generated(m.sources)))
	o.narrow(&r, m.sources)
	r.Facts = codefacts.Seal(r.facts)
	if len(r.Unmatched) > 0 {
		return r, fmt.Errorf("%w %s", load.ErrNoPackage, r.Unmatched[0])
	}
	return r, nil
}

// A module holds what the builds of one module share.
type module struct {
	options Options
	known   *catalog.Catalog // includes the sinks
	sinks   []catalog.Entry
	cache   *cache
	sources []source
}

// loadConfig returns the loader's configuration for the default build.
func (m module) loadConfig() load.Config {
	o := m.options
	catalogued, brokerClients := m.known.Packages(), m.known.Messaging()
	isKnown := func(path string) bool {
		_, ok := m.known.Module(path)
		return ok
	}
	config := load.Config{
		Root: o.Root, Dir: o.Dir, Tags: o.Tags, Overlay: o.Overlay, FirstParty: o.FirstParty, Network: o.Network, Env: o.Env,
		Cached: m.cache.get, Faults: m.cache.faultsOf, Store: m.cache.disk, Salt: o.salt(),
		Acts: m.known.Changing(), Known: isKnown,
		Searched: func(path string) bool { return catalogued[path] || gotype.Searches(path, brokerClients) },
	}
	config.Texts = map[string][]byte{}
	for _, s := range m.sources {
		config.Texts[s.name] = s.text
	}
	if o.Messages {
		config.Messaging = brokerClients
	}
	return config
}

// analyse runs the rules on one build.
func (m module) analyse(ctx context.Context, config load.Config) (Result, error) {
	o, known := m.options, m.known
	var failed failures
	loaded, err := load.Load(ctx, config, func(p *load.Package) {
		at := o.goModPosition() // the files of a dependency are outside the repository
		if p.Own(p.Path) {
			clause := p.Fset.PositionFor(p.Files[0].Package, false)
			at = evctl.Position{File: o.relative(clause.Filename), Line: clause.Line, Column: clause.Column}
		}
		failed.run(p.Path, at, func() {
			m.cache.put(p.Key, p.Faults, effects.Summarize(p, effects.Config{Catalog: known, Own: p.Own, File: o.relative, Sinks: m.sinks}))
		})
	})
	packageKeys := m.cache.takeBuild()
	if err != nil {
		return Result{}, fmt.Errorf("load Go code: %w", err)
	}
	var j judgement
	if failure := defect.Catch(func() { j, err = m.judgement(packageKeys, loaded, config.Salt, o.demand()) }); failure != nil {
		// All verdicts need the linked program, so a panic in linking leaves none.
		f := rules.Incomplete.At(o.goModPosition(), "not analysed: %v", failure)
		f.Subject, f.Remedy, f.Confidence = o.relative(o.Dir), defect.Remedy, link.High.String()
		j = judgement{Findings: []evctl.Finding{f}, Uncovered: []Place{{Kind: Failed, Position: f.Position, Text: f.Message}}}
	}
	if err != nil {
		return Result{}, err
	}
	failed.addTo(&j)
	r := Result{
		Findings: j.Findings, Packages: len(j.Folders), Funcs: j.Funcs, Folders: j.Folders, Directives: j.Directives, Skipped: j.Skipped,
		UnresolvedPublishes: j.Publishes, UnresolvedWrites: j.Writes, Safe: j.Safe, Uncovered: j.Uncovered, Sinks: map[string]string{},
		Broken: loaded.Broken, Missing: loaded.Missing, facts: j.Facts, paths: map[string]string{},
	}
	maps.Copy(r.Sinks, j.Sinks)
	for _, b := range loaded.Broken {
		r.paths[b.Dir] = b.Path
	}
	for folder, importPath := range j.Paths {
		r.paths[o.absolute(folder)] = importPath
	}
	r.Affected = o.affected(loaded, r.paths)
	r.Findings = withoutEmptied(r.Findings, o.Root)
	for i, f := range r.Findings {
		isMissingImport := f.Rule == rules.Incomplete.ID && f.Path != "" // Path is then the import path
		if isMissingImport {
			o.nameFetchCommand(&r.Findings[i], f.Path)
		}
	}
	r.Findings = o.addBroken(r.Findings, loaded)
	return r, nil
}

// affected returns the folders that the changed files are in, and those of the packages that import them.
// The keys of paths are the absolute folders of all packages. Two more kinds of packages count as changed:
//   - After a change of a module file, all packages below that file.
//   - After a change of a module file or the removal of a file, all packages that do not type-check,
//     because they may have lost an import.
func (o Options) affected(loaded load.Result, paths map[string]string) []string {
	changed := map[string]bool{}
	for _, file := range o.Changed {
		dir := o.absolute(path.Dir(file))
		isModuleFile := path.Ext(file) != ".go" // any other changed file counts as one, like go.mod or go.sum
		mayLoseImport := isModuleFile || o.isRemovedFile(file)
		if mayLoseImport {
			for _, b := range loaded.Broken {
				changed[b.Dir] = true
			}
		}
		changed[dir] = true
		if isModuleFile {
			for folder := range paths {
				changed[folder] = changed[folder] || isBelow(folder, dir)
			}
		}
	}
	var out []string
	for folder := range loaded.Importers(changed) {
		out = append(out, o.relative(folder))
	}
	slices.Sort(out)
	return out
}

// isRemovedFile reports whether a changed file, which is named relative to the root, can no longer be read.
func (o Options) isRemovedFile(file string) bool { return o.read(o.absolute(file)) == nil }

// sinkEntries converts the configured sinks to entries of the catalogue.
func sinkEntries(sinks []catalog.Sink) ([]catalog.Entry, error) {
	var out []catalog.Entry
	for _, sink := range sinks {
		entry, err := sink.Entry()
		if err != nil {
			return nil, err
		}
		out = append(out, entry)
	}
	return out, nil
}

// mergeSinkStatus returns, for each configured sink that some package declares, what is wrong with it.
func mergeSinkStatus(packages []*effects.Package) map[string]string {
	out := map[string]string{}
	for _, p := range packages {
		for _, n := range p.Named {
			out[n.Func] = n.Fault
		}
	}
	return out
}

// Judge asks all rules, and returns the sorted findings of at least that confidence.
func Judge(p *link.Program, least link.Confidence) []evctl.Finding {
	found, _ := runRules(p, least, func(_ string, work func()) { work() })
	return found
}

// runRules is like Judge, and also returns the places of the warnings below the confidence least.
// An error below that confidence becomes an undecided answer. Each rule runs through runPart, which may confine a panic.
func runRules(p *link.Program, least link.Confidence, runPart func(name string, work func())) (out []evctl.Finding, held []Place) {
	report := func(f evctl.Finding, confidence link.Confidence) {
		p.ApplyIgnores(&f) // first, so that a directive counts as used even if its finding is held back
		switch {
		case confidence >= least:
			f.Confidence = confidence.String()
			out = append(out, f)
		case f.Severity == evctl.Error:
			p.Answers = append(p.Answers, link.Answer{
				Question: link.Question(f.Rule), Position: f.Position, Subject: f.Subject,
				Reason: fmt.Sprintf("%s (%s, %s confidence)", f.Message, f.Rule, confidence), Remedy: f.Remedy,
			}.Showing(f.Related))
		default:
			held = append(held, Place{HeldBack, f.Position, fmt.Sprintf("%s (%s confidence): %s", f.Rule, confidence, f.Message)})
		}
	}
	runPart("middleware", func() { cover.Pair(p) }) // tells the program which handlers run behind each middleware that publishes

	// Two rules read the results of all other rules, so their checks run last.
	var checkUndecided, checkUnusedIgnore rules.Check
	all := rules.All()
	for i, check := range rules.Checks() { // the checks are in the order of the rules
		switch all[i].ID {
		case rules.Undecided.ID:
			checkUndecided = check
		case rules.UnusedIgnore.ID:
			checkUnusedIgnore = check
		default:
			runPart(all[i].ID, func() { check(p, report) })
		}
	}
	p.Answers = append(p.Answers, unfollowed(p)...)
	checkUndecided(p, report)
	checkUnusedIgnore(p, report)
	evctl.SortFindings(out)
	isDuplicate := func(a, b evctl.Finding) bool { return a.Position == b.Position && a.ID() == b.ID() }
	return slices.CompactFunc(out, isDuplicate), held
}

// missingLibraries returns the missing imports of libraries that write, publish or
// consume, as far as the catalogue knows.
func (o Options) missingLibraries(known *catalog.Catalog, missing []load.Missing) map[string]evctl.Position {
	out := map[string]evctl.Position{}
	if len(missing) == 0 {
		return out
	}
	acting := known.Acting()
	for _, m := range missing {
		if module, ok := known.Module(m.Path); ok && acting[module] {
			out[m.Path] = evctl.Position{File: o.relative(m.At.Filename), Line: m.At.Line, Column: m.At.Column}
		}
	}
	return out
}

// goModPosition returns the position of a finding about the whole module.
func (o Options) goModPosition() evctl.Position {
	return evctl.Position{File: path.Join(o.relative(o.Dir), "go.mod")}
}

// relative names a file or folder below the root with slashes; others stay
// absolute.
func (o Options) relative(name string) string {
	rel, err := filepath.Rel(o.Root, name)
	if err != nil || strings.HasPrefix(rel, "..") {
		return filepath.ToSlash(name)
	}
	return filepath.ToSlash(rel)
}
