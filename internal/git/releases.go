package git

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Releases are the commits that the tags of one glob name, on any branch.
type Releases struct {
	// Commits holds the releases by date, ancestors first. Latest is repeated at the
	// end if another release, such as a backport, follows it.
	Commits []string
	// Pending holds the releases that contain a commit which HEAD has and the base lacks.
	Pending map[string]bool
	// Latest is the tag with the highest version, or the newest tag that contains that one.
	// It is never pending, and empty if all are.
	Latest string

	repo    *Repo
	glob    string
	tags    map[string]string   // name to commit
	changes map[string][]change // by path, in the order of Commits
	indexes map[string]int      // by commit: its first place in Commits
}

// A change is the content of a file from one release on; blob is empty if it has none.
type change struct {
	index int
	blob  string
}

// RequireTags returns an *Error if the clone is shallow, or if no tag matches a glob.
func RequireTags(ctx context.Context, r *Repo, glob string) error {
	_, err := r.releaseTags(ctx, glob)
	return err
}

// releaseTags returns the names that match a glob, by version.
func (r *Repo) releaseTags(ctx context.Context, glob string) ([]string, error) {
	if r.shallow {
		return nil, &Error{FullHistory, fmt.Sprintf("the shallow clone may lack releases, the tags that match %q", glob), r.fetch("--tags") + orFullCheckout}
	}
	names, err := r.tagNames(ctx, glob)
	if err == nil && len(names) == 0 {
		err = &Error{Ref, fmt.Sprintf("no tag in this clone matches %q, so what is published is not known", glob),
			r.fetch("--tags") + orFullCheckout + "; before the first release, leave published out of evctl.yaml"}
	}
	return names, err
}

func (r *Repo) tagNames(ctx context.Context, glob string, filters ...string) ([]string, error) {
	list := []string{"-c", "versionsort.suffix=-", "tag", "--list", "--no-column", "--sort=version:refname"}
	out, err := r.run(ctx, slices.Concat(list, filters, []string{"--", glob})...)
	if err != nil {
		return nil, failure("list tags", err)
	}
	return strings.Fields(string(out)), nil
}

// ReadReleases reads the releases and their files. base is the commit that HEAD is
// compared with. The errors are those of RequireTags.
func ReadReleases(ctx context.Context, r *Repo, glob, base string) (*Releases, error) {
	key := [2]string{glob, base}
	if known, ok := r.releases.Load(key); ok {
		return known.(*Releases), nil
	}
	names, err := r.releaseTags(ctx, glob)
	if err != nil {
		return nil, err
	}
	rs := &Releases{Pending: map[string]bool{}, repo: r, glob: glob, tags: map[string]string{}, changes: map[string][]change{}, indexes: map[string]int{}}
	if err := rs.order(ctx, names); err != nil {
		return nil, err
	}
	if err := rs.findPending(ctx, base); err != nil {
		return nil, err
	}
	if err := rs.readChanges(ctx); err != nil {
		return nil, err
	}
	if err := rs.findLatest(ctx, names); err != nil {
		return nil, err
	}
	r.releases.Store(key, rs)
	return rs, nil
}

// order fills tags and Commits. The date of a tag does not count, since a tag may be made late.
func (rs *Releases) order(ctx context.Context, names []string) error {
	var peeled, commits []string
	for _, name := range names {
		peeled = append(peeled, "refs/tags/"+name+"^{commit}")
	}
	out, err := rs.repo.feed(ctx, peeled, "cat-file", "--batch-check=%(objectname)")
	if err != nil {
		return failure("read the releases", err)
	}
	tagged := map[string]bool{}
	for i, id := range strings.Split(strings.TrimSpace(out), "\n") {
		if strings.Contains(id, " ") {
			return &Error{Ref, fmt.Sprintf("the tag %s names no commit", names[i]), "choose a glob under published in evctl.yaml that matches releases only"}
		}
		rs.tags[names[i]], tagged[id], commits = id, true, append(commits, id)
		rs.repo.remember(id, id)
	}
	slices.Reverse(commits) // of two with one date, git lists the first as the newer
	out, err = rs.repo.feed(ctx, commits, "rev-list", "--date-order", "--reverse", "--stdin")
	if err != nil {
		return failure("read the releases", err)
	}
	for commit := range strings.FieldsSeq(out) {
		if tagged[commit] {
			rs.indexes[commit], rs.Commits = len(rs.Commits), append(rs.Commits, commit)
		}
	}
	return nil
}

func (rs *Releases) findPending(ctx context.Context, base string) error {
	out, err := rs.repo.run(ctx, "rev-list", "--parents", "--topo-order", "--reverse", "HEAD", "^"+base, "--")
	if err != nil {
		return failure("list the commits of the change", err)
	}
	own := map[string]bool{}
	var oldest []string
	for line := range strings.Lines(string(out)) {
		ids := strings.Fields(line)
		if own[ids[0]] = true; !slices.ContainsFunc(ids[1:], func(parent string) bool { return own[parent] }) {
			oldest = append(oldest, "--contains="+ids[0])
		}
	}
	if len(oldest) == 0 {
		return nil
	}
	names, err := rs.repo.tagNames(ctx, rs.glob, oldest...)
	for _, name := range names {
		rs.Pending[rs.tags[name]] = true
	}
	return err
}

