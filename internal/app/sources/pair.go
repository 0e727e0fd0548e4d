package sources

import "github.com/evctl/evctl/registry/dir"

// A Pair is the registries of two snapshots. Subjects have the names that Current gives them,
// and versions are numbered after those of Published.
type Pair struct{ Current, Published *dir.Registry }

// Link links two registries, and other earlier ones, before any subject is read. Names must be
// settled before numbers. moves maps old paths to new ones.
func Link(current, published *dir.Registry, moves map[string]string, earlier ...*dir.Registry) {
	pair := Pair{current, published}
	pair.AddEarlier(published, moves)
	for _, r := range earlier {
		pair.AddEarlier(r, moves)
	}
	pair.AddLater(current)
}

// AddEarlier gives a further snapshot the pair's names.
func (p Pair) AddEarlier(r *dir.Registry, moves map[string]string) { r.Follow(p.Current, moves) }

// AddLater gives a further snapshot the pair's numbers.
func (p Pair) AddLater(r *dir.Registry) { r.Continue(p.Published) }
