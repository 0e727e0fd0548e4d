package dir

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
	"github.com/evctl/evctl/registry/dir/internal/naming"
)

// A past is what the names of a state take from the state before. The zero value is no past.
type past struct {
	names    naming.Table
	files    fs.FS             // of the state before
	moves    map[string]string // from there; nil if git was not asked
	former   formerPaths
	unlisted []string        // published files that stay subjects, although the search does not recognise them
	kept     map[string]bool // the published paths, without versions, of files that stand aside
}

func (p past) keeps(file string) bool { return p.kept[discover.Unversioned(file)] }

// asPast returns r as the past of another state. Without an evctl.yaml, no name was published.
func (r *Registry) asPast(moves map[string]string) past {
	p := past{files: r.fsys, moves: moves, former: r.past.former, kept: r.past.kept}
	if r.layout.configFile(r.fsys) != "" {
		p.names = r.names
		p.names.IsFinal = r.layout.hasFullCoverage(r.fsys)
	}
	return p
}

// movesTo returns the moves from the files of the earlier names to some files of another state.
func (p past) movesTo(fsys fs.FS, files []string) map[string]string {
	var before []string
	for _, e := range p.names.Entries {
		before = append(before, e.Claim.Files...)
	}
	return git.MovesBetween(p.files, fsys, before, files, p.moves)
}

// continueNames makes a work tree the step after a published state.
func (r *Registry) continueNames(published *Registry, moves map[string]string) {
	if r.hasPast {
		return
	}
	p := published.asPast(moves)
	if rivalled := r.names.Contested(); published.history != nil && !r.layout.coversAll() && !maps.Equal(rivalled, published.names.Contested()) {
		again := replay{Registry: published, rivalled: rivalled} // a restored file has an age that only the history knows
		if then := again.afterContests(context.Background(), past{former: p.former, kept: p.kept}); then.files != nil {
			p.names = again.after(published.history.commit, then).names
		}
	}
	p.former, p.kept = formerPaths{}, map[string]bool{}
	maps.Copy(p.former, published.past.former)
	moved := p.movesTo(r.fsys, slices.Concat(r.foundFiles, r.asideFiles))
	p.former.add(moved)
	p.former.dropLocked(context.Background(), r)
	maps.Copy(p.kept, published.past.kept)
	for _, e := range published.names.Entries { // an edit must not hide a subject from the search
		p.kept[discover.Unversioned(cmp.Or(moved[e.Claim.Files[0]], e.Claim.Files[0]))] = true
		if c := e.Claim; c.IsUnlisted && c.Message == "" && r.files[c.Files[0]] == "" {
			p.unlisted = append(p.unlisted, c.Files[0])
		}
	}
	r.applyPast(p)
}

// applyPast names the subjects after their past. The files are listed again only if the past changes a claim.
func (r *Registry) applyPast(p past) {
	hasMoved := func(file string) bool { return !slices.Equal(p.former[file], r.past.former[file]) }
	changesClaims := len(p.unlisted) > 0 || slices.ContainsFunc(r.asideFiles, p.keeps) || slices.ContainsFunc(r.foundFiles, hasMoved)
	r.past, r.hasPast = p, true
	if changesClaims {
		_ = r.listAll() // the same files have been listed before
	} else if len(p.names.Entries) > 0 {
		r.nameSubjects()
	}
}

// coversAll reports whether the subjects of the search are subjects like any other.
func (l Layout) coversAll() bool { return l.Search != "" && !l.Provisional }

// hasFullCoverage reports whether both the layout and the evctl.yaml among the files have coverage: full.
func (l Layout) hasFullCoverage(files fs.FS) bool {
	return l.coversAll() && l.setting(files, "coverage").Text() == "full"
}

// setting returns a key of the evctl.yaml among the files. A damaged file has no keys.
func (l Layout) setting(files fs.FS, key string) (value yamldoc.Node) {
	file := l.configFile(files)
	if config, err := yamldoc.ParseLarge(file, discover.Read(files, file)); err == nil {
		value = config.Root().Get(key)
	}
	return value
}

// configFile returns the path of this layout's evctl.yaml among the files, or "".
func (l Layout) configFile(files fs.FS) string {
	folder := path.Dir(l.Settings)
	entries, _ := fs.ReadDir(files, folder)
	for _, entry := range entries {
		if discover.OwnName(entry.Name()) == "evctl.yaml" {
			return path.Join(folder, entry.Name())
		}
	}
	return ""
}
