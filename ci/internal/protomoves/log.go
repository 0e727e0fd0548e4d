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
	positions map[string]int
	line      []string            // the commits, by position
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
	if err := l.load(ctx, c, folders, turns); err != nil {
		return nil, err
	}
	declares := func(blob, message string) bool {
		if _, known := l.declared[blob]; !known {
			text, _ := c.Repo.Blob(blob) // without it, the message has not moved
			l.declared[blob] = protobuf.Read(text).Messages
		}
		return slices.Contains(l.declared[blob], message)
	}
	for _, t := range turns {
		position := l.positions[t.Commit]
		if t.Commit == "" {
			position = len(l.line)
		}
		at := slices.IndexFunc(l.edits, func(e protoEdit) bool {
			if !t.Gained {
				e.Old, e.New = e.New, e.Old
			}
			// A name without a package is local to its folder.
			sameName := strings.Contains(t.Message, ".") || path.Dir(e.Path) == path.Dir(t.File)
			returns := t.Gained && e.position < position && sameName
			inTime := e.position == position || returns
			return inTime && e.Path != t.File && declares(e.Old, t.Message) && !declares(e.New, t.Message)
		})
		if at >= 0 {
			moves = append(moves, Move{t, l.edits[at].Path, l.line[l.edits[at].position-1], l.edits[at].position < position})
		}
	}
	return moves, ctx.Err()
}

// load reads the commits of the turns, and those that touch the folders or one that a file moved from.
func (l *Log) load(ctx context.Context, c *change.Change, folders []string, turns []turn) (err error) {
	if l.line == nil {
		if l.positions, err = git.Positions(ctx, c.Repo, c.Base.Commit); err != nil {
			return err
		}
		l.line = make([]string, len(l.positions)+1)
		l.read = map[string]bool{}
		l.declared = map[string][]string{"": nil}
		for commit, at := range l.positions {
			l.line[at] = commit
		}
	}
	var commits []string
	for _, t := range turns {
		commits = append(commits, t.Commit)
	}
	for {
		folders = slices.DeleteFunc(folders, l.covers)
		if len(folders) > 0 {
			touching, err := git.Touching(ctx, c.Repo, c.Base.Commit, "", folders)
			if err != nil {
				return err
			}
			commits = append(commits, touching...)
			l.folders = append(l.folders, folders...)
		}
		if len(commits) == 0 {
			return nil
		}
		if folders, err = l.add(ctx, c.Repo, commits); err != nil {
			return err
		}
		commits = nil
	}
}

func (l *Log) covers(folder string) bool {
	return slices.ContainsFunc(l.folders, func(above string) bool { return above == "." || strings.HasPrefix(folder+"/", above+"/") })
}

// add reads the edits of commits, and returns the folders in which they delete a file.
func (l *Log) add(ctx context.Context, repo *git.Repo, commits []string) ([]string, error) {
	parents := map[string]string{}
	for _, commit := range commits {
		if at := l.positions[commit]; at > 1 && !l.read[commit] {
			parents[commit], l.read[commit] = l.line[at-1], true
		}
	}
	diffs, err := git.Diffs(ctx, repo, parents)
	var deleted []string
	for commit, edits := range diffs {
		for _, e := range edits {
			if format, _ := schemafile.FormatOf(e.Path); format != evctl.Protobuf {
				continue
			}
			l.edits = append(l.edits, protoEdit{e, l.positions[commit]})
			if e.New == "" {
				deleted = append(deleted, e.Path)
			}
		}
	}
	slices.SortStableFunc(l.edits, func(a, b protoEdit) int { return b.position - a.position })
	return discover.Folders(deleted), err
}

// protobufFolders returns the folders in which a layout may have Protobuf files.
func protobufFolders(layout dir.Layout) (folders []string) {
	for _, p := range layout.Patterns {
		if format, known := schemafile.FormatOf(p.Path); !known || format == evctl.Protobuf {
			fixed := p.Path[:strings.IndexAny(p.Path+"*", "{*?[")]
			folders = append(folders, path.Dir(fixed))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(folders)))
}
