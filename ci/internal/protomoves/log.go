package protomoves

import (
	"context"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir"
)

// A Log holds the edits of Protobuf files on the first-parent history of the base branch,
// as far as they were read. The zero value is ready.
type Log struct {
	mu        sync.Mutex
	repo      *git.Repo
	history   git.History
	positions map[string]int
	folders   []string            // whose commits are read
	read      map[string]bool     // by commit
	edits     []protoEdit         // newest first
	declared  map[string][]string // the top-level messages, by blob
}

type protoEdit struct {
	git.Edit
	position int
}

// moves finds the other file of each turn: the one that lost the message last, or the one that
// gained it in the same commit. Commits that touch none of the folders count only if they are a turn's.
func (l *Log) moves(ctx context.Context, c *change.Change, folders []string, turns []turn) (moves []Move, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.open(ctx, c); err != nil {
		return nil, err
	}
	if err := l.load(ctx, folders, turns); err != nil {
		return nil, err
	}
	for _, t := range turns {
		if move, found := l.moveOf(t); found {
			moves = append(moves, move)
		}
	}
	return moves, ctx.Err()
}

func (l *Log) moveOf(t turn) (Move, bool) {
	position := l.positions[t.Commit]
	if t.Commit == "" { // the change, which follows every commit
		position = len(l.positions) + 1
	}
	for _, e := range l.edits {
		if e.position > position {
			continue
		}
		// A name without a package is local to its folder.
		sameName := strings.Contains(t.Message, ".") || path.Dir(e.Path) == path.Dir(t.File)
		returns := t.Gained && e.position < position && sameName
		inTime := e.position == position || returns
		if inTime && l.isOpposite(e.Edit, t) {
			return Move{t, e.Path, e.Parent, returns}, true
		}
	}
	return Move{}, false
}

// isOpposite reports whether another file loses the message that a turn gains, or the reverse.
func (l *Log) isOpposite(e git.Edit, t turn) bool {
	with, without := e.Old, e.New
	if !t.Gained {
		with, without = e.New, e.Old
	}
	return e.Path != t.File && l.declares(with, t.Message) && !l.declares(without, t.Message)
}

func (l *Log) declares(blob, message string) bool {
	if _, known := l.declared[blob]; !known {
		text, _ := l.repo.Blob(blob) // without the text, the message has not moved
		l.declared[blob] = protobuf.TopMessages(text)
	}
	return slices.Contains(l.declared[blob], message)
}

// open binds the log to the base branch, once.
func (l *Log) open(ctx context.Context, c *change.Change) (err error) {
	if l.positions != nil {
		return nil
	}
	l.repo = c.Repo
	l.read = map[string]bool{}
	l.declared = map[string][]string{"": nil}
	l.history, err = git.HistoryOf(ctx, c.Repo, c.Base.Commit, "")
	if err != nil {
		return err
	}
	l.positions, err = l.history.Positions(ctx)
	return err
}

// load reads the commits of the turns, and those that touch the folders or one that a file moved from.
func (l *Log) load(ctx context.Context, folders []string, turns []turn) error {
	var commits []string
	for _, t := range turns {
		commits = append(commits, t.Commit)
	}
	for len(folders)+len(commits) > 0 {
		folders = slices.DeleteFunc(folders, l.covers)
		touching, err := l.history.Touching(ctx, folders, "")
		if err != nil {
			return err
		}
		l.folders = append(l.folders, folders...)
		folders, err = l.add(ctx, append(commits, touching...))
		if err != nil {
			return err
		}
		commits = nil
	}
	return nil
}

func (l *Log) covers(folder string) bool {
	return slices.ContainsFunc(l.folders, func(above string) bool { return above == "." || strings.HasPrefix(folder+"/", above+"/") })
}

// add reads the edits of commits, and returns the folders in which they delete a file.
func (l *Log) add(ctx context.Context, commits []string) ([]string, error) {
	var unread []string
	for _, commit := range commits {
		if !l.read[commit] {
			l.read[commit] = true
			unread = append(unread, commit)
		}
	}
	edits, err := l.history.EditsOf(ctx, unread...)
	if err != nil {
		return nil, err
	}
	var deleted []string
	for _, e := range edits {
		if format, _ := schemafile.FormatOf(e.Path); format != evctl.Protobuf {
			continue
		}
		l.edits = append(l.edits, protoEdit{e, l.positions[e.Commit]})
		if e.New == "" {
			deleted = append(deleted, e.Path)
		}
	}
	slices.SortStableFunc(l.edits, func(a, b protoEdit) int { return b.position - a.position })
	return discover.Folders(deleted), nil
}

// protobufFolders returns the folders in which a layout may have Protobuf files.
func protobufFolders(layout dir.Layout) (folders []string) {
	if !layout.Provisional && layout.Search != "" {
		return []string{layout.Search}
	}
	for _, p := range layout.Patterns {
		if format, known := schemafile.FormatOf(p.Path); !known || format == evctl.Protobuf {
			fixed := p.Path[:strings.IndexAny(p.Path+"*", "{*?[")]
			folders = append(folders, path.Dir(fixed))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(folders)))
}
