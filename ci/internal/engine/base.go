package engine

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/ci/internal/registries"
	"github.com/evctl/evctl/ci/internal/renames"
	"github.com/evctl/evctl/contracts"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/match"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// A baseBranch finds the base branch's findings under the policy of one check, at most once
// for each scope.
type baseBranch struct {
	engine  *Engine
	own     *check.Result
	answers map[baseQuestion]baseAnswer
}

// A baseQuestion identifies a scope and the files that are taken from the change.
type baseQuestion struct {
	code *service.Lint
	text string
}

type baseAnswer struct {
	found    []evctl.Finding
	services []contracts.Service
	err      error
}

// findings implements check.Result.BaseFindings.
func (b *baseBranch) findings(ctx context.Context, open []evctl.Finding, added ...string) ([]evctl.Finding, error) {
	answer := b.ask(ctx, open, added)
	return slices.Clone(answer.found), answer.err
}

// services implements check.Result.BaseServices.
func (b *baseBranch) services(ctx context.Context, open []evctl.Finding, added ...string) ([]contracts.Service, error) {
	answer := b.ask(ctx, open, added)
	return answer.services, answer.err
}

func (b *baseBranch) ask(ctx context.Context, open []evctl.Finding, added []string) baseAnswer {
	scope := b.scopeOf(open)
	added = slices.Sorted(slices.Values(added))
	question := baseQuestion{scope.Code.Lint, fmt.Sprintf("%v %q %#v %q %q %q", scope.Parts, scope.Rules.Only, scope.Versions, scope.Code.Unread, scope.Folders, added)}
	answer, known := b.answers[question]
	if !known {
		answer.found, answer.services, answer.err = b.check(ctx, scope, added)
		b.answers[question] = answer
	}
	return answer
}

// scopeOf returns the least scope in which a check would find the open findings.
func (b *baseBranch) scopeOf(open []evctl.Finding) check.Scope {
	in := b.own.Input
	families := map[string]bool{}
	versions := map[string][]int{}
	for _, f := range open {
		family := finding.Family(f)
		families[family] = true
		if match.IsSchemaFamily(family) && in.Registries.Published != nil {
			versions[f.Subject] = append(versions[f.Subject], finding.BrokenVersions(f)...)
		}
	}
	has := func(rule evctl.Rule) bool {
		return slices.ContainsFunc(open, func(f evctl.Finding) bool { return f.Rule == rule.ID })
	}
	parts := check.GoCode | in.Scope.Parts&(check.Schemas|check.Services)
	if in.Scope.All || has(lintrules.NotAnalysed) {
		parts |= in.Scope.Parts & check.OtherCode
	}
	if has(contractrules.ConsumerMismatch) && !in.Scope.All && !in.Policy.IsEditedBy(in.Change) {
		parts |= check.Consumers
		for _, subject := range in.Subjects() {
			if versions[subject] == nil && in.Registries.IsPublished(subject) {
				versions[subject] = []int{}
			}
		}
	}
	subjects := []string{}
	for _, subject := range slices.Sorted(maps.Keys(versions)) {
		subjects = append(subjects, subject)
		slices.Sort(versions[subject])
		versions[subject] = slices.Compact(versions[subject])
	}
	if families["rfc"] && gocode.ForServices(b.own) != nil {
		families["lint"] = true // some RFC rules report lint's findings
	}
	return check.Scope{
		Parts:     parts,
		Rules:     check.Selection{Only: slices.Sorted(maps.Keys(families))},
		Requested: in.Scope.Requested,
		All:       true, Subjects: subjects, Versions: versions,
		Unreleased: in.Scope.Unreleased, AfterMerge: in.Scope.AfterMerge,
		Tolerant: true, // a change that repairs a schema inherits that schema's breaks
		Code:     b.own.Code, FixedModules: true, Folders: b.foldersOf(open),
	}
}

// foldersOf returns the folders in which the base branch may have the proved faults among the open findings:
// their own, and those from which the change removes a file or moves code. Without such a fault there
// are no folders, so the base branch gets the change's budget and order, and leaves the same proofs unfinished.
func (b *baseBranch) foldersOf(open []evctl.Finding) []string {
	c, folders := b.own.Input.Change, []string{}
	for _, f := range open {
		isProved := finding.Family(f) == "lint" && codefacts.NeedsProofs(f.Rule) && f.Rule != lintrules.Undecided.ID
		if isProved {
			folders = append(folders, path.Dir(f.Position.File))
		}
	}
	if len(folders) == 0 {
		return folders
	}
	for file := range c.Paths {
		if change.IsGo(file) && !change.Exists(c.Head.Files, file) {
			folders = append(folders, path.Dir(file))
		}
	}
	return b.own.Renames.OfChange().WithOrigins(folders)
}

