package dir

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/registry/dir/internal/naming"
)

// A Registry is the subjects of one file system. Names are read when it is
// opened, texts when they are asked for. It is safe for concurrent use and
// implements evctl.Source.
//
// A Registry is in one of three states, which differ in the versions of a file that is edited in place:
//
//   - A work tree, from [Open]. The file's content is its only version. After [Registry.Continue],
//     the published versions come first.
//   - A published state, from [Published]. The versions are the file's contents in git's history.
//   - An earlier commit. A published state opens such a registry for itself, to resolve the
//     references of an old version among the files of that time.
type Registry struct {
	layout   Layout
	matchers []*matcher
	globs    []*matcher          // the matchers that are not literal
	literals map[string]*matcher // the others, by path
	fsys     fs.FS
	lock     lock
	blobs    blobCache // shared with the registries of earlier commits
	digests  sync.Map  // from the first byte of a text to its digest

	// The state. A work tree that continues nothing has none of these fields.
	before  *Registry // in a work tree: the published state that the work tree continues
	history *history  // in a published state: the commits
	tip     *Registry // in an earlier commit: the published state whose history has the commit, and whose lock guards it

	mu       sync.Mutex
	subjects map[string]*subject
	files    map[string]string // file to subject
	settings map[string]string // embedded folder name to its subject.yaml
	unused   map[string]unused // files at configured paths that are not versions
	found    map[string]claim  // by file: the claims of the search
	problems []evctl.Finding   // found while listing
	resolver *resolve.Resolver

	past      past
	hasPast   bool            // the names are settled
	claimants []*subject      // in the order of the entries of names
	names     naming.Table    // as the naming step gave them, before Follow
	misnamed  []evctl.Finding // about those names

	foundFiles  []string // what the search has recognised
	asideFiles  []string // what it has left out as fixtures or as parts of an HTTP API
	foundPlaces []string // where the search has found files; sorted

	catalog catalog
}

var _ evctl.Source = (*Registry)(nil)

// subject is one subject and the files that stand for it.
type subject struct {
	name     string
	lockName string         // the name in evctl.lock: see Follow
	spelled  string         // the name before it was made legal
	family   string         // the name without the major version, if versions have one
	folder   string         // of the embedded layout
	pattern  *matcher       // of other layouts; else nil
	files    map[int]string // by version; of a file edited in place, by 0
	labels   map[int]string // the versions as file names spell them, normalized
	settings string         // the file subject.yaml, if there is one
	aliases  []*alias       // its files named latest or current
	claim    naming.Claim
	renamed  bool   // its name was taken, and is qualified by its folder
	movedTo  string // the new path of its file, if that starts another subject: see Follow

	conflict *evctl.Finding // to report if the name gets qualified

	message *message // if the subject is part of a document

	released map[int][]string // by version: its paths in the releases
	absent   bool             // only releases or earlier commits have it, if any
	replaced string           // see Registry.Replaced

	read      bool // the fields below are filled
	Settings  Settings
	pins      resolve.Pins // by version: references in subject.yaml
	versions  []*evctl.Schema
	inherited []*evctl.Schema            // versions that another registry resolved
	current   *evctl.Schema              // what a file edited in place says, without history
	revisions []State                    // of a file edited in place, oldest first, unresolved; or of each released version file
	states    []State                    // made when needed
	closures  map[*evctl.Schema]*closure // of versions; nil until they are resolved
	externals []resolve.External         // made when needed
	findings  []evctl.Finding
	err       error
}

// inPlace reports whether the versions stand in history only.
func (s *subject) inPlace() bool { return s.files[0] != "" }

// since returns the git ref from which the versions count, or "".
func (s *subject) since() string {
	if s.pattern == nil {
		return ""
	}
	return s.pattern.Since
}

// Open lists the subjects of a file system. The error says that the layout or
// a folder cannot be read; what is wrong with single files are Findings.
func Open(fsys fs.FS, layout Layout) (*Registry, error) { return openAfter(fsys, layout, past{}) }

func openAfter(fsys fs.FS, layout Layout, p past) (*Registry, error) {
	if layout.remote == nil {
		layout.remote, layout.kinds = sync.OnceValue(layout.readRemote), new(sync.Map)
	}
	layout.Exclude = slices.Concat(layout.Exclude, git.Mounted(fsys)) // also before upstream listed the folder
	r := &Registry{layout: layout, fsys: fsys, blobs: blobCache{}, past: p}
	r.resolver = r.newResolver()
	if err := r.compileLayout(); err != nil {
		return nil, err
	}
	if err := r.readLock(); err != nil {
		return nil, err
	}
	if err := r.listAll(); err != nil {
		return nil, err
	}
	return r, nil
}

