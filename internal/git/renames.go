package git

import (
	"context"
	"strings"
)

// renamedFrom returns the path that a commit renamed to the one it added.
func (r *Repo) renamedFrom(ctx context.Context, added step) (string, error) {
	if err := r.readRenames(ctx, added); err != nil {
		return "", err
	}
	known, _ := r.renames.Load(added.Commit)
	renames, _ := known.(map[string]string)
	return renames[added.Path], nil
}

// readRenames runs git once for the commits whose renames are not known yet.
func (r *Repo) readRenames(ctx context.Context, steps ...step) error {
	found := map[string]map[string]string{} // by commit and new path
	var pairs []string
	for _, s := range steps {
		if _, known := r.renames.Load(s.Commit); !known && s.parent != "" && found[s.Commit] == nil {
			found[s.Commit] = map[string]string{}
			pairs = append(pairs, s.Commit+" "+s.parent+"\n")
		}
	}
	if len(pairs) == 0 {
		return nil
	}
	cmd := r.command(ctx, "diff-tree", "--stdin", "-r", "-M", "--raw", "-z", "--no-abbrev", "--diff-filter=R")
	cmd.Stdin = strings.NewReader(strings.Join(pairs, ""))
	out, err := cmd.Output()
	if err != nil {
		return failure("look for renames in "+steps[0].Commit, err)
	}
	var renames map[string]string
	for fields := strings.Split(string(out), "\x00"); len(fields) > 2; { // a commit, then for each rename: modes and ids, old path, new path
		if renames != nil && strings.HasPrefix(fields[0], ":") {
			renames[fields[2]], fields = fields[1], fields[3:]
		} else {
			renames, fields = found[fields[0]], fields[1:]
		}
	}
	for commit, renames := range found {
		r.renames.Store(commit, renames)
	}
	return nil
}
