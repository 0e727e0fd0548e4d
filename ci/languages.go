package ci

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/schema/discover"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// otherLanguages names the changed files, and with --all every file, that use a broker's
// client and are not Go. It comes after lintCode, whose entry in the ledger it completes.
func (r *run) otherLanguages(s *sides) (found []evctl.Finding) {
	if !r.selected.family("lint") || r.underBase || s.old && !r.options.All { // changed files inherit nothing
		return nil
	}
	files := slices.Sorted(maps.Keys(r.scope.changed))
	if s.old {
		files = ownFiles(s.files)
	} else if s.all {
		files = ownFiles(r.scope.unignored)
	}
	var names []string
	for _, file := range files {
		f, ok := lintrules.OtherLanguage(file, func() []byte { return discover.Read(s.files, file) })
		if ok && !slices.ContainsFunc(strings.Split(file, "/")[:strings.Count(file, "/")], isOutside) {
			found, names = append(found, f), append(names, file)
			r.coverage.pinned[f.ID()] = r.scope.changed[file]
		}
	}
	if len(found) == 0 {
		return nil
	}
	family := r.ledger["lint"]
	if family.Counts["unanalysed-files"] = len(found); family.State == report.NotConfigured {
		family.State = report.NotLookedAt
	}
	const maxListed = 5
	list := strings.Join(names[:min(len(names), maxListed)], ", ")
	if len(names) > maxListed {
		list += fmt.Sprintf(" and %d more (-v lists them)", len(names)-maxListed)
	}
	r.notes = append(r.notes, "uses a broker's client and was not analysed, because lint reads only Go: "+list)
	return found
}

// ownFiles returns the readable files, without copies of other people's code and data of tests.
func ownFiles(files fs.FS) (out []string) {
	_ = fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case !d.IsDir():
			out = append(out, name)
		case name != "." && isOutside(d.Name()):
			return fs.SkipDir
		}
		return nil
	})
	return out
}

// noModule says that there is nothing for lint to read.
func (r *run) noModule() error {
	hint := "lint reads only Go; evctl check covers schemas and contracts in any language"
	if slices.ContainsFunc(ownFiles(r.scope.unignored), func(file string) bool { return path.Ext(file) == ".go" }) {
		hint = "create one with go mod init"
	}
	return &UsageError{fmt.Errorf("no Go module below %s", r.config.Root), hint}
}
