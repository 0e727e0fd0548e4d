package sources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"reflect"
	"slices"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/eventtype"
	"github.com/evctl/evctl/internal/schema/sameschema"
	"github.com/evctl/evctl/registry/dir"
)

// A Catalog holds the schemas that code, contracts and events are checked against: the repository's
// own and the upstream ones. Whatever compares, publishes or counts subjects takes the Registry alone.
type Catalog struct {
	*dir.Registry
	Upstream     map[string]string           // by subject: its bundle or submodule
	TypeSettings eventtype.Settings          // the configured ones over the owners'
	owners       map[string]envelope.Options // by bundle or submodule
	versions     map[string][]*evctl.Schema
}

// NewCatalog reads bundles from files. Submodules have their commits in pins if that is a git tree, and
// else those of their checkouts. With an error, the catalog still has what could be read.
func NewCatalog(ctx context.Context, cfg *config.Config, own *dir.Registry, files, pins fs.FS) (c *Catalog, err error) {
	c = &Catalog{own, map[string]string{}, TypeSettings(cfg), map[string]envelope.Options{}, map[string][]*evctl.Schema{}}
	for _, entry := range cfg.Upstream {
		places := Matches(cfg, files, entry)
		if places == nil { // a submodule, or a bundle that is missing or in a folder that is not searched
			places = []string{entry}
		}
		for _, place := range places {
			err = cmp.Or(err, c.read(ctx, cfg, files, pins, place))
		}
	}
	return c, err
}

// Matches returns the searched files that match a glob.
func Matches(cfg *config.Config, files fs.FS, glob string) (found []string) {
	discover.Walk(files, cfg.Dir(), dir.Layout{Exclude: cfg.Exclude}.Excludes, func(file string, _ fs.DirEntry) {
		if doublestar.MatchUnvalidated(glob, file) {
			found = append(found, file)
		}
	})
	return found
}

// OpenCatalog is [OpenLocalOn] with the work tree's upstream subjects.
func OpenCatalog(ctx context.Context, cfg *config.Config, base string) (c *Catalog, close func() error, err error) {
	own, close, err := OpenLocalOn(ctx, cfg, base)
	if err != nil {
		return nil, nil, err
	}
	if c, err = NewCatalog(ctx, cfg, own, WorkTree(ctx, cfg), nil); err != nil {
		return nil, nil, errors.Join(err, close())
	}
	return c, close, nil
}

func (c *Catalog) read(ctx context.Context, cfg *config.Config, files, pins fs.FS, place string) error {
	disk, checkOut := confined.Dir(cfg.Root), "run git submodule update --init "+ShellWord(place)
	if absent := discover.AbsentSubmodule(disk, place+"/"); absent != nil {
		return usage.Wrap(absent, checkOut)
	}
	entries, _ := fs.ReadDir(disk, place)
	if place != "." && slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == ".git" }) {
		repo, err := git.Open(ctx, cfg.Path(place))
		if err != nil {
			return err
		}
		defer repo.Close()
		commit := "HEAD"
		if tree, ok := pins.(git.Files); ok {
			commit = tree.Tracked(".").Submodules[place]
		}
		theirs, owner, err := openCommit(ctx, repo, commit)
		if err != nil {
			return usage.Errorf(checkOut, "upstream %s: %v", place, err)
		}
		return c.add(ctx, place, theirs, EnvelopeOptions(owner, &Catalog{Registry: theirs}))
	}
	var bundle *envelope.Files
	data, err := bundlefile.Require(files, place)
	if err == nil {
		bundle, err = envelope.FromBundle(data)
	}
	if err != nil {
		hint := fmt.Sprintf("fetch the bundle from its owner and commit it, or correct upstream in %s", cfg.Position("upstream"))
		if folders := slices.Sorted(maps.Keys(git.TrackedIn(ctx, cfg.Root).Submodules)); len(folders) > 0 {
			hint += fmt.Sprintf("; the submodules are now %q", folders)
		}
		return usage.Errorf(hint, "upstream %s: %v", place, err)
	}
	return c.add(ctx, place, bundle, bundle.Options())
}