func (rs *Releases) findLatest(ctx context.Context, names []string) error {
	pending := func(name string) bool { return rs.Pending[rs.tags[name]] }
	if names = slices.DeleteFunc(names, pending); len(names) == 0 {
		return nil
	}
	rs.Latest = names[len(names)-1]
	later, err := rs.repo.tagNames(ctx, rs.glob, "--contains="+rs.tags[rs.Latest])
	for _, name := range slices.DeleteFunc(later, pending) {
		if rs.indexes[rs.tags[name]] > rs.indexes[rs.tags[rs.Latest]] {
			rs.Latest = name
		}
	}
	if commit := rs.tags[rs.Latest]; commit != rs.Commits[len(rs.Commits)-1] {
		rs.Commits = append(rs.Commits, commit)
	}
	return err
}

// readChanges lists the first release, and compares each other with the one before it.
func (rs *Releases) readChanges(ctx context.Context) error {
	add := func(index int, path, mode, blob string) {
		if !isRegular(mode) && mode != submodule {
			blob = ""
		}
		rs.changes[path] = append(rs.changes[path], change{index, blob})
	}
	first, err := rs.repo.Tree(ctx, rs.Commits[0])
	if err != nil {
		return err
	}
	for _, f := range slices.Concat(first.submodules, first.files) {
		if !isInside(f.path, first.mounted) { // later releases differ only in the submodule's commit
			add(0, f.path, f.mode, f.id)
		}
	}
	var steps []Step
	for i, commit := range rs.Commits[1:] {
		steps = append(steps, Step{Commit: commit, Parent: rs.Commits[i]})
	}
	diffs, err := rs.repo.edits.compare(ctx, steps...)
	if err != nil {
		return failure("read the releases", err)
	}
	for i, edits := range diffs {
		for _, edit := range edits {
			add(i+1, edit.Path, edit.newMode, edit.New)
		}
	}
	return nil
}

// Paths returns the files of all releases, sorted.
func (rs *Releases) Paths() []string { return slices.Sorted(maps.Keys(rs.changes)) }

// Blob returns the object id of a file or submodule in a release, or "".
func (rs *Releases) Blob(commit, path string) string {
	changes := rs.changes[path]
	after, _ := slices.BinarySearchFunc(changes, rs.indexes[commit]+1, func(c change, index int) int { return c.index - index })
	if after == 0 {
		return ""
	}
	return changes[after-1].blob
}

// Since returns Commits without those that a later release had replaced at a ref.
func (rs *Releases) Since(ctx context.Context, ref string) ([]string, error) {
	stop, err := rs.repo.Resolve(ctx, ref)
	if err != nil {
		return nil, err
	}
	names, err := rs.repo.tagNames(ctx, rs.glob, "--merged="+stop)
	earlier, last := map[string]bool{}, 0
	for _, name := range names {
		earlier[rs.tags[name]], last = true, max(last, rs.indexes[rs.tags[name]])
	}
	return slices.DeleteFunc(slices.Clone(rs.Commits), func(commit string) bool { return earlier[commit] && commit != rs.Commits[last] }), err
}

// HasOtherTags reports whether a matching tag may name a commit that base does not contain.
func HasOtherTags(ctx context.Context, r *Repo, glob, base string) bool {
	names, err := r.tagNames(ctx, glob, "--no-merged="+base)
	return err != nil || len(names) > 0
}

// originTimeout bounds the wait for the list of origin's tags.
const originTimeout = 10 * time.Second

// CheckOrigin returns an *Error if origin has a release that the clone lacks, as after
// a clone of one branch. Any other error means that origin could not be asked.
func (rs *Releases) CheckOrigin(ctx context.Context) error {
	if !slices.Contains(rs.repo.remotes(ctx), "origin") {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, originTimeout)
	defer cancel()
	cmd := rs.repo.command(ctx, "ls-remote", "--tags", "--refs", "origin", "refs/tags/"+rs.glob)
	cmd.WaitDelay = time.Second // ssh may outlive git
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("list the tags of origin: %w", err) // git's text may hold credentials
	}
	for line := range strings.Lines(string(out)) {
		if _, name, _ := strings.Cut(strings.TrimSpace(line), "\trefs/tags/"); rs.tags[name] == "" {
			return &Error{Ref, fmt.Sprintf("the clone lacks the release %s, which origin has", name), rs.repo.fetch("--tags", "origin") + orFullCheckout}
		}
	}
	return nil
}

// ReleaseGlob returns a glob for the largest series of tags that end in a version, or "".
func ReleaseGlob(tags []string) string {
	release := regexp.MustCompile(`^(|.*?[^\d.])(\d+(?:\.\d+)+|\d{4}-\d\d-\d\d)(?:[-+._]?[a-zA-Z][\w.+-]*|[-+.]\d[\w.+-]*)?$|^((?:.*[-_/@])?[vV])\d+$`)
	series := map[string]int{} // by what precedes the version
	for _, tag := range tags {
		if m := release.FindStringSubmatch(tag); m != nil {
			series[m[1]+m[3]]++
		}
	}
	if len(series) == 0 {
		return ""
	}
	prefix := slices.MaxFunc(slices.Sorted(maps.Keys(series)), func(a, b string) int { return series[a] - series[b] })
	isOther := func(tag string) bool {
		rest, ok := strings.CutPrefix(tag, prefix)
		return ok && strings.IndexAny(rest, "0123456789") != 0
	}
	if prefix == "" || slices.ContainsFunc(tags, isOther) {
		return prefix + "[0-9]*"
	}
	return prefix + "*"
}
