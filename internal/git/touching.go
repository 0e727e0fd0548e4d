package git

import (
	"context"
	"slices"
	"strconv"
	"strings"
)

// Touching returns the commits on the first-parent history of tip, after the commit
// stop, if any, that changed one of the paths, oldest first.
func Touching(ctx context.Context, r *Repo, tip, stop string, paths []string) ([]string, error) {
	cmd := r.command(ctx, append(lineArgs(tip, stop), "--stdin")...)
	cmd.Stdin = strings.NewReader("--\n" + strings.Join(paths, "\n") + "\n")
	out, err := cmd.Output()
	if err != nil {
		return nil, failure("read the history of "+strconv.Itoa(len(paths))+" files", err)
	}
	return strings.Fields(string(out)), nil
}

// TouchingFiles is Touching for many calls about the same files, and not for folders. Each
// file's history is read once, and shared with FirstParentHistory: since is as there, and not after first.
func TouchingFiles(ctx context.Context, r *Repo, tip, first string, paths []string, since string) ([]string, error) {
	stop := ""
	if since != "" {
		stop, _ = r.Resolve(ctx, since) // it only shortens the search
	}
	later, err := r.firstParents(ctx, tip, stop)
	if at := slices.Index(later, first); at >= 0 {
		later = later[at+1:]
	} else if err == nil {
		later, err = r.firstParents(ctx, tip, first)
	}
	if err != nil {
		return nil, err
	}
	if err := r.readLogs(ctx, tip, paths, stop); err != nil {
		return nil, err
	}
	touched := map[string]bool{}
	for _, path := range paths {
		steps, err := r.log(ctx, tip, path, stop)
		if err != nil {
			return nil, err
		}
		for _, s := range steps {
			touched[s.Commit] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(later), func(commit string) bool { return !touched[commit] }), nil
}

// firstParents returns the first-parent history of tip without what stop, if any,
// reaches; oldest first.
func (r *Repo) firstParents(ctx context.Context, tip, stop string) ([]string, error) {
	if commits, ok := r.lines.Load([2]string{tip, stop}); ok {
		return commits.([]string), nil
	}
	out, err := r.run(ctx, append(lineArgs(tip, stop), "--")...)
	if err != nil {
		return nil, failure("read the history of "+tip, err)
	}
	commits := strings.Fields(string(out))
	r.lines.Store([2]string{tip, stop}, commits)
	return commits, nil
}

func lineArgs(tip, stop string) []string {
	args := []string{"rev-list", "--first-parent", "--reverse", tip}
	if stop != "" {
		args = append(args, "^"+stop)
	}
	return args
}
