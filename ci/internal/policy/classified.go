package policy

import (
	"cmp"
	"io/fs"
	"path"
	"reflect"

	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/rfc/openapi"
	"github.com/evctl/evctl/internal/schema/discover"
)

// A BaseOperation is what the base branch says of an operation.
type BaseOperation struct {
	Mode   string // its own, or else the service's
	IsOpen bool   // the contract says nothing about it, and its OpenAPI document requires no key
}

// BaseOperations returns the operations that the base branch has, under their names in the change.
// An operation is new only if both its name and its route are.
func BaseOperations(c *change.Change, was, now *service.Contract) map[string]BaseOperation {
	spec := withRenamedOperations(c, was.Spec, now)
	all := map[string]BaseOperation{}
	add := func(name string, requiresKey bool) {
		declared := spec.Operations[name]
		all[name] = BaseOperation{
			Mode:   cmp.Or(declared.Idempotency.Mode, spec.Idempotency.Mode),
			IsOpen: reflect.ValueOf(declared).IsZero() && !requiresKey,
		}
	}
	for name := range spec.Operations {
		add(name, false)
	}
	keyByRoute := map[route]bool{}
	for _, o := range documentedOperations(c.Base.Files, was) {
		key, _ := service.Endpoint{Operation: o}.Key()
		add(o.Name(), key.Required)
		keyByRoute[route{method: o.Method, path: o.Path}] = key.Required
	}
	for _, o := range documentedOperations(c.Head.Files, now) {
		if requiresKey, keepsRoute := keyByRoute[route{method: o.Method, path: o.Path}]; keepsRoute {
			add(o.Name(), requiresKey)
		}
	}
	return all
}

// documentedOperations skips the documents that cannot be read, which the check of the service reports.
func documentedOperations(files fs.FS, contract *service.Contract) []openapi.Operation {
	var all openapi.Document
	for _, name := range contract.Spec.APIs() {
		file := path.Join(path.Dir(contract.File), name)
		if document, err := openapi.ParseIn(files, file, discover.Read(files, file)); err == nil {
			openapi.Join(&all, document.Operations...)
		}
	}
	return all.Operations
}
