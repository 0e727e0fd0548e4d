package registries

import (
	"errors"

	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/schema/discover"
)

// ErrNothing says that a repository has neither a configuration nor an input for the check.
var ErrNothing = errors.New("nothing to check: found no schema, event, contract or Go code")

// requireInput refuses a repository that has no configuration, and on neither side a schema, event,
// contract or Go code: the check may have been started in the wrong place. A hook is left alone.
func (o *opener) requireInput() error {
	if o.Policy.Config.File != "" || o.Change.Staged || !o.Scope.Has(check.Paths) {
		return nil
	}
	hasSchemas := len(o.Registries.Head.Subjects())+len(o.Registries.Ancestor.Subjects())+len(o.Registries.Head.Unchecked(nil, nil)) > 0
	if hasSchemas {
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
		settings := o.Policy.Config.Lint
		if modules, err := gocode.Modules(o.Change.Head.Files); err != nil || len(modules) > 0 || settings.JVM.Enabled || settings.Python.Enabled {
			return err
		}
	}
	return usage.Wrap(ErrNothing, sources.ConfigureHint)
}