func (b *baseBranch) check(ctx context.Context, scope check.Scope, added []string) (_ []evctl.Finding, _ []contracts.Service, err error) {
	own := b.own.Input
	declared := addedDeclarations(own.Change)
	in := &check.Input{Tools: own.Tools, Change: own.Change.Undo(added), Policy: own.Policy, Scope: scope}
	in.Change.Ancestor.Files = declared.onAncestor(own.Change)
	if in.Registries, err = registries.Undo(own, in.Change.Head.Files, scope.Subjects); err != nil {
		return nil, nil, err
	}
	if slices.ContainsFunc(scope.Subjects, own.Registries.MeetsOtherVersions) { // else the answers so far are reused
		in.Registries.Remote = own.Registries.FormerRemote
		in.Policy = own.Policy.WithConfig(func(c *config.Config) { c.Registry = own.Policy.FormerRegistry })
	}
	result, err := b.engine.CheckInput(ctx, in)
	if err != nil {
		return nil, nil, err
	}
	found := slices.DeleteFunc(result.Findings, declared.isFaultOf)
	b.followCode(found)
	b.followReplaced(found)
	b.followOutboxes(found)
	found, err = own.Policy.FollowOperations(own.Change, found)
	return found, result.Services, err
}

// followReplaced gives each dual write of the base branch the site of the one that replaces it.
func (b *baseBranch) followReplaced(found []evctl.Finding) {
	dualWrites := func(all []evctl.Finding) []evctl.Finding {
		calls := finding.Filter(all, finding.IsDualWrite)
		if p := b.own.Input.Policy; p.Exceptions != nil {
			return p.Exceptions.Apply(calls, p.ExceptionRun)[:len(calls)]
		}
		return calls
	}
	index, stays := match.NewIndex(found), map[string]bool{}
	added := slices.DeleteFunc(dualWrites(b.own.Code.Findings()), func(f evctl.Finding) bool {
		was, onBase := index.Take(f)
		stays[match.Site(was)] = onBase
		return onBase
	})
	gone := slices.DeleteFunc(dualWrites(found), func(was evctl.Finding) bool { return stays[match.Site(was)] })
	finding.PairDualWrites(gone, added, func(was, now evctl.Finding) { index.First(match.Site(was)).Site = match.Site(now) })
}

// followOutboxes moves the base branch's finding about an outbox that nothing empties to the function
// that reads the outbox now. The fault belongs to the table, which is the finding's path.
func (b *baseBranch) followOutboxes(found []evctl.Finding) {
	isNeverEmptied := func(f evctl.Finding) bool { return f.Rule == lintrules.OutboxNeverEmptied.ID }
	before, after := finding.Filter(found, isNeverEmptied), finding.Filter(b.own.Code.Findings(), isNeverEmptied)
	added := slices.DeleteFunc(slices.Clone(after), match.NewIndex(before).Mentions)
	for _, was := range slices.DeleteFunc(before, match.NewIndex(after).Mentions) {
		at := slices.IndexFunc(added, func(f evctl.Finding) bool { return f.Path == was.Path })
		for i, f := range found {
			switch {
			case at < 0 || f.Position != was.Position:
			case isNeverEmptied(f):
				found[i].Subject, found[i].Key = added[at].Subject, added[at].Key
			case f.Rule == "rfc/rly-002":
				found[i].Path = added[at].Subject
			}
		}
	}
}

// followCode gives the base branch's findings the names that their code has after the change.
func (b *baseBranch) followCode(found []evctl.Finding) {
	own := match.NewIndex(b.own.Findings)
	for i, f := range found {
		if renames.IsAboutCode(f) && !own.Mentions(f) {
			step := b.own.Renames.OfChange()
			found[i] = step.Forward(f)
			for _, site := range step.OtherSites(f) {
				if !own.Mentions(found[i]) && own.First(site) != nil {
					found[i].Site = site
				}
			}
		}
	}
}
