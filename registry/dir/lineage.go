package dir

import (
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// A removal is a deleted file that may have held a subject.
type removal struct {
	*git.Removal
	in      *Registry // whose layout was used
	file    string
	subject string // that the layout gives the path today, without a major version
	version string // what stands for the version in the path; empty for a file edited in place
}

// before returns the registry of the last commit that had the file.
func (gone removal) before() *Registry { return gone.in.at(snapshot{gone.Parent, true}) }

// removalsIn returns the files deleted by the commits that edit one of the places, newest first.
func (r *Registry) removalsIn(ctx context.Context, places []string, since string) ([]removal, error) {
	if len(places) == 0 {
		return nil, nil
	}
	key := [2]string{strings.Join(places, "\n"), since}
	if known, ok := r.history.removals[key]; ok {
		return known, nil
	}
	commits, err := r.history.commits(ctx, since)
	if err != nil {
		return nil, err
	}
	deleting, err := commits.Removals(ctx, places)
	if err != nil {
		return nil, err
	}
	var found []removal
	for _, commit := range deleting {
		found = append(found, r.removedBy(&commit)...)
	}
	r.history.removals[key] = found
	return found, nil
}

// removedBy returns the files that a commit deleted, as far as they may be schemas.
func (r *Registry) removedBy(commit *git.Removal) []removal {
	found, known := r.history.removedBy[commit.Commit]
	if known {
		return found
	}
	for _, file := range commit.Deleted {
		c, inLayout := r.claim(file, false)
		_, hasSchemaEnding := schemafile.FormatOf(file)
		switch {
		case inLayout:
			found = append(found, removal{commit, r, file, c.legal(c.subject), c.name})
		case hasSchemaEnding && !r.layout.Excludes(file):
			found = append(found, removal{Removal: commit, in: r, file: file})
		}
	}
	r.history.removedBy[commit.Commit] = found
	return found
}

// editedPlaces returns what to search for the files that are edited in place.
func (r *Registry) editedPlaces() []string {
	var places []string
	for _, m := range r.matchers {
		switch {
		case !m.inPlace:
		case m.captures == nil:
			places = append(places, git.PlaceOf(m.Path))
		default:
			places = append(places, m.base())
		}
	}
	return slices.Compact(append(places, r.foundPlaces...))
}

// versionPlaces returns what to search for version files.
func (r *Registry) versionPlaces() []string {
	var places []string
	if r.layout.Dir != "" {
		places = append(places, r.layout.root())
	}
	for _, m := range r.matchers {
		if !m.inPlace {
			places = append(places, m.base())
		}
	}
	return places
}
