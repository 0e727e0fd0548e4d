package lint

import (
	"fmt"
	"go/version"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/load"
	"github.com/evctl/evctl/lint/rules"
)

// addBroken adds a finding for each package that does not type-check, unless a missing library is already
// reported at the same position. The finding is an error if a changed file is in the package or imports it.
func (o Options) addBroken(found []evctl.Finding, loaded load.Result) []evctl.Finding {
	for _, b := range loaded.Broken {
		f := o.brokenFinding(b)
		importers := loaded.Importers(map[string]bool{b.Dir: true}) // includes the package itself
		isInImporter := func(file string) bool { return path.Ext(file) == ".go" && importers[o.absolute(path.Dir(file))] }
		if slices.ContainsFunc(o.Changed, isInImporter) {
			f.Severity = evctl.Error
		}
		isDuplicate := func(g evctl.Finding) bool { return g.Rule == f.Rule && g.Position == f.Position }
		if !slices.ContainsFunc(found, isDuplicate) {
			found = append(found, f)
		}
	}
	evctl.SortFindings(found)
	return found
}

// brokenFinding returns the finding for a package that does not type-check, at its first error.
func (o Options) brokenFinding(b load.Broken) evctl.Finding {
	at, message := b.At()
	p := evctl.Position{File: o.relative(at.Filename), Line: at.Line, Column: at.Column}
	if at.Filename == "" {
		p = o.goModPosition()
	}
	how := "was only partly analysed"
	if b.Whole {
		how = "was not analysed"
	}
	message, _, _ = strings.Cut(message, "\n")
	f := rules.Incomplete.At(p, "%s does not type-check and %s: %s", b.Path, how, message)
	f.Severity, f.Confidence = evctl.Warning, link.High.String()
	f.Subject, f.Remedy = b.Path, "fix the compile error"
	importPath, lacksImport := missingImport(message)
	if needed, known := o.language(b.Dir), parserLanguage(); !lacksImport && known != "" && version.Compare(needed, known) > 0 {
		f.Remedy = "if go build passes, upgrade evctl to a build with " + needed + " or later"
		f.Message = fmt.Sprintf("%s %s: its module uses %s, and this evctl reads only up to %s; if go build passes, upgrade evctl (it stopped at: %s)", b.Path, how, needed, known, message)
	}
	if err := confined.Check(o.Root, at.Filename); err != nil { // a symbolic link leads out of the repository
		f.Message, f.Remedy = fmt.Sprintf("%s %s: %v", b.Path, how, err), "keep the file in the repository"
	}
	if lacksImport {
		o.nameFetchCommand(&f, importPath)
	}
	return f
}

// language returns the Go version, such as go1.26, in the go.mod that governs a folder, or "".
func (o Options) language(dir string) string {
	words := o.goModWords(filepath.Dir(o.nearest(dir, "go.mod")))
	if i := slices.Index(words, "go"); i >= 0 && i+1 < len(words) {
		return version.Lang("go" + words[i+1])
	}
	return ""
}

// parserLanguage returns the newest Go version that the built-in parser and type checker know, or "".
func parserLanguage() string {
	release, _, _ := strings.Cut(runtime.Version(), " ") // experiments follow the release
	return version.Lang(release)
}

// missingImport returns the path in a message such as "could not import a/b (…)". It reads the text, because
// go/types exports no error codes. An import cycle has the same message, but no download can fix a cycle.
func missingImport(message string) (importPath string, ok bool) {
	_, rest, ok := strings.Cut(message, "could not import ")
	if !ok || strings.Contains(message, "import cycle") {
		return "", false
	}
	importPath, _, _ = strings.Cut(rest, " ")
	return importPath, true
}

// isInModule reports whether an import path is a module's path or lies below that path.
func isInModule(importPath, module string) bool { return strings.HasPrefix(importPath+"/", module+"/") }

// nameFetchCommand adds the command that fetches a missing import to the finding about
// it. The command is part of the message, because CI logs omit remedies.
func (o Options) nameFetchCommand(f *evctl.Finding, importPath string) {
	f.Remedy = "run " + o.fetchCommand(importPath)
	f.Message += "; " + f.Remedy
}

// fetchCommand returns the go command that makes a missing import available.
func (o Options) fetchCommand(importPath string) string {
	providesImport := func(module string) bool { return isInModule(importPath, module) }
	command := "mod download"
	if !slices.ContainsFunc(o.goModWords(o.Dir), providesImport) {
		command = "mod tidy" // go.mod does not require it
	} else if o.read(filepath.Join(o.Dir, "vendor", "modules.txt")) != nil {
		command = "mod vendor"
	} else if !o.hasChecksum(importPath) {
		command = "mod tidy" // go mod download does not add the checksum
	}
	if dir := o.relative(o.Dir); dir != "." {
		return "go -C " + dir + " " + command
	}
	return "go " + command
}

// hasChecksum reports whether go.sum lists the code of a module that may hold a package.
func (o Options) hasChecksum(importPath string) bool {
	for line := range strings.Lines(string(o.read(filepath.Join(o.Dir, "go.sum")))) {
		module, rest, _ := strings.Cut(line, " ")
		coversOnlyGoMod := strings.Contains(rest, "/go.mod ") // as in "a/b v1.0.0/go.mod h1:…"
		if isInModule(importPath, module) && !coversOnlyGoMod {
			return true
		}
	}
	return false
}
