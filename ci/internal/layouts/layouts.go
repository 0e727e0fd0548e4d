// Package layouts finds the places that a project's schemas had in the past, so that a deleted
// version is recognised after its folder or its configuration has moved.
//
// The history follows a project that one commit moves, and leaves out the subjects of other
// configurations. A copy is a new project. A project that one commit has split off has the history
// of all subjects of its origin.
package layouts

//lint:file-ignore SA1019 dir.FormerLayout is deprecated for users of the library, and kept for the gate

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// A history reads the configurations of one project in the base branch's commits.
type history struct {
	Change  *change.Change
	Policy  *policy.Policy
	commits git.History
}

// Former returns the layouts that the base branch had before each change of the project's configuration,
// newest first, as far as the clone has them. With search, a layout that only a search of the files gives counts too.
func Former(ctx context.Context, c *change.Change, p *policy.Policy, search bool) (layouts []dir.FormerLayout, _ error) {
	if !c.HasBase() {
		return nil, nil
	}
	commits, err := git.HistoryOf(ctx, c.Repo, c.Base.Commit, "")
	if err != nil {
		return nil, err
	}
	h := history{c, p, commits}
	edits, links, err := h.configEdits(ctx)
	if err != nil || len(edits) == 0 {
		return nil, err
	}
	oldest := edits[len(edits)-1]
	successors := map[string]dir.FormerLayout{}                               // by path: what is known before its next older edit is read
	if h.Policy.Base != nil && h.Policy.Base.Dir() != h.Policy.Config.Dir() { // the change moves the project
		successors[h.Policy.Base.File] = dir.FormerLayout{Last: h.Change.Base.Commit, ReplacedBy: h.Change.Base.Commit}
	}
	for _, e := range append(edits, git.Edit{Path: oldest.Path}) {
		former := successors[e.Path]
		if former.Layout, err = h.layoutAfter(e, cmp.Or(links[e.Path], e.Path), former.Last, search); err != nil {
			return nil, err
		}
		if former.Last != "" {
			layouts = append(layouts, former)
		}
		successors[e.Path] = dir.FormerLayout{Next: former.Layout, Last: e.Parent, ReplacedBy: e.Commit}
	}
	return layouts, nil
}

// configEdits returns the edits of the project's configuration, newest first. Where a
// configuration was a symbolic link, links gives its path by the path of the edited file.
func (h history) configEdits(ctx context.Context) (edits []git.Edit, links map[string]string, err error) {
	file := cmp.Or(cmp.Or(h.Policy.Base, h.Policy.Config).File, discover.ConfigNames()[0])
	names := append(discover.ConfigNames(), path.Base(file))
	links = map[string]string{}
	for known := -1; known < len(links); {
		known = len(links)
		targets := slices.Sorted(maps.Keys(links))
		if edits, err = h.commits.Edits(ctx, targets, names); err != nil {
			return nil, nil, err
		}
		if edits, err = h.ofProject(ctx, edits, path.Dir(file), targets); err != nil {
			return nil, nil, err
		}
		for _, e := range edits {
			if !e.IsLink() {
				continue
			}
			text, err := h.Change.Repo.Blob(e.Blob())
			if err != nil {
				return nil, nil, err
			}
			if target := path.Join(path.Dir(e.Path), string(text)); fs.ValidPath(target) {
				links[target] = cmp.Or(links[e.Path], e.Path)
			}
		}
	}
	return edits, links, nil
}

// layoutAfter returns the layout that an edit of a configuration gave, up to the commit last; "" if it still holds.
// A search does not find what was deleted by then, so a configuration without paths also gets those of the change.
func (h history) layoutAfter(e git.Edit, file, last string, search bool) (_ dir.Layout, err error) {
	var text []byte
	var files git.Files
	if e.IsLink() && last != "" {
		if files, err = git.ReadFiles(h.Change.Repo, last); err == nil {
			text, err = fs.ReadFile(files, change.LinkTarget(files, e.Path))
		}
	} else if e.Blob() != "" {
		text, err = h.Change.Repo.Blob(e.Blob())
	}
	c, err := inForce(file, text, err)
	if err != nil {
		return dir.Layout{}, err
	}
	if c.HasPlaces() || last == "" {
		return sources.Layout(c), nil
	}
	if search {
		if files, err = git.ReadFiles(h.Change.Repo, last); err != nil {
			return dir.Layout{}, err
		}
		if err := fill(c, files); err != nil {
			return dir.Layout{}, err
		}
	}
	return withPlacesOf(sources.Layout(c), sources.Layout(h.Policy.Config), h.Policy.Config.Dir(), path.Dir(file)), nil
}

// inForce returns the configuration that a file gave: the defaults, if it was absent or not valid.
func inForce(file string, text []byte, readErr error) (*config.Config, error) {
	if errors.As(readErr, new(*git.Error)) {
		return nil, readErr
	}
	if c, err := config.Parse(file, text); err == nil {
		return c, nil
	}
	return config.Parse(file, []byte("version: 1\n"))
}

// fill searches earlier files for schemas. After an ambiguous search, nothing was published.
func fill(c *config.Config, files git.Files) error {
	if err := c.Fill(files); errors.As(err, new(*fs.PathError)) {
		return err
	}
	return nil
}

// withPlacesOf adds the places that another layout has below the folder from, as places below the folder to.
func withPlacesOf(l, other dir.Layout, from, to string) dir.Layout {
	move := func(place, from, to string) (string, bool) {
		below, ok := strings.CutPrefix(place, from+"/")
		return path.Join(to, below), ok || from == "." && place != ""
	}
	if moved, ok := move(other.Dir, from, to); ok && l.Dir == "" {
		l.Dir, l.Name = moved, other.Name
	}
	for _, p := range other.Patterns {
		if moved, ok := move(p.Path, config.Literal(from), config.Literal(to)); ok {
			l.Patterns = append(l.Patterns, dir.Pattern{Path: moved, Subject: p.Subject, Message: p.Message})
		}
	}
	return l
}
