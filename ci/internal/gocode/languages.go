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
// client and that lint has not read. It comes after Lint and LintJVM, whose counts it completes.
func OtherLanguages(in *check.Input, out *check.Result) (found []evctl.Finding) {
	if !in.Scope.Rules.Family("lint") {
		return nil
	}
	files := slices.Sorted(maps.Keys(in.Change.Paths))
	if in.Scope.All {
		files = ownFiles(in.Change.Unignored)
	}
	compiled := map[string]bool{}
	for _, file := range out.Code.JVM.Files {
		compiled[file] = true
	}
	var names []string
	for _, file := range slices.DeleteFunc(files, func(file string) bool { return compiled[file] }) {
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
	family.Counts["unanalysed-files"] += len(found)
	if family.State == report.NotConfigured {
		family.State = report.NotLookedAt
	}
	out.Notes = append(out.Notes, "uses a broker's client and was not analysed: "+listed(names))
	return found
}

// listed names the first few files.
func listed(files []string) string {
	const maxListed = 5
	list := strings.Join(files[:min(len(files), maxListed)], ", ")
	if len(files) > maxListed {
		list += fmt.Sprintf(" and %d more (-v lists them)", len(files)-maxListed)
	}
	return list
}
