package git

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// A Writing is a commit that changed a file.
type Writing struct {
	Commit string
	Time   time.Time
	Cut    bool // the clone lacks the commit's parents, so the change may be older
}

// Writings returns the commits up to HEAD that changed a file, the newest first.
func Writings(ctx context.Context, r *Repo, file string) (list []Writing, err error) {
	if _, exists, err := r.lookup(ctx, "HEAD"); !exists {
		return nil, err
	}
	out, err := r.run(ctx, "log", "--topo-order", "--format=%H %ct", "HEAD", "--", file)
	if err != nil {
		return nil, failure("list the commits of "+file, err)
	}
	for line := range strings.Lines(string(out)) {
		var commit string
		var seconds int64
		if _, err := fmt.Sscan(line, &commit, &seconds); err != nil {
			return nil, fmt.Errorf("git: commits of %s: %w", file, err)
		}
		list = append(list, Writing{commit, time.Unix(seconds, 0).UTC(), r.cutAt(commit)})
	}
	return list, nil
}

// AuthoredBy returns the last commit on the first-parent line of a revision that was authored by some time, or "".
func AuthoredBy(ctx context.Context, r *Repo, revision string, by time.Time) (string, error) {
	if _, exists, err := r.lookup(ctx, revision); !exists {
		return "", err
	}
	out, err := r.run(ctx, "log", "--first-parent", "--format=%H %at", revision, "--")
	if err != nil {
		return "", failure("list the commits", err)
	}
	for line := range strings.Lines(string(out)) {
		var commit string
		var seconds int64
		if _, err := fmt.Sscan(line, &commit, &seconds); err == nil && seconds <= by.Unix() {
			return commit, nil
		}
	}
	return "", nil
}
