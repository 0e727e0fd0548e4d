package gocode

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// maxListed bounds the files that a note names.
const maxListed = 5

// OtherLanguages names the sources that lint has not read or has excluded. A source that uses a broker's
// client also gets a finding. It comes after Lint, whose counts it completes.
func OtherLanguages(in *check.Input, out *check.Result) (found []evctl.Finding) {
	if !in.Scope.Rules.Family("lint") {
		return nil
	}
	l := linter{in, out}
	files := l.filesInScope()
	l.noteExcluded(files)
	if in.Evidence.RecordUnread != nil {
		in.Evidence.RecordUnread(append(l.outsideModules(files), l.unreadSources(files)...))
	}

	var clients, others []string
	for _, file := range l.unreadSources(files) {
		f, usesClient := lintrules.OtherLanguage(file, func() []byte { return discover.Read(in.Change.Head.Files, file) })
		switch {
		case usesClient:
			found = append(found, f)
			clients = append(clients, file)
			out.Introduced[f.ID()] = in.Change.Paths[file] && l.answersForClient(f)
		case in.Change.Paths[file] && !in.Change.Staged:
			others = append(others, file)
		}
	}
	note := l.countUnread(clients, others)
	bringsClient := slices.ContainsFunc(found, func(f evctl.Finding) bool { return out.Introduced[f.ID()] })
	if bringsClient && !in.Scope.All && !in.Change.Staged { // the text only counts a finding of severity info
		out.Notef("%s", note)
	} else if note != "" {
		out.NoteBackground(note)
	}
	return found
}

// answersForClient reports whether a change answers for a changed file that lint cannot read: the
// file starts to use a broker's client, or the configuration makes the finding more than a note.
func (l linter) answersForClient(f evctl.Finding) bool {
	file, severity := f.Position.File, l.Policy.Severity(f)
	_, usedClient := lintrules.OtherLanguage(file, func() []byte { return discover.Read(l.Change.Ancestor.Files, file) })
	return !usedClient || severity > evctl.Info || l.Policy.Config.FailOn.Fails(severity)
}

// filesInScope returns the repository's own files that the change leaves in place, or with --all every such file.
func (l linter) filesInScope() []string {
	if l.Scope.All {
		return ownFiles(l.Change.Unignored)
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l.Change.Paths)), func(file string) bool {
		folders, _ := path.Split(file)
		return slices.ContainsFunc(strings.Split(folders, "/"), isOutside) || !change.Exists(l.Change.Head.Files, file)
	})
}

// unreadSources returns the sources that are not Go, not excluded, and not covered by a platform.
func (l linter) unreadSources(files []string) (unread []string) {
	read := map[string]bool{}
	for _, file := range l.out.Code.JVM.Files {
		read[file] = true
	}
	readsPython := l.Policy.Config.Lint.Python.Enabled || l.out.Code.Python.Files != nil
	for _, file := range files {
		isCovered := read[file] || readsPython && change.IsPython(file) || l.Policy.Config.Lint.Excludes(file)
		if !isCovered && codefacts.OtherLanguage(file) != "" {
			unread = append(unread, file)
		}
	}
	return unread
}

// outsideModules returns the Go sources that no module holds, without tests and excluded files.
func (l linter) outsideModules(files []string) []string {
	isModule := func(folder string) bool { return change.Exists(l.Change.Head.Files, path.Join(folder, "go.mod")) }
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		isSource := path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go")
		return !isSource || l.Policy.Config.Lint.Excludes(file) || isModule(change.Nearest(file, isModule))
	})
}

// countUnread counts the unread sources, and returns a line that names them, if any. The clients use a broker's client.
func (l linter) countUnread(clients, others []string) string {
	family := l.out.Families["lint"]
	var parts []string
	if len(others) > 0 {
		names := strings.Join(others[:min(len(others), maxListed)], ", ")
		if len(others) > maxListed {
			names += fmt.Sprintf(" and %d more", len(others)-maxListed)
		}
		parts = append(parts, fmt.Sprintf("code in %s was not analysed by lint: %s", languagesOf(others), names))
	}
	if len(clients) > 0 {
		parts = append(parts, "uses a broker's client and was not analysed: "+listed(clients))
		if slices.ContainsFunc(clients, change.IsPython) {
			parts = append(parts, "to lint Python, set lint.python.enabled in evctl.yaml")
		}
		if family.State == report.NotConfigured {
			family.State = report.NotLookedAt
		}
	}
	if len(parts) > 0 {
		family.Counts["unanalysed-files"] += len(clients) + len(others)
	}
	return strings.Join(parts, "; ")
}

// languagesOf names the languages of some sources: "C#, Python and Ruby".
func languagesOf(files []string) string {
	seen := map[string]bool{}
	for _, file := range files {
		seen[codefacts.OtherLanguage(file)] = true
	}
	names := slices.Sorted(maps.Keys(seen))
	last := len(names) - 1
	if last == 0 {
		return names[0]
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// listed names the first few of some files that have findings.
func listed(files []string) string {
	list := strings.Join(files[:min(len(files), maxListed)], ", ")
	if len(files) > maxListed {
		list += fmt.Sprintf(" and %d more (-v lists them)", len(files)-maxListed)
	}
	return list
}
