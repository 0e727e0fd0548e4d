package git

import (
	"context"
	"strconv"
	"strings"
)

// A Step is a commit and the one that it is compared with, usually its first parent.
type Step struct{ Commit, Parent string }

// LastSteps returns the newest commits on the first-parent history of HEAD that changed a file
// that one of the pathspecs matches. It leaves out a commit whose parent the clone lacks.
func LastSteps(ctx context.Context, r *Repo, limit int, pathspecs []string) ([]Step, error) {
	cmd := r.command(ctx, "--no-literal-pathspecs", "log", "--first-parent", "--no-show-signature", "--format=%H %P", "-n", strconv.Itoa(limit), "HEAD", "--stdin")
	cmd.Stdin = strings.NewReader("--\n" + strings.Join(pathspecs, "\n") + "\n")
	out, err := cmd.Output()
	if err != nil {
		return nil, failure("list the last commits", err)
	}
	return r.parseSteps(out), nil
}

// StepsBetween returns the commits on the first-parent history of tip that base lacks, oldest first and without merges.
func StepsBetween(ctx context.Context, r *Repo, base, tip string) ([]Step, error) {
	out, err := r.run(ctx, "rev-list", "--first-parent", "--no-merges", "--reverse", "--parents", base+".."+tip, "--")
	if err != nil {
		return nil, failure("list the branch's commits", err)
	}
	return r.parseSteps(out), nil
}

// parseSteps reads lines that hold a commit and its parents.
func (r *Repo) parseSteps(out []byte) []Step {
	var steps []Step
	for line := range strings.Lines(string(out)) {
		if ids := strings.Fields(line); len(ids) > 1 {
			steps = append(steps, Step{Commit: ids[0], Parent: ids[1]})
			r.remember(ids[0], ids[0])
			r.remember(ids[1], ids[1])
		}
	}
	return steps
}

// Changes returns the files that the commit changed.
func (s Step) Changes(ctx context.Context, r *Repo) ([]Change, error) {
	edits, err := r.moves.compare(ctx, s)
	if err != nil {
		return nil, failure("read commit "+s.Commit, err)
	}
	return changesOf(edits[0]), nil
}
