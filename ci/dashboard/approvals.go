package dashboard

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/text/person"
)

// TypedApprovals says what an approval proves.
func (page) TypedApprovals() string {
	return "An approval is a name that somebody typed into the exceptions file. evctl cannot tell who typed it, so the approvers should be the only code owners of that file."
}

// An unguardedRow is a repository in which somebody who is no approver can merge an approval.
type unguardedRow struct{ Name, Problem, Fix string }

// Unguarded lists the repositories whose exceptions file does not have the approvers as its only code owners.
func (p page) Unguarded() (rows []unguardedRow) {
	for _, r := range p.Repositories {
		approvers := p.approversOf(r)
		problem := r.ownerProblem(approvers)
		if problem == "" {
			continue
		}
		fix := fmt.Sprintf("End CODEOWNERS with the line: /%s %s", r.ExceptionsFile, strings.Join(approvers, " "))
		if len(approvers) == 0 {
			fix = "Set org.approvers in evctl.yaml, and make the approvers the code owners of the exceptions file."
		}
		rows = append(rows, unguardedRow{r.Name, problem, fix})
	}
	return rows
}

func (d *Dashboard) approversOf(r Repository) []string {
	for _, policy := range []*Policy{d.Group, r.Policy} {
		if policy != nil && len(policy.Approvers) > 0 {
			return policy.Approvers
		}
	}
	return nil
}

// ownerProblem returns "" if only approvers own the exceptions file. The review of any one code owner allows a merge.
func (r Repository) ownerProblem(approvers []string) string {
	outsiders := slices.DeleteFunc(slices.Clone(r.CodeOwners), func(owner string) bool {
		return slices.ContainsFunc(approvers, func(name string) bool { return person.Key(name) == person.Key(owner) })
	})
	switch {
	case r.ExceptionsFile == "":
		return ""
	case len(r.CodeOwners) == 0:
		return r.ExceptionsFile + " has no code owner"
	case len(outsiders) > 0:
		return r.ExceptionsFile + " has code owners who are not approvers: " + strings.Join(outsiders, ", ")
	}
	return ""
}

// ownerProblems returns the problem of each unguarded repository, by name.
func (d *Dashboard) ownerProblems() map[string]string {
	problems := map[string]string{}
	for _, r := range d.Repositories {
		problems[r.Name] = r.ownerProblem(d.approversOf(r))
	}
	return problems
}
