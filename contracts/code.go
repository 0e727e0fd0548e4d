package contracts

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/input"
)

// assignCode gives each service lint's results for its code, in linear time.
func assignCode(fsys fs.FS, org *service.Org, o Options) {
	contracts := input.Layout{}
	for _, s := range org.Fleet {
		contracts.Add(s.Resolve("."))
	}
	var lint service.Lint
	if org.Lint != nil {
		lint = *org.Lint
	}
	facts := codefacts.Open(lint.Facts)
	if o.Exceptions != nil {
		lint.Findings = o.Exceptions.Apply(lint.Findings, o.Waivers)[:len(lint.Findings)]
	}
	analysed := map[string]bool{} // folders with a package at or below them
	for _, dir := range lint.Folders {
		upwards(dir, func(dir string) { analysed[dir] = true })
	}
	byFile := map[string][]evctl.Finding{}
	for _, f := range lint.Findings {
		file := f.Position.File
		if input.IsInternalError(f) { // any service of the module may call the failed package
			_, module := contracts.CodeFolder(fsys, path.Dir(file))
			file = path.Join(module, "go.mod")
		}
		byFile[file] = append(byFile[file], f)
	}
	index := map[string]*input.Code{}
	for _, s := range org.Fleet {
		folder, module := contracts.CodeFolder(fsys, s.Resolve("."))
		hidden.Of(s).Code.Folder = folder
		index[folder] = &input.Code{Folder: folder, Analysed: analysed[folder], Unread: module != "" && !analysed[module]}
		if module != "" && module != folder { // a finding about the module concerns all its services
			index[folder].Findings = slices.Clone(byFile[path.Join(module, "go.mod")])
		}
	}
	add := func(dir string, update func(*input.Code)) {
		upwards(dir, func(dir string) {
			if code := index[dir]; code != nil {
				update(code)
			}
		})
	}
	for _, f := range lint.Findings {
		add(path.Dir(f.Position.File), func(c *input.Code) { c.Findings = append(c.Findings, f) })
	}
	for folder, code := range index { // a contract may stand beside its Java, Kotlin or Python code
		build := contracts.BuildFolder(fsys, folder)
		code.JVMOutbox = slices.ContainsFunc(facts.JVMOutboxes, func(file string) bool { return isBelow(file, build) })
		if build != folder {
			code.Findings = append(code.Findings, findingsBeside(folder, build, lint.Findings, ".java", ".kt")...)
		}
		project := contracts.PythonFolder(fsys, folder)
		code.Unenforced = slices.DeleteFunc(slices.Clone(facts.Unenforced), func(at evctl.Position) bool { return !isBelow(at.File, project) })
		if project != folder {
			code.Findings = append(code.Findings, findingsBeside(folder, project, lint.Findings, ".py")...)
		}
	}
	for _, p := range facts.Prunes {
		add(path.Dir(p.Position.File), func(c *input.Code) { c.Prunes = append(c.Prunes, p) })
	}
	for _, i := range facts.Interactions {
		add(path.Dir(i.Position.File), func(c *input.Code) { c.Interactions = append(c.Interactions, i) })
	}
	for _, u := range facts.Library {
		add(path.Dir(u.Position.File), func(c *input.Code) { c.Library = append(c.Library, u) })
	}
	for _, r := range facts.Routes {
		for _, at := range []evctl.Position{r.Position, cmp.Or(r.HandlerAt, r.Position)} {
			add(path.Dir(at.File), func(c *input.Code) {
				if n := len(c.Routes); n == 0 || c.Routes[n-1].Position != r.Position {
					c.Routes = append(c.Routes, r)
				}
			})
		}
	}
	for _, s := range org.Fleet {
		code := &hidden.Of(s).Code
		*code = *index[code.Folder]
		// A change to one of these files can change a verdict.
		for _, f := range code.Findings {
			s.Files = append(s.Files, f.Position.File)
		}
		for _, p := range code.Prunes {
			s.Files = append(s.Files, p.Position.File)
		}
		for _, u := range code.Library {
			s.Files = append(s.Files, u.Position.File)
		}
	}
}

// findingsBeside returns the findings in files with one of the extensions that are in a build and outside a folder.
func findingsBeside(folder, build string, all []evctl.Finding, extensions ...string) []evctl.Finding {
	return slices.DeleteFunc(slices.Clone(all), func(f evctl.Finding) bool {
		file := f.Position.File
		return !slices.Contains(extensions, path.Ext(file)) || !isBelow(file, build) || isBelow(file, folder)
	})
}

func isBelow(file, dir string) bool { return dir == "." || strings.HasPrefix(file, dir+"/") }

// upwards visits a folder and its parents.
func upwards(dir string, visit func(string)) {
	for visit(dir); dir != path.Dir(dir); visit(dir) {
		dir = path.Dir(dir)
	}
}

// outboxParts reports whether a service's code validates any event, and whether the code has a relay.
func outboxParts(s *service.Service) (validates, relays bool) {
	for _, i := range hidden.Of(s).Code.Interactions {
		validates = validates || i.Validated
		relays = relays || i.Kind == codefacts.Relays
	}
	return validates, relays
}
