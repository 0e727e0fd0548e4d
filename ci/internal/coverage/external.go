package coverage

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/opaque"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// noteOpaque names the opaque references of the checked subjects, in one note.
func (c *classifier) noteOpaque(ctx context.Context) {
	if !c.Scope.Rules.Family("compat") {
		return
	}
	var names []string
	for _, subject := range c.Subjects() {
		states, _ := c.Registries.Head.States(ctx, subject) // an error has ended the run already
		if len(states) > 0 {
			names = append(names, states[len(states)-1].Opaque...)
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	for i, name := range names {
		names[i] = opaque.Label(name)
	}
	const shown = 3
	if len(names) > shown {
		names = append(names[:shown], fmt.Sprintf("and %d more", len(names)-shown))
	}
	if len(names) > 0 {
		c.out.NoteBackground("outside the repository, and compared by name only: " + strings.Join(names, ", "))
	}
}

// changedPins returns a finding for each dependency that the change pins to another commit in a buf.lock.
func (c *classifier) changedPins() (found []evctl.Finding) {
	for _, file := range slices.Sorted(maps.Keys(c.Change.Paths)) {
		if path.Base(file) != "buf.lock" || !c.inScope(file) || c.exclusion(file) != "" {
			continue
		}
		before := readPins(c.Change.Ancestor.Files, file)
		for module, now := range readPins(c.Change.Head.Files, file) {
			if was, ok := before[module]; ok && was.commit != now.commit {
				f := registryrules.DependencyChanged.At(now.at, "%s moved from %.12s to %.12s, and its types are not compared", module, was.commit, now.commit)
				f.Key, f.Remedy = module, "check that the types which your events use are compatible, for example with buf breaking"
				found = append(found, f)
			}
		}
	}
	evctl.SortFindings(found)
	return found
}

// A pin is the commit of a dependency, and its place in buf.lock.
type pin struct {
	commit string
	at     evctl.Position
}

// readPins returns the pins of a buf.lock, v1 or v2, by module. A file that buf could not read has none.
func readPins(files fs.FS, file string) map[string]pin {
	var lock struct {
		Version string              `yaml:"version"`
		Deps    []map[string]string `yaml:"deps"`
	}
	doc, err := yamldoc.Parse(file, discover.Read(files, file))
	if err != nil {
		return nil
	}
	_ = doc.Decode(&lock)
	pins := map[string]pin{}
	for i, dep := range lock.Deps {
		module := cmp.Or(dep["name"], path.Join(dep["remote"], dep["owner"], dep["repository"]))
		pins[module] = pin{cmp.Or(dep["commit"], dep["digest"]), doc.Position("deps", i, "commit")}
	}
	return pins
}
