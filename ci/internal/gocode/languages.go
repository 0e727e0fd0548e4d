package gocode

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/schema/discover"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// OtherLanguages names the changed files, and with --all every file, that use a broker's
// client and are not Go. It comes after Lint, whose counts it completes.
func OtherLanguages(in *check.Input, out *check.Result) (found []evctl.Finding) {
	if !in.Scope.Rules.Family("lint") {
		return nil
	}
	files := slices.Sorted(maps.Keys(in.Change.Paths))
	if in.Scope.All {
		files = ownFiles(in.Change.Unignored)
	}
	var names []string
	for _, file := range files {
		f, ok := lintrules.OtherLanguage(file, func() []byte { return discover.Read(in.Change.Head.Files, file) })
		if ok && !slices.ContainsFunc(strings.Split(file, "/")[:strings.Count(file, "/")], isOutside) {
			found = append(found, f)
			names = append(names, file)
			out.Introduced[f.ID()] = in.Change.Paths[file]
		}
	}
	if len(found) == 0 {
		return nil
	}
	family := out.Families["lint"]
	family.Counts["unanalysed-files"] = len(found)
	if family.State == report.NotConfigured {
		family.State = report.NotLookedAt
	}
	const maxListed = 5
	list := strings.Join(names[:min(len(names), maxListed)], ", ")
	if len(names) > maxListed {
		list += fmt.Sprintf(" and %d more (-v lists them)", len(names)-maxListed)
	}
	out.Notes = append(out.Notes, "uses a broker's client and was not analysed, because lint reads only Go: "+list)
	return found
}
