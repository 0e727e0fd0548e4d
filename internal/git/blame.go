package git

import (
	"context"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Blame returns, for each line of a file at a commit, the commit on the
// first-parent history that last changed the line.
func Blame(ctx context.Context, r *Repo, commit, file string) ([]string, error) {
	out, err := r.run(ctx, "blame", "--first-parent", "--root", "-l", "-s", "--ignore-revs-file=", commit, "--", file)
	if err != nil {
		return nil, failure("blame "+file, err)
	}
	var commits []string
	for line := range strings.Lines(string(out)) {
		id, _, _ := strings.Cut(line, " ")
		commits = append(commits, strings.TrimPrefix(id, "^"))
	}
	return commits, nil
}

// Times returns when each of the commits was made.
func Times(ctx context.Context, r *Repo, commits []string) (map[string]time.Time, error) {
	cmd := r.command(ctx, "log", "--no-walk", "--format=%H %ct", "--stdin")
	cmd.Stdin = strings.NewReader(strings.Join(commits, "\n") + "\n")
	out, err := cmd.Output()
	if err != nil {
		return nil, failure("read commit times", err)
	}
	times := map[string]time.Time{}
	for line := range strings.Lines(string(out)) {
		id, at, _ := strings.Cut(strings.TrimSpace(line), " ")
		if seconds, err := strconv.ParseInt(at, 10, 64); err == nil {
			times[id] = time.Unix(seconds, 0).UTC()
		}
	}
	return times, nil
}

// A LineAuthor says who last changed a line, and when.
type LineAuthor struct {
	Name string
	Time time.Time
}

// LineAuthors returns the authors of a file of the work tree, by line number. A line is left out
// if it is not committed, or if a shallow clone lacks its history.
func LineAuthors(ctx context.Context, r *Repo, file string) (map[int]LineAuthor, error) {
	out, err := r.run(ctx, "blame", "--line-porcelain", "--no-textconv", "--ignore-revs-file=", "--", file)
	if err != nil {
		return nil, failure("blame "+file, err)
	}
	authors := map[int]LineAuthor{}
	entry := regexp.MustCompile(`(?m)^([0-9a-f]+) \d+ .*\nauthor (.*)\n.*\nauthor-time (.*)$`)
	for i, fields := range entry.FindAllStringSubmatch(string(out), -1) {
		commit, name := fields[1], fields[2]
		seconds, err := strconv.ParseInt(fields[3], 10, 64)
		if err == nil && strings.Trim(commit, "0") != "" && !r.cutAt(commit) {
			authors[i+1] = LineAuthor{Name: name, Time: time.Unix(seconds, 0).UTC()}
		}
	}
	return authors, nil
}
