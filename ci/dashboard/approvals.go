package dashboard

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/text/person"
)

// An unguardedRow is a repository in which somebody who is no approver can merge an approval.
type unguardedRow struct{ Name, Problem, Fix string }

// Unguarded lists the repositories in which the approvers are not the only code owners of approvals.
func (p page) Unguarded() (rows []unguardedRow) {
	for _, r := range p.Repositories {
		approvers := p.approversOf(r)
		if paths, problem := unguarded(r.CodeOwners, approvers); problem != "" {
			rows = append(rows, unguardedRow{r.Name, problem, guardFix(paths, approvers)})
		}
	}
	return rows
}

func guardFix(paths, approvers []string) string {
	if len(approvers) == 0 {
		return "Set org.approvers in evctl.yaml, and make the approvers the code owners of these paths."
	}
	var lines []string
	for _, path := range paths {
		lines = append(lines, "/"+path+" "+strings.Join(approvers, " "))
	}
	if len(lines) == 1 {
		return "End CODEOWNERS with the line: " + lines[0]
	}
	return "End CODEOWNERS with the lines: “" + strings.Join(lines, "”, “") + "”"
}

func (d *Dashboard) approversOf(r Repository) []string {
	for _, policy := range []*Policy{d.Group, r.Policy} {
		if policy != nil && len(policy.Approvers) > 0 {
			return policy.Approvers
		}
	}
	return nil
}

// unguarded returns the paths that not only approvers own, and why. The review of any one code owner allows a merge.
func unguarded(owners map[string][]string, approvers []string) (paths []string, problem string) {
	isApprover := func(owner string) bool {
		return slices.ContainsFunc(approvers, func(name string) bool { return person.Key(name) == person.Key(owner) })
	}
	var problems []string
	for _, path := range slices.Sorted(maps.Keys(owners)) {
		outsiders := slices.DeleteFunc(slices.Clone(owners[path]), isApprover)
		switch {
		case len(owners[path]) == 0:
			problems = append(problems, path+" has no code owner")
		case len(outsiders) > 0:
			problems = append(problems, path+" has code owners who are not approvers: "+strings.Join(outsiders, ", "))
		default:
			continue
		}
		paths = append(paths, path)
	}
	return paths, strings.Join(problems, "; ")
}

// ownerProblems returns why the exceptions of each repository are unguarded, by name. The folder of accepted breaks holds none.
func (d *Dashboard) ownerProblems() map[string]string {
	problems := map[string]string{}
	for _, r := range d.Repositories {
		files := maps.Clone(r.CodeOwners)
		maps.DeleteFunc(files, func(path string, _ []string) bool { return strings.HasSuffix(path, "/") })
		_, problems[r.Name] = unguarded(files, d.approversOf(r))
	}
	return problems
}
