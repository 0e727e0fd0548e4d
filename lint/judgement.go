package lint

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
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

// A judgement is what linking and the rules make of one build. The cache stores it, so all
// fields are exported, at every depth.
type judgement struct {
	Findings                 []evctl.Finding
	Safe                     []link.Answer
	Uncovered                []Place
	Directives               []*link.Directive
	Folders, Skipped         []string
	Funcs, Publishes, Writes int
	Paths, Sinks             map[string]string
	Facts                    codefacts.Facts
	Demand                   demand
	Unproved                 []string // folders with a proof that the demand leaves out
}

// judgement returns the judgement of the packages with the keys, from the cache if no input has changed.
func (m module) judgement(keys []string, loaded load.Result, salt string, d demand) (j judgement, err error) {
	h := sha256.New()
	fmt.Fprintln(h, salt, m.options.Dir, m.options.Confidence, keys, loaded.Missing, loaded.LibraryDir)
	for _, s := range m.sources { // they decide which packages only support tests
		fmt.Fprintln(h, s.name, s.imports)
	}
	var library fs.FS
	if loaded.LibraryDir != "" {
		library = confined.Dir(loaded.LibraryDir)
		names, _ := fs.Glob(library, facts.Migrations) // the pattern is valid
		for _, name := range names {
			text, err := fs.ReadFile(library, name)
			fmt.Fprintf(h, "%s %q %v\n", name, text, err)
		}
	}
	key := hex.EncodeToString(h.Sum(nil))
	if stored := m.cache.read(key); stored != nil && stored.Decode(&j) == nil && j.covers(d) {
		return j, nil
	}
	if j, err = m.judge(keys, loaded.Missing, library, d); err == nil {
		m.cache.write(key, j)
	}
	return j, err
}

func (m module) judge(keys []string, missing []load.Missing, library fs.FS, d demand) (judgement, error) {
	o := m.options
	packages, dependencies, err := m.cache.summaries(keys)
	if err != nil {
		return judgement{}, err
	}
	packages, testCode := o.withoutTestCode(packages, m.sources)
	program := link.Join(slices.Concat(packages, dependencies))
	program.Missing = o.unknown(m.known, missing)
	j := judgement{
		Funcs: len(program.Funcs), Directives: program.Directives, Skipped: program.Skipped, Paths: map[string]string{},
		Publishes: program.UnresolvedPublishes, Writes: program.UnresolvedWrites, Sinks: mergeSinkStatus(packages), Demand: d,
	}
	for _, p := range packages {
		j.Paths[p.Dir] = p.Path
		j.Folders = append(j.Folders, o.relative(p.Dir))
	}
	slices.Sort(j.Folders)
	j.limit(program)
	if d.needsFacts(j.Folders) {
		j.Facts = facts.Collect(program, library)
	}
	j.Facts.Payloads = slices.DeleteFunc(payload.Collect(program, slices.Concat(packages, dependencies)), func(p codefacts.Payload) bool {
		return !slices.Contains(j.Folders, path.Dir(p.Position.File)) // a dependency answers for its own events
	})
	j.Findings, j.Uncovered = judge(program, o.Confidence)
	for _, a := range program.Settled() {
		if a.Safe {
			j.Safe = append(j.Safe, a.Answer)
		}
	}
	j.Uncovered = slices.Concat(j.Uncovered, testCode, truncated(program))
	return j, nil
}
