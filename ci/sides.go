package ci

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir"
)

// sides are the two states of the registry that a run compares.
type sides struct {
	base      *dir.Registry        // where the change started
	git       *dir.Registry        // what the base branch publishes; nil if the change touches no schema
	published evctl.Source         // that, joined with the remote registry if it is asked
	remote    remote               // nil if it is not asked
	former    remote               // the base branch's, under its names; nil if it has none
	switched  bool                 // the change names another remote registry or context, or the first
	renames   func(string) bool    // whether the change gives a subject another name there; nil on the old side
	original  func() *dir.Registry // git under the base branch's layout alone; the function or its result may be nil
	drafts    func() *dir.Registry // the base branch's files, if only releases are published; may be nil too
	current   *dir.Registry
	files     fs.FS               // of the current side
	relocated map[string]string   // see contracts.Options.Moved
	moved     *movedTypes         // nil if no Protobuf message changed its file
	past      []pastMove          // of the subjects to look at
	declared  *consumers.Declared // by contracts; nil until somebody asks
	all       bool                // look at every subject
	old       bool                // current is the base branch: see inherit
	broken    map[string][]int    // on the old side: the only versions to compare with, by subject
	subjects  []string            // else at these, sorted
	chosen    []string            // of all, these alone; nil: every one
}

func (r *run) openSides(ctx context.Context) (*sides, error) {
	if err := r.requireTags(ctx); err != nil {
		return nil, err
	}
	current, err := dir.Open(r.scope.unignored, layoutOf(r.config))
	if err != nil {
		return nil, &UsageError{err, "evctl config verify"}
	}
	if !r.options.All && len(current.Subjects()) > 0 && !r.touchesSchemas() && !r.changesConfig() {
		return &sides{current: current, files: r.scope.current}, nil
	}
	if err := r.checkReleases(ctx); err != nil {
		return nil, err
	}
	published, err := dir.Published(ctx, r.scope.repo, r.scope.tip, r.publishedLayout())
	if err != nil {
		return nil, err
	}
	base, err := dir.Open(r.scope.ancestor, r.publishedLayout())
	if err != nil {
		return nil, err
	}
	moves := r.scope.moves()
	known := published.Subjects()
	//lint:ignore SA1019 deprecated for users of the library, and kept for the gate
	published.Recall(func() ([]dir.FormerLayout, error) { // a search is slow, so only a new subject pays for it
		return r.formerLayouts(ctx, len(union(known, current.Subjects())) > len(known))
	})
	published.Follow(current, moves)
	base.Follow(current, moves)
	current.Continue(published)
	s := &sides{base: base, git: published, published: published, current: current, files: r.scope.current, all: r.options.All}
	s.original = sync.OnceValue(func() *dir.Registry { return r.original(ctx, current) })
	if r.byTag() {
		s.drafts = sync.OnceValue(func() *dir.Registry { return r.openDrafts(s) })
	}
	if err := r.hasInput(s); err != nil {
		return nil, err
	}
	if err := r.join(s); err != nil {
		return nil, err
	}
	s.subjects, err = r.affected(ctx, s)
	return s, err
}

// publishedLayout returns where the base branch has its schemas: where its own
// configuration says, and in the places that the change adds.
func (r *run) publishedLayout() dir.Layout {
	layout := layoutOf(r.config)
	if r.base == nil {
		return layout
	}
	was := layoutOf(r.base)
	if was.Dir != "" {
		layout.Name, layout.Dir = was.Name, was.Dir
	}
	layout.Patterns = union(was.Patterns, layout.Patterns)
	layout.ImportRoots = union(was.ImportRoots, layout.ImportRoots)
	layout.Exclude = slices.DeleteFunc(slices.Clone(layout.Exclude), func(glob string) bool { return !slices.Contains(was.Exclude, glob) })
	if path.Dir(r.base.File) != path.Dir(r.config.File) { // the change moves the configuration
		layout.Exclude, layout.Settings = was.Exclude, was.Settings
	}
	return layout
}

// hasInput refuses a configuration that leads to no schema, event, contract or Go code, on
// neither side: a run over nothing is not a pass. A hook is left alone, since
// what is configured may not be staged yet.
func (r *run) hasInput(s *sides) error {
	if r.options.Staged || r.underBase || r.changesConfig() && r.hidesSchemas() || len(s.current.Subjects())+len(s.base.Subjects())+len(s.current.Unchecked(nil, nil)) > 0 {
		return nil
	}
	files, err := discover.Glob(s.files, r.config.Envelope.Events)
	if err != nil || len(files) > 0 {
		return err
	}
	files, err = contracts.Files(s.files, r.config.Contracts, decide.GuessesContracts(r.config), r.config.Consumers...)
	if err != nil || len(files) > 0 {
		return err
	}
	if r.scope.tip != "" && (r.selected.family("contract") || r.selected.family("rfc")) {
		if deleted, _, err := r.changedContracts(r.scope.published); err != nil || len(deleted) > 0 {
			return err
		}
	}
	if r.selected.family("lint") {
		if modules, err := goModules(s.files); err != nil || len(modules) > 0 {
			return err
		}
	}
	if !r.config.HasPlaces() {
		return &UsageError{errors.New("nothing to check: found no schema, event, contract or Go code"), sources.ConfigureHint}
	}
	return &UsageError{fmt.Errorf("nothing to check: the paths in %s match no file", r.config.File), "correct the paths under registry and schemas, or add a schema there"}
}

