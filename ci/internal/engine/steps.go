package engine

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/coverage"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/ci/internal/protomoves"
	"github.com/evctl/evctl/ci/internal/schemas"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/compat/rules/parse"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/schema/discover"
	registryrules "github.com/evctl/evctl/registry/rules"
)

func (e *Engine) checkSubjects(ctx context.Context, in *check.Input, out *check.Result) (found []evctl.Finding, _ error) {
	hasSubjects := len(in.Subjects()) > 0
	wholeRegistry := in.Scope.All && in.Scope.Subjects == nil
	if hasSubjects || wholeRegistry || in.Policy.UpdatesUpstream(in.Change) { // a damaged bundle or a clash, even if no code reads the schemas
		if _, err := in.Catalog(ctx, in.Policy.Config, in.Registries.Head); err != nil {
			return nil, err
		}
	}
	if hasSubjects || wholeRegistry {
		compared, registered, err := e.CheckSchemas(ctx, in, out)
		if err != nil {
			return nil, err
		}
		found = append(compared, registered...)
		//lint:ignore SA1019 deprecated for users of the library, and kept for the gate
		in.Registries.Head.AddFormerIDs(found)
	} else {
		for _, name := range []string{"parse", "schema", "compat", "registry"} {
			out.Families.Skipped(name, report.NotLookedAt, "no schema changed")
		}
	}
	if in.Scope.Has(check.Coverage) {
		coverage.Messages(in, out)
	}
	readsBufFiles := hasSubjects || in.Change.Proposed().Touches(discover.IsBuf)
	if readsBufFiles && in.Scope.Rules.Family("registry") {
		found = append(found, in.Registries.Head.BufFindings()...)
	}
	return found, nil
}

// CheckSchemas is [schemas.Check] with the engine's caches.
func (e *Engine) CheckSchemas(ctx context.Context, in *check.Input, out *check.Result) (compared, registered []evctl.Finding, err error) {
	base := in.Change.Base.Commit
	if e.protoLogs[base] == nil {
		e.protoLogs[base] = &protomoves.Log{}
	}
	return schemas.Check(ctx, in, out, e.protoLogs[base])
}

func checkOtherLanguages(_ context.Context, in *check.Input, out *check.Result) ([]evctl.Finding, error) {
	return gocode.OtherLanguages(in, out), nil
}

// checkSamples checks the configured sample files: all of them if a schema changed, and
// otherwise the changed ones.
func checkSamples(ctx context.Context, in *check.Input, out *check.Result) ([]evctl.Finding, error) {
	if !in.Scope.Rules.Family("envelope") {
		return nil, nil
	}
	globs := in.Policy.Config.Envelope.Events
	if len(globs) == 0 {
		out.Families.Skipped("envelope", report.NotConfigured, "")
		return nil, nil
	}
	files, err := discover.Glob(in.Change.Head.Files, globs)
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		out.Families.Skipped("envelope", report.NotLookedAt, "no file matches envelope.events")
		return nil, nil
	}
	if !in.Scope.All && len(in.Registries.Touched) == 0 && !in.Policy.UpdatesUpstream(in.Change) {
		files = slices.DeleteFunc(files, func(file string) bool { return !in.Change.Paths[file] })
	}
	if len(files) == 0 {
		out.Families.Skipped("envelope", report.NotLookedAt, "no sample and no schema changed")
		return nil, nil
	}
	catalog, err := in.Catalog(ctx, in.Policy.Config, in.Registries.CheckedOut())
	if err != nil {
		return nil, err
	}
	result, err := validate.Samples(ctx, in.Policy.Config, catalog, in.Change.Head.Files, files)
	if err != nil {
		return nil, err
	}
	for what, n := range result.Counts {
		out.Families.Saw("envelope", what, n)
	}
	out.Notes = append(out.Notes, result.Notes...)
	return result.Findings, nil
}

// withoutRepeats drops the findings that another rule reports as well: what a contract
// says of a retired version, and what an engine says of a reference that the
// registry did not resolve.
func withoutRepeats(found []evctl.Finding) []evctl.Finding {
	unresolved := map[string]bool{}
	at := func(f evctl.Finding) string { return fmt.Sprint(f.Subject, " ", f.Position.File, " ", f.Position.Line) }
	told := map[string]bool{}
	for _, f := range found {
		if f.Rule == registryrules.RefUnresolved.ID || f.Rule == registryrules.RefOutsideRoot.ID {
			unresolved[at(f)] = true
		}
		if f.Rule == registryrules.RetiredVersionRead.ID {
			for _, name := range f.Consumers {
				told[name+" "+f.Subject+"@"+f.Key] = true
			}
		}
	}
	return slices.DeleteFunc(found, func(f evctl.Finding) bool {
		if f.Rule == contractrules.VersionRetired.ID {
			return told[f.Subject+" "+f.Key]
		}
		return f.Rule == parse.UnresolvedRef.ID && unresolved[at(f)]
	})
}