// listAll finds and names the subjects, from nothing.
func (r *Registry) listAll() error {
	r.subjects, r.claimants = map[string]*subject{}, nil
	r.files, r.settings = map[string]string{}, map[string]string{}
	r.unused, r.found, r.problems = map[string]unused{}, map[string]claim{}, nil
	r.catalog = newCatalog()
	if err := r.list(); err != nil {
		return err
	}
	r.nameSubjects()
	return nil
}

// Published returns what a commit publishes: the files of its tree and, for
// files edited in place, the distinct forms on its first-parent history. An
// empty commit publishes nothing. With [Layout.Tags], subjects and settings are the
// commit's, and versions those of the tags. Where a clone lacks history or tags and
// evctl.lock does not help, reading a subject fails with a *git.Error.
func Published(ctx context.Context, repo *git.Repo, commit string, layout Layout) (*Registry, error) {
	tree, err := repo.Tree(ctx, commit)
	if err != nil {
		return nil, err
	}
	r, err := Open(git.Files{Tree: tree}, layout)
	if err != nil {
		return nil, err
	}
	r.history = newHistory(repo, commit)
	r.applyPast(replayNames(ctx, r))
	if h := r.history; r.byTag() && commit != "" {
		if h.releases, h.unknown = git.ReadReleases(ctx, repo, layout.Tags, commit); h.unknown == nil {
			r.listReleased()
		}
	}
	return r, nil
}

// Subjects returns the names of all subjects, sorted.
func (r *Registry) Subjects() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.subjects)), func(name string) bool { return r.subjects[name].absent })
}

// SubjectOf returns the subject that a file belongs to: as a version, or as
// its subject.yaml. The file need not exist any more. The name is empty for a
// document of messages, and for the files that it refers to: see [Registry.Dependents].
func (r *Registry) SubjectOf(file string) (string, bool) {
	if r.layout.Excludes(file) {
		return "", false
	}
	if name, ok := r.files[file]; ok {
		return name, true
	}
	if r.catalog.parts[file] {
		return "", true
	}
	if name, _, ok := r.layout.embedded(file); ok {
		return name, true
	}
	c, ok := r.claim(file, false)
	version, isVersion := discover.ParseVersion(c.name)
	if !ok || c.name != "" && !isVersion {
		return "", false
	}
	return c.legal(discover.LineName(c.subject, version)), true
}

// InPlace reports whether a subject is one file whose versions are in git's history.
func (r *Registry) InPlace(name string) bool {
	s := r.subjects[name]
	return s != nil && s.inPlace()
}

// Settings returns what subject.yaml says; the zero value if there is none.
func (r *Registry) Settings(name string) Settings {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.subjects[name]
	if s == nil {
		return Settings{}
	}
	if r.readSettings(s); s.inPlace() && len(s.Settings.Retired) > 0 {
		_ = r.load(context.Background(), s) // numbers the retired versions; Versions returns the error
	}
	return s.Settings
}

// SettingsPosition returns where a key stands in a subject's subject.yaml, or
// where the subject is, if the file does not have it.
func (r *Registry) SettingsPosition(name, key string) evctl.Position {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.subjects[name]
	if s == nil || s.absent {
		return evctl.Position{}
	}
	return r.settingsPosition(s, key)
}

// Versions returns the subject's versions, ascending. A file edited in place
// that was opened without history is one version: the number that evctl.lock
// has for its form, else the one after, else 1.
func (r *Registry) Versions(ctx context.Context, name string) ([]*evctl.Schema, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.subjects[name]
	if s == nil {
		return nil, nil
	}
	if err := r.load(ctx, s); err != nil {
		return nil, err
	}
	r.resolve(ctx, s)
	return slices.Clone(s.versions), nil
}

// Get returns one version; see evctl.Source. A ref's registry that is not this one is
// taken for the first folder of a subject's name.
func (r *Registry) Get(ctx context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	name := ref.Subject
	if ref.Registry != "" && ref.Registry != r.layout.Name {
		name = ref.Registry + "/" + name
	}
	versions, err := r.Versions(ctx, name)
	if err != nil {
		return nil, err
	}
	if s := pick(versions, ref.Version); s != nil {
		return s, nil
	}
	return nil, fmt.Errorf("%s: %w", ref, evctl.ErrNotFound)
}

// pick returns a version, or the newest for 0, or nil.
func pick(versions []*evctl.Schema, version int) *evctl.Schema {
	for _, s := range slices.Backward(versions) {
		if version == 0 || s.Version == version {
			return s
		}
	}
	return nil
}