// openCommit reads a commit under its own configuration, so that subjects have their owner's names and numbers.
func openCommit(ctx context.Context, repo *git.Repo, commit string) (*dir.Registry, *config.Config, error) {
	commit, err := repo.Resolve(ctx, commit)
	if err != nil {
		return nil, nil, err
	}
	files, err := git.ReadFiles(repo, commit)
	if err != nil {
		return nil, nil, err
	}
	text := []byte("version: 1\ncoverage: full\nasyncapi: {messages: all}\n")
	if i := slices.IndexFunc(discover.ConfigNames(), files.Has); i >= 0 {
		text = discover.Read(files, discover.ConfigNames()[i])
	}
	cfg, err := config.Parse("evctl.yaml", text)
	if err != nil {
		return nil, nil, err
	}
	cfg.Root, err = repo.Root(), cfg.Fill(files)
	current, errCurrent := dir.Open(files, Layout(cfg))
	published, errPublished := dir.Published(ctx, repo, commit, Layout(cfg))
	if err = cmp.Or(err, errCurrent, errPublished); err == nil {
		current.Continue(published)
		current.ReadHistories(ctx, current.Subjects())
	}
	return current, cfg, err
}

// add takes the subjects whose names are free, and reports the first other one.
// Copies of a subject must agree, because a validator may load either one.
func (c *Catalog) add(ctx context.Context, place string, source Listable, owner envelope.Options) (clash error) {
	c.owners[place] = owner
	types := maps.Collect(maps.All(owner.EventTypes))
	maps.Copy(types, c.TypeSettings.Types)
	c.TypeSettings = eventtype.Settings{Types: types, Match: c.TypeSettings.Match || owner.MatchEventTypes}
	own, theirs := c.TypeSettings.Index(c.Registry.Subjects()), c.TypeSettings.Index(source.Subjects())
	same := func(a, b *evctl.Schema) bool { return reflect.DeepEqual(a, b) || sameschema.Same(ctx, a, b) }
	for _, name := range source.Subjects() {
		versions, err := source.Versions(ctx, name)
		if err != nil { // only a history can fail
			return usage.Errorf("run git -C "+ShellWord(place)+" fetch --unshallow --tags", "upstream %s: %v", place, err)
		}
		rival := cmp.Or(c.SettingsPosition(name, "").File, c.SettingsPosition(own.Subject(theirs.Type(name)), "").File)
		if rival != "" {
			const hint = "a subject has one owner: rename one of the two, or remove the entry from upstream in evctl.yaml"
			clash = cmp.Or(clash, usage.Errorf(hint, "the subject %s is both in %s and in upstream %s", name, rival, place))
		} else if other := c.versions[name]; other != nil && !slices.EqualFunc(versions, other, same) {
			const hint = "update all copies together; if the subject has two owners, rename one of the two"
			clash = cmp.Or(clash, usage.Errorf(hint, "the subject %s differs between upstream %s and %s", name, c.Upstream[name], place))
		} else if other == nil && len(versions) > 0 {
			c.Upstream[name], c.versions[name] = place, versions
		}
	}
	return clash
}

// Types returns the index that finds the subject of an event type.
func (c *Catalog) Types() *eventtype.Index { return c.TypeSettings.Index(c.Subjects()) }

// Subjects returns the names of all subjects, sorted.
func (c *Catalog) Subjects() []string {
	return slices.Sorted(slices.Values(slices.AppendSeq(c.Registry.Subjects(), maps.Keys(c.versions))))
}

// Versions implements evctl.Source.
func (c *Catalog) Versions(ctx context.Context, name string) ([]*evctl.Schema, error) {
	own, err := c.Registry.Versions(ctx, name)
	return append(own, c.versions[name]...), err
}

// Get implements evctl.Source, and reads a ref as [dir.Registry.Get] does.
func (c *Catalog) Get(ctx context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	for _, v := range slices.Backward(slices.Concat(c.versions[ref.Registry+"/"+ref.Subject], c.versions[ref.Subject])) {
		isNamed := ref.Registry == "" || ref.Registry == v.Registry || ref.Subject != v.Subject
		if isNamed && (ref.Version == 0 || ref.Version == v.Version) {
			return v, nil
		}
	}
	return c.Registry.Get(ctx, ref)
}

// Differing returns the upstream subjects that another catalog lacks or has in another form, and their event types.
func (c *Catalog) Differing(other *Catalog) (names []string) {
	types, otherTypes := c.Types(), other.Types()
	for name, versions := range c.versions {
		if !reflect.DeepEqual(versions, other.versions[name]) || types.Type(name) != otherTypes.Type(name) {
			names = append(names, name, types.Type(name))
		}
	}
	return names
}
