package registries

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
)

// requireMoves refuses a shallow clone in which a touched subject may have lost its override.
// A file that has moved away from its entry, or has lost a namesake, keeps its subject, which only the history tells.
// The hook leaves that question to the pull request's check.
func (o *opener) requireMoves() error {
	published, layout := o.Registries.Published, o.Policy.PublishedLayout()
	isBoundToFolder := func(p dir.Pattern) bool { return !strings.HasPrefix(p.Path, "**/") }
	namesNeedHistory := !layout.Provisional || layout.Dir != "" || slices.ContainsFunc(layout.Patterns, isBoundToFolder)
	if !namesNeedHistory || len(o.Policy.Config.Overrides) == 0 || o.Change.Staged || !o.Change.HasBase() || !o.Change.Repo.IsShallow() {
		return nil
	}
	layout.Search = ""
	listed, err := dir.Open(o.Change.Base.Files, layout)
	if err != nil {
		return err
	}
	all, named := published.Subjects(), listed.Subjects()
	for _, name := range o.Registries.Touched {
		if published.InPlace(name) && !published.Provisional(name) {
			continue // its versions already need the history, or its name in evctl.lock
		}
		if slices.Contains(all, name) && !slices.Contains(named, name) {
			return &git.Error{
				Missing: git.FullHistory,
				Message: "no entry names " + name + ", and the shallow clone may lack a move that decides its override",
				Hint:    "git fetch --unshallow, or fetch-depth: 0 in actions/checkout",
			}
		}
	}
	return nil
}
