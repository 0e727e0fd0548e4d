package registries

import (
	"errors"
	"fmt"

	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// ErrNothing says that a repository has no input for the check, and its configuration names none.
var ErrNothing = errors.New("nothing to check: found no schema, event, contract or Go code")

// requireInput refuses a configuration that leads to no schema, event, contract or Go code, on
// neither side: a run over nothing is not a pass. A hook is left alone, since
// what is configured may not be staged yet.
func (o *opener) requireInput() error {
	if o.Change.Staged || !o.Scope.Has(check.Paths) {
		return nil
	}
	hasSchemas := len(o.Registries.Head.Subjects())+len(o.Registries.Ancestor.Subjects())+len(o.Registries.Head.Unchecked(nil, nil)) > 0
	if hasSchemas || o.Policy.ConfigChanged && o.hidesSchemas() {
		return nil
	}
	files, err := discover.Glob(o.Change.Head.Files, o.Policy.Config.Envelope.Events)
	if err != nil || len(files) > 0 {
		return err
	}
	files, err = contracts.Files(o.Change.Head.Files, o.Policy.Config.Contracts, decide.GuessesContracts(o.Policy.Config), o.Policy.Config.Consumers...)
	if err != nil || len(files) > 0 {
		return err
	}
	if o.Change.HasBase() && (o.Scope.Rules.Family("contract") || o.Scope.Rules.Family("rfc")) {
		if deleted, _, err := o.Policy.ChangedContracts(o.Change, o.Change.Base.Files); err != nil || len(deleted) > 0 {
			return err
		}
	}
	if o.Scope.Rules.Family("lint") {
		if modules, err := gocode.Modules(o.Change.Head.Files); err != nil || len(modules) > 0 || o.Policy.Config.Lint.JVM.Enabled {
			return err
		}
	}
	if !o.Policy.Config.HasPlaces() {
		return usage.Wrap(ErrNothing, sources.ConfigureHint)
	}
	return usage.Wrap(fmt.Errorf("nothing to check: the paths in %s match no file", o.Policy.Config.File), "correct the paths under registry and schemas, or add a schema there")
}

// hidesSchemas reports whether the base branch has schemas that the change excludes.
func (o *opener) hidesSchemas() bool {
	layout := o.Policy.PublishedLayout()
	layout.Exclude = nil
	all, err := dir.Open(o.Change.Ancestor.Files, layout)
	return err == nil && len(all.Subjects()) > 0
}
