package policy

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/rfc/openapi"
	"github.com/evctl/evctl/internal/schema/discover"
)

// FollowOperations edits the base branch's findings, so that they name each operation as the change does.
func (p *Policy) FollowOperations(c *change.Change, found []evctl.Finding) ([]evctl.Finding, error) {
	isRFC := func(f evctl.Finding) bool { return finding.Family(f) == "rfc" }
	if !slices.ContainsFunc(found, isRFC) {
		return found, nil
	}
	files, err := services.Files(p.Config, c.Head.Files)
	if err != nil {
		return nil, err
	}
	declared, _, err := contracts.Declared(c.Head.Files, files)
	if err != nil {
		return nil, err
	}
	renamed := map[string]map[string]string{} // by service
	for _, contract := range declared {
		renamed[contract.Metadata.Name] = renamedOperations(c, contract)
	}
	for i, f := range found {
		if isRFC(f) {
			found[i].Path = cmp.Or(renamed[f.Subject][f.Path], f.Path)
			for j, name := range f.SharedBy {
				f.SharedBy[j] = cmp.Or(renamed[f.Subject][name], name)
			}
		}
	}
	return found, nil
}

// withRenamedOperations returns the base branch's spec with the operation names of the change's contract.
func withRenamedOperations(c *change.Change, was service.Spec, now *service.Contract) service.Spec {
	before := was.Operations
	was.Operations = maps.Clone(before)
	for oldName, newName := range renamedOperations(c, now) {
		operation, declared := before[oldName]
		_, kept := now.Spec.Operations[oldName]
		_, taken := before[newName]
		if declared && !kept && !taken {
			delete(was.Operations, oldName)
			was.Operations[newName] = operation
		}
	}
	return was
}

// renamedOperations maps the old name of each operation that keeps its method and path to the new name.
func renamedOperations(c *change.Change, contract *service.Contract) map[string]string {
	var documents []string
	touched := false
	for _, name := range contract.Spec.APIs() {
		document := path.Join(path.Dir(contract.File), name)
		documents = append(documents, document)
		// An operation may be in a file that the document refers to.
		touched = touched || c.Touches(func(file string) bool { return change.IsBelow(file, path.Dir(document)) })
	}
	if !touched {
		return nil
	}
	renamed := map[string]string{}
	after := operationNames(c.Head.Files, documents)
	for route, oldName := range operationNames(c.Base.Files, documents) {
		if newName := after[route]; newName != "" && newName != oldName {
			renamed[oldName] = newName
		}
	}
	return renamed
}

// A route identifies an operation whatever its name is.
type route struct{ document, method, path string }

// operationNames skips the documents that cannot be read, which the check of the service reports.
func operationNames(files fs.FS, documents []string) map[route]string {
	var all openapi.Document
	var routes []route
	for _, file := range documents {
		document, err := openapi.ParseIn(files, file, discover.Read(files, file))
		if err != nil {
			continue
		}
		openapi.Join(&all, document.Operations...)
		for _, o := range document.Operations {
			routes = append(routes, route{file, o.Method, o.Path})
		}
	}
	names := map[route]string{}
	for i, o := range all.Operations {
		names[routes[i]] = o.Name()
	}
	return names
}