// hidesSchemas reports whether the base branch has schemas that the change excludes.
func (r *run) hidesSchemas() bool {
	layout := r.publishedLayout()
	layout.Exclude = nil
	all, err := dir.Open(r.scope.ancestor, layout)
	return err == nil && len(all.Subjects()) > 0
}

// touchesSchemas reports whether the change holds a file that could matter to a registry.
func (r *run) touchesSchemas() bool {
	return r.scope.touches(func(file string) bool { return path.Base(file) == "evctl.lock" || r.couldBeSchema(file) })
}

// couldBeSchema reports whether a pattern or a reference could make a file a schema.
func (r *run) couldBeSchema(file string) bool {
	_, known := schemafile.FormatOf(file)
	switch ending := path.Ext(file); {
	case known || discover.NamesVersion(file):
		return true
	case ending == ".go" || discover.IsDocumentation(file):
		return false
	case ending == "" || ending == ".schema":
		return true
	}
	return slices.ContainsFunc([]fs.FS{r.scope.current, r.scope.ancestor}, func(side fs.FS) bool {
		raw := bytes.TrimLeft(discover.Read(side, file), "\xef\xbb\xbf \t\r\n")
		return bytes.HasPrefix(raw, []byte("{")) || schemafile.DeclaresJSONSchema(file, raw)
	})
}

// join adds the remote registry to what is published, if there is one and it
// may be asked.
func (r *run) join(s *sides) error {
	remote, err := openRemote(r.config.Registry, s.current, s.git) // the names of a push
	if remote == nil || err != nil {
		return err
	}
	if r.options.Staged || r.options.Offline {
		r.unasked = true
		flag := "--offline"
		if r.options.Staged {
			flag = "--staged"
		}
		r.notes = append(r.notes, fmt.Sprintf("compared with git only: %s skips the registry %s", flag, hosts(r.config.Registry)))
		return nil
	}
	if s.former, err = openRemote(r.config.Registry, s.git, s.current); err != nil {
		return err
	}
	s.remote, s.published = remote, registry.Join(s.git, s.former)
	was, now := r.formerRegistry(), r.config.Registry
	if was != now {
		if s.former, err = openRemote(was, s.git, s.current); err != nil {
			return err
		}
	}
	s.switched = was.URL != now.URL || was.Context != now.Context || was.Glue != now.Glue
	before, after := sources.NamesOf(was.SubjectName, s.git, s.current), r.remoteNames(s)
	s.renames = func(subject string) bool { return s.former != nil && before.Theirs(subject) != after.Theirs(subject) }
	return nil
}

// formerRegistry returns the base branch's remote registry, which may be none, at the change's local place.
func (r *run) formerRegistry() config.Registry {
	was := r.config.Registry
	if r.underBase || !r.changesConfig() {
		return was
	}
	if was.LeaveRemote(); r.base != nil {
		was = r.overrides.on(r.base).Registry
		was.Name, was.Dir = r.config.Registry.Name, r.config.Registry.Dir
	}
	return was
}

// namesakes returns the other subjects whose events carry the ids of a subject's remote name. Under the
// base branch's policy, a published subject has its published name.
func (r *run) namesakes(s *sides) func(subject string) []string {
	if s.git == nil || !r.config.Registry.Remote() {
		return func(string) []string { return nil }
	}
	names := r.remoteNames(s)
	if r.underBase {
		names = sources.NamesOf(r.config.Registry.SubjectName, s.git, s.current)
	}
	return func(subject string) []string {
		return slices.Compact(slices.Sorted(slices.Values(names.Namesakes(subject))))
	}
}

// remoteNames returns the names under which the remote registry is asked.
func (r *run) remoteNames(s *sides) *sources.Names {
	return sources.NamesOf(r.config.Registry.SubjectName, s.current, s.git)
}

// isRenamed reports whether the change gives a subject another name in the remote registry.
func (s *sides) isRenamed(subject string) bool { return s.renames != nil && s.renames(subject) }

// meetsOthers reports whether the change puts a subject beside other versions of a remote registry.
func (s *sides) meetsOthers(subject string) bool { return s.switched || s.isRenamed(subject) }

// has reports whether the current side has a subject.
func (s *sides) has(subject string) bool { return hasSubject(s.current, subject) }

// isPublished reports whether the base branch has a subject.
func (s *sides) isPublished(subject string) bool { return hasSubject(s.git, subject) }

func hasSubject(r *dir.Registry, name string) bool {
	return r != nil && r.SettingsPosition(name, "").File != ""
}

// looksAt lists the subjects to look at.
func (s *sides) looksAt() []string {
	if s.chosen != nil {
		return s.chosen
	}
	if s.all {
		return s.current.Subjects()
	}
	return s.subjects
}

// readers reads the declared consumers of a side, once.
func (r *run) readers(ctx context.Context, s *sides) (*consumers.Declared, error) {
	if s.declared == nil {
		cfg, files := r.policyFiles(s)
		declared, err := decide.ReadConsumers(ctx, consumers.Sources{Config: cfg, Files: files, Offline: r.options.Staged || r.options.Offline})
		if err != nil {
			return nil, err
		}
		s.declared = declared
		if len(declared.Unasked) > 0 {
			r.notes = append(r.notes, "not all consumers are known: "+declared.Unknown())
		}
		r.notes = append(r.notes, decide.UnreadContracts(declared)...)
	}
	return s.declared, nil
}
