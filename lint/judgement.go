package lint

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/lint/internal/facts"
	"github.com/evctl/evctl/lint/internal/payload"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/load"
)

// A judgement is the result of linking one build and running the rules on it. The cache stores it
// with encoding/gob, so all fields are exported, at every depth. Most fields are described at [Result].
type judgement struct {
	Findings          []evctl.Finding
	Safe              []link.Answer
	Uncovered         []Place
	Directives        []*link.Directive
	Folders, Skipped  []string
	Funcs             int
	Publishes, Writes int               // the numbers of unresolved calls
	Paths             map[string]string // import paths, by folder relative to the root
	Sinks             map[string]string
	Facts             codefacts.Facts
	HasFacts          bool // if false, Facts holds only the payloads
	AllProved         bool // every proof of a transaction finished within the budget
	ProofSteps        int  // the number of steps that the finished proofs needed
}

// isIndependent reports whether all proofs finished, and fit the demand's budget in any order.
// Such a judgement does not depend on which folders go first.
func (j judgement) isIndependent(d demand) bool {
	return j.AllProved && d.budget.IsAmple(j.ProofSteps, j.Funcs)
}

// hasFactsFor reports whether the judgement has the facts that a demand reads.
func (j judgement) hasFactsFor(d demand) bool { return j.HasFacts || !d.needsFacts(j.Folders) }

// judgement returns the judgement of a build, from the cache if no input has changed.
// The keys are the cache keys of the build's packages, and the demand says how much work the caller wants.
// The salt stands for the inputs other than the code; see Options.salt.
//
// If the budget of steps is tight, the result depends on which proofs the demand puts first. Such a
// judgement is stored under a key for this demand. Any other is stored under a key that all demands share.
func (m module) judgement(keys []string, loaded load.Result, salt string, d demand) (judgement, error) {
	var library fs.FS // the files of pavedroad, if the build imports it
	if loaded.LibraryDir != "" {
		library = confined.Dir(loaded.LibraryDir)
	}
	sharedKey, demandKey := m.judgementKeys(keys, loaded, library, salt, d)

	if j, ok := m.stored(sharedKey); ok && j.isIndependent(d) && j.hasFactsFor(d) {
		return j, nil
	}
	if j, ok := m.stored(demandKey); ok && j.hasFactsFor(d) {
		return j, nil
	}
	j, err := m.judge(keys, loaded.Missing, library, d)
	if err != nil {
		return j, err
	}
	if j.isIndependent(d) {
		m.cache.write(sharedKey, j)
	} else {
		m.cache.write(demandKey, j)
	}
	return j, nil
}

// judgementKeys returns the two cache keys of a judgement. The shared key covers the inputs of the build.
// The demand's key covers the same inputs, and also the way in which the demand spends the budget.
func (m module) judgementKeys(keys []string, loaded load.Result, library fs.FS, salt string, d demand) (sharedKey, demandKey string) {
	o := m.options
	h := sha256.New()
	fmt.Fprintln(h, salt, o.relative(o.Dir), o.Confidence, d.budget.Steps, keys, loaded.Missing, o.relative(loaded.LibraryDir))
	for _, s := range m.sources { // the imports decide which packages only support tests
		fmt.Fprintln(h, o.relative(s.name), s.imports)
	}
	if library != nil {
		hashMigrations(h, library)
	}
	sharedKey = hex.EncodeToString(h.Sum(nil))
	fmt.Fprintf(h, "%t %q\n", d.budget.Quick, d.first)
	return sharedKey, hex.EncodeToString(h.Sum(nil))
}

// hashMigrations writes the SQL migrations of pavedroad to a hash, because the facts include their text.
func hashMigrations(hash io.Writer, library fs.FS) {
	names, _ := fs.Glob(library, facts.Migrations) // the pattern is valid
	for _, name := range names {
		text, err := fs.ReadFile(library, name)
		fmt.Fprintf(hash, "%s %q %v\n", name, text, err)
	}
}

// stored reads a judgement from the cache.
func (m module) stored(key string) (j judgement, ok bool) {
	entry := m.cache.read(key)
	ok = entry != nil && entry.Decode(&j) == nil
	return j, ok
}

// judge links the packages with the keys, and runs the rules. The library is the folder of pavedroad, or nil.
func (m module) judge(keys []string, missing []load.Missing, library fs.FS, d demand) (judgement, error) {
	o := m.options
	packages, dependencies, err := m.cache.summaries(keys)
	if err != nil {
		return judgement{}, err
	}
	packages, testCode := o.withoutTestCode(packages, m.sources)
	program := link.Join(slices.Concat(packages, dependencies))
	program.Missing = o.missingLibraries(m.known, missing)
	j := judgement{
		Funcs: len(program.Funcs), Directives: program.Directives, Skipped: program.Skipped, Paths: map[string]string{},
		Publishes: program.UnresolvedPublishes, Writes: program.UnresolvedWrites, Sinks: mergeSinkStatus(packages),
	}
	for _, p := range packages {
		j.Paths[o.relative(p.Dir)] = p.Path
		j.Folders = append(j.Folders, o.relative(p.Dir))
	}
	slices.Sort(j.Folders)

	var failed failures
	runPart := func(name string, work func()) { failed.run(name, o.goModPosition(), work) }
	account := d.plan(program) // the proofs that run below record their progress in the account
	j.HasFacts = d.needsFacts(j.Folders)
	if j.HasFacts {
		runPart("routes and consumers", func() { j.Facts = facts.Collect(program, library) })
	}
	var payloads []codefacts.Payload
	runPart("payloads", func() { payloads = payload.Collect(program, slices.Concat(packages, dependencies)) })
	isInDependency := func(p codefacts.Payload) bool { return !slices.Contains(j.Folders, path.Dir(p.Position.File)) }
	j.Facts.Payloads = slices.DeleteFunc(payloads, isInDependency) // the payloads of dependencies are not checked

	j.Findings, j.Uncovered = runRules(program, o.Confidence, runPart)
	for _, a := range program.Settled() {
		if a.Safe {
			j.Safe = append(j.Safe, a.Answer)
		}
	}
	j.AllProved = len(account.Unfinished) == 0
	j.ProofSteps = account.Needed
	j.Uncovered = slices.Concat(j.Uncovered, testCode, truncated(program), unfinished(account))
	if j.HasFacts { // after the rules, which share the tracer's caches
		runPart("Kafka topics", func() { j.Facts.KafkaTopics = payload.KafkaTopics(program) })
	}
	failed.addTo(&j)
	return j, nil
}
