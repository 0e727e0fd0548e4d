package git

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A commit is an entry of a log.
type commit struct {
	Step   // Parent is empty if the clone has none
	time   time.Time
	author string
}

// commitFormat prints the header that parseCommit reads.
const commitFormat = "--format=%H %ct %P%x09%aN"

func parseCommit(header string) (commit, error) {
	columns, author, _ := strings.Cut(header, "\t")
	id, columns, _ := strings.Cut(columns, " ")
	timestamp, parents, _ := strings.Cut(columns, " ")
	parent, _, _ := strings.Cut(parents, " ")
	seconds, err := strconv.ParseInt(timestamp, 10, 64)
	if err != nil {
		return commit{}, fmt.Errorf("time of commit %s: %w", id, err)
	}
	return commit{Step{id, parent}, time.Unix(seconds, 0).UTC(), author}, nil
}

// A loggedEdit is an edit with the position of its commit.
type loggedEdit struct {
	*Edit
	position int
}

// A log holds what has been read of a line of first parents: all its commits, and all edits of
// the files that were asked for. Repo.logMu guards it.
type log struct {
	repo *Repo
	tip  string
	stop string // the log leaves out this commit and its ancestors; may be empty

	commits   []commit       // oldest first
	positions map[string]int // of the commits, from 1
	stopped   *commit        // stop; read when needed

	searches int                     // runs of git log
	places   placeSet                // the files and folders whose edits are known
	names    map[string]bool         // the file names whose edits are known in every folder
	edits    map[string][]loggedEdit // by path, newest first
	paths    []string                // the keys of edits, sorted
}

func newLog(r *Repo, tip, stop string) *log {
	return &log{
		repo:      r,
		tip:       tip,
		stop:      stop,
		positions: map[string]int{},
		places:    placeSet{},
		names:     map[string]bool{},
		edits:     map[string][]loggedEdit{},
	}
}

// maxSearches is the number of searches for some files, after which the edits of all files are
// read. Each search walks every commit, and this many cost about as much as reading everything.
const maxSearches = 8

// read makes the commits known, and the edits of the files in or at the places or with the names.
func (l *log) read(ctx context.Context, places, names []string) error {
	places = slices.DeleteFunc(cleanPaths(places), l.places.covers)
	names = slices.DeleteFunc(slices.Clone(names), l.hasName)
	if l.searches > 0 && len(places)+len(names) == 0 {
		return nil
	}
	places = widen(places)
	fitsLines := !slices.ContainsFunc(slices.Concat(places, names), hasLineBreak)
	if l.searches >= maxSearches || !fitsLines || slices.Contains(places, ".") {
		places = []string{"."}
		names = nil
	}
	diffs, err := l.search(ctx, pathspecs(places, names))
	if err != nil {
		return err
	}
	if l.searches == 0 {
		if err := l.setCommits(diffs); err != nil {
			return err
		}
	}
	l.searches++
	for _, place := range places {
		l.places[place] = true
	}
	for _, name := range names {
		l.names[name] = true
	}
	l.addEdits(diffs)
	return nil
}

func (l *log) hasName(name string) bool { return l.names[name] || l.places["."] }

// search runs git log. The first search also lists the commits that edit none of the files.
func (l *log) search(ctx context.Context, pathspecs []string) ([]diff, error) {
	args := []string{"--no-literal-pathspecs", "log", "--first-parent", "-z", "--no-color", commitFormat, "--stdin"}
	if l.searches == 0 || slices.Contains(pathspecs, literal+".") {
		args = append(args, "--sparse") // which also spares git comparing each commit twice
	}
	input := []string{l.tip}
	if l.stop != "" {
		input = append(input, "^"+l.stop)
	}
	if len(pathspecs) > 0 {
		args = append(args, "-m", "--raw", "--no-abbrev", withoutMoves)
		input = slices.Concat(input, []string{"--"}, pathspecs)
	}
	out, err := l.repo.feed(ctx, input, args...)
	return parseDiffs(out), err
}

func (l *log) setCommits(newestFirst []diff) error {
	commits := make([]commit, 0, len(newestFirst))
	for _, d := range slices.Backward(newestFirst) {
		parsed, err := parseCommit(d.header)
		if err != nil {
			return err
		}
		commits = append(commits, parsed)
	}
	l.commits = commits
	for i, c := range commits {
		l.positions[c.Commit] = i + 1
	}
	return nil
}

func (l *log) addEdits(newestFirst []diff) {
	found := map[string][]loggedEdit{}
	for _, d := range newestFirst {
		id, _, _ := strings.Cut(d.header, " ")
		position := l.positions[id]
		if position == 0 { // a fetch has deepened the clone since the first search
			continue
		}
		step := l.at(position).Step
		d.setStep(step)
		for i, edit := range d.edits {
			found[edit.Path] = append(found[edit.Path], loggedEdit{&d.edits[i], position})
		}
		if l.places["."] {
			l.repo.edits.remember(step, d.edits)
		}
	}
	maps.Copy(l.edits, found)
	l.paths = slices.Sorted(maps.Keys(l.edits))
}

func (l *log) at(position int) commit { return l.commits[position-1] }

// filesAt returns the known files in or at the places, or with the names.
func (l *log) filesAt(places, names []string) []string {
	var files []string
	for _, place := range cleanPaths(places) {
		files = append(files, place)
		prefix := below(place)
		first, _ := slices.BinarySearch(l.paths, prefix)
		for _, file := range l.paths[first:] {
			if !strings.HasPrefix(file, prefix) {
				break
			}
			files = append(files, file)
		}
	}
	for _, name := range names {
		for _, file := range l.paths {
			if path.Base(file) == name {
				files = append(files, file)
			}
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}
