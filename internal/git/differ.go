package git

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"sync"
)

// The options that say whether a deleted file and a similar added one are one move.
// Looking for moves reads blobs, which a partial clone must fetch.
const (
	withMoves    = "-M"
	withoutMoves = "--no-renames"
)

// A differ compares commits through one git diff-tree, and each pair of commits once.
type differ struct {
	repo  *Repo
	moves string // withMoves or withoutMoves

	mu      sync.Mutex
	known   map[Step][]Edit
	process *process // nil until it is needed
	closed  bool
}

func newDiffer(r *Repo, moves string) *differ {
	return &differ{repo: r, moves: moves, known: map[Step][]Edit{}}
}

// compare returns the edits of each step. Both commits of a step must be full ids.
func (d *differ) compare(ctx context.Context, steps ...Step) ([][]Edit, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	unknown := slices.DeleteFunc(slices.Clone(steps), func(step Step) bool {
		_, known := d.known[step]
		return known
	})
	if err := d.read(ctx, unknown); err != nil {
		return nil, err
	}
	edits := make([][]Edit, len(steps))
	for i, step := range steps {
		edits[i] = d.known[step]
	}
	return edits, nil
}

// remember records the edits of a step that another command has listed.
func (d *differ) remember(step Step, edits []Edit) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.known[step] = edits
}

func (d *differ) read(ctx context.Context, steps []Step) error {
	if len(steps) == 0 {
		return nil
	}
	if err := d.start(); err != nil {
		return err
	}
	answer, err := askForDiffs(ctx, d.process, steps)
	if err != nil {
		exitErr := d.stop()
		return cmp.Or(ctx.Err(), exitErr, err)
	}
	diffs := parseDiffs(answer)
	if len(diffs) != len(steps) {
		return fmt.Errorf("diff-tree compared %d of %d commits", len(diffs), len(steps))
	}
	for i, step := range steps {
		diffs[i].setStep(step)
		d.known[step] = diffs[i].edits
	}
	return nil
}

// endOfRequest is a line that names no commit, so diff-tree prints the line and flushes its
// output. No path starts with a slash.
const endOfRequest = "/\n"

// askForDiffs returns the answer of diff-tree. After an error the process is of no further use.
func askForDiffs(ctx context.Context, p *process, steps []Step) (string, error) {
	var request strings.Builder
	for _, step := range steps {
		request.WriteString(step.Commit + " " + step.Parent + "\n")
	}
	request.WriteString(endOfRequest)
	release := context.AfterFunc(ctx, func() { _ = p.cmd.Process.Kill() })
	defer release()
	// Git answers while it reads, so either pipe may fill. If the write fails, so does the read.
	go io.WriteString(p.in, request.String())

	var received strings.Builder
	for {
		line, err := p.out.ReadString('\n')
		if err != nil {
			return "", err
		}
		received.WriteString(line)
		answer, hasEnd := strings.CutSuffix(received.String(), endOfRequest)
		endsField := answer == "" || strings.HasSuffix(answer, "\x00")
		if hasEnd && endsField {
			return answer, ctx.Err()
		}
	}
}

func (d *differ) start() error {
	if d.closed {
		return fs.ErrClosed
	}
	if d.process != nil {
		return nil
	}
	cmd := d.repo.command(d.repo.ctx, "diff-tree", "--stdin", "--always", "-r", "--raw", "-z", "--no-abbrev", d.moves)
	started, err := startProcess(cmd)
	if err != nil {
		return err
	}
	d.process = started
	return nil
}

func (d *differ) stop() error {
	if d.process == nil {
		return nil
	}
	err := d.process.close()
	d.process = nil
	return err
}

func (d *differ) close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closed = true
	_ = d.stop() // every answer has been read
}
