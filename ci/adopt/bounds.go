package adopt

import (
	"context"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/text"
)

func isCommitted(ctx context.Context, repo *git.Repo, file string) bool {
	head, err := repo.Head(ctx)
	if err != nil || file == "" {
		return false
	}
	tree, err := repo.Tree(ctx, head, file)
	if err == nil {
		_, err = fs.Lstat(tree, file)
	}
	return err == nil
}

// keepsChoices reports whether a missing file counts as declined by the team.
func (s *Survey) keepsChoices() bool { return s.options.KeepChoices && s.Committed }

// planPart adds a part to the plan. If the team has declined files of that part, a note names their flag instead.
func (s *Survey) planPart(p *Plan, flag string, asked bool, plan func(*Plan)) {
	var part Plan
	plan(&part)
	var shared []string
	for _, f := range slices.Concat(part.Files, part.Edits) {
		if s.liesIn(f.Path, s.Root) && !s.liesIn(f.Path, s.gitDir) {
			shared = append(shared, f.Path)
		}
	}
	if s.keepsChoices() && !asked && len(shared) > 0 {
		files := strings.Join(text.Shorten(shared, "files"), ", ")
		why := "not written, because " + s.ConfigFile + " is committed already; if wanted, run"
		part = Plan{Notes: []Note{{files, "evctl init " + flag, why}}}
	}
	p.Files = append(p.Files, part.Files...)
	p.Edits = append(p.Edits, part.Edits...)
	p.Notes = append(p.Notes, part.Notes...)
}

// confine takes the files that lie outside the repository out of the plan, and names the links that were not read.
func (s *Survey) confine(p *Plan) {
	isOutside := func(f File) bool { return s.isOutside(f.Path) }
	for _, f := range slices.Concat(p.Files, p.Edits) {
		if isOutside(f) {
			p.Notes = append(p.Notes, Note{Path: f.Path, Why: "not written, because its folder is outside the repository"})
		}
	}
	p.Files = slices.DeleteFunc(p.Files, isOutside)
	p.Edits = slices.DeleteFunc(p.Edits, isOutside)
	for _, file := range []string{"package.json", ".gitlab-ci.yml", ".pre-commit-config.yaml", s.lefthookFile(), s.ConfigFile} {
		if err := confined.Check(s.Root, s.absolute(file)); err != nil {
			p.Notes = append(p.Notes, Note{Path: file, Why: "not read, because " + err.Error()})
		}
	}
}

func (s *Survey) isOutside(file string) bool {
	return !s.liesIn(file, s.Root) && !s.liesIn(file, s.gitDir)
}

func (s *Survey) liesIn(file, folder string) bool {
	parent := filepath.Dir(s.absolute(file))
	rel, err := filepath.Rel(realPath(folder), realPath(parent))
	return err == nil && filepath.IsLocal(rel)
}

// realPath follows the symbolic links in the part of a path that exists.
func realPath(name string) string {
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		return resolved
	}
	if parent := filepath.Dir(name); parent != name {
		return filepath.Join(realPath(parent), filepath.Base(name))
	}
	return name
}
