package gocode

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/match"
)

// mayLoseNames reports whether the text of the change shows that a type may have lost a field name.
// Messages are then followed even in a project without schemas.
func (l linter) mayLoseNames(a *analysis) bool {
	if !l.proposesCode(a) {
		return false
	}
	now := l.jsonParts(l.Change.Head.Files)
	type tagging struct{ owner, key string }
	isTagged := map[tagging]bool{} // the first tag of a struct may rename a field
	for part := range now {
		if !part.untagged {
			isTagged[tagging{part.owner, part.tagKey}] = true
		}
	}
	for part := range l.jsonParts(l.Change.Ancestor.Files) {
		_, kept := now[part]
		hasTags := !part.untagged || isTagged[tagging{part.owner, part.tagKey}]
		if hasTags && !kept {
			return true
		}
	}
	return false
}

// proposesCode is like editsCode, but false in the check of the base branch.
func (l linter) proposesCode(a *analysis) bool {
	return l.editsCode(a) && !l.Change.IsBaseCheck()
}

// editsPublishedType reports whether the former code is worth an analysis for lost names.
func (l linter) editsPublishedType(a *analysis) bool {
	if !l.proposesCode(a) {
		return false
	}
	published := slices.DeleteFunc(slices.Clone(a.facts.Payloads), func(p codefacts.Payload) bool { return p.Consumer })
	isEdited := func(p codefacts.Payload) bool {
		_, edited := l.editedField(p)
		return edited
	}
	return len(published) > 0 && (slices.ContainsFunc(published, isEdited) || l.mayLoseNames(a))
}

// lostNames is the comparison of the published types with those of the former code.
type lostNames struct {
	losses  []payloads.Loss
	results []payloads.Result
	former  match.Index // of the findings about the former payloads; empty without a loss
}

// compareWithFormer finds the names that published types have lost. The results are those of the current code.
func (l linter) compareWithFormer(ctx context.Context, a *analysis, results []payloads.Result) (lost lostNames, err error) {
	if !l.editsPublishedType(a) {
		return lost, nil
	}
	before, err := l.former(ctx, a, a.modules, nil)
	if err != nil {
		return lost, err
	}
	lost.losses = payloads.Losses(before.facts.Payloads, a.facts.Payloads)
	if len(lost.losses) == 0 {
		return lost, nil
	}
	lost.results = a.checkLosses(ctx, lost.losses, results)
	formerResults, err := before.comparePayloads(ctx)
	var former []evctl.Finding
	for _, r := range formerResults {
		former = append(former, r.Findings...)
	}
	lost.former = match.NewIndex(former)
	return lost, err
}

// checkLosses compares each loss with the schemas of its project.
func (a *analysis) checkLosses(ctx context.Context, losses []payloads.Loss, earlier []payloads.Result) (results []payloads.Result) {
	var checkers []*payloads.Checker
	lossesOf := map[*payloads.Checker][]payloads.Loss{}
	for _, loss := range losses {
		project, err := a.projectOf(loss.Payload().Position.File)
		if err != nil { // comparePayloads has reported the project
			continue
		}
		if lossesOf[project.checker] == nil {
			checkers = append(checkers, project.checker)
		}
		lossesOf[project.checker] = append(lossesOf[project.checker], loss)
	}
	for _, checker := range checkers {
		results = append(results, checker.CheckLosses(ctx, lossesOf[checker], earlier)...)
	}
	return results
}

// explains reports whether an undecided finding adds nothing to the lost names: the former code has
// the finding too, and each retagged part that may reach the payload stands beside a lost field.
func (n lostNames) explains(f evctl.Finding, p codefacts.Payload, retagged func() map[jsonPart]string) bool {
	if !n.former.Mentions(f) {
		return false
	}
	owners, files := map[string]bool{}, map[string]bool{}
	for _, loss := range n.losses {
		for _, field := range loss.Fields {
			owners[field.Owner], files[field.Former.File] = true, true
		}
	}
	// A loss accounts for the edits of its own struct. An edit of another struct of the payload is still
	// unchecked. Where the payload's types are not all known by name, so is an edit in any other file.
	_, names, complete := p.Parts()
	for part, file := range retagged() {
		isOtherType := slices.Contains(names, part.owner) && !owners[part.owner]
		mayBeHidden := (!complete || part.alias) && !files[file]
		if !part.untagged && (isOtherType || mayBeHidden) {
			return false
		}
	}
	return true
}
