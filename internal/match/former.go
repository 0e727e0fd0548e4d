package match

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// This file has the forms in which earlier releases stored a finding. A finding that has
// moved keeps its earlier names in the same fields.

// Forms returns a finding, and then the other change as which earlier releases reported it, if
// any. Releases up to 0.5 took a shifted Protobuf number for a rename.
func Forms(f evctl.Finding) []evctl.Finding {
	if f.Former == nil {
		return []evctl.Finding{f}
	}
	was, former := f, f.Former
	was.Rule, was.Path, was.Key = former.Rule, former.Path, former.Key
	was.Values, was.Excerpts, was.Former = former.Values, former.Excerpts, nil
	if f.Old != nil && former.Old != nil {
		was.Old = new(*f.Old)
		was.Old.Path, was.Old.Element = former.Old.Path, former.Old.Element
	}
	return []evctl.Finding{f, was}
}

// fingerprints includes those of a whole function, which releases up to 0.2 stored for all its
// calls, and those from before a subject's name was made legal.
func fingerprints(f evctl.Finding) []string {
	all := append([]string{f.ID(), f.Site}, f.FormerIDs...)
	for _, was := range Forms(f)[1:] {
		all = append(all, was.ID())
	}
	if f.FormerRule != "" && !isPublish(f) { // the key of a publish has another number under the other rule
		f.Rule = f.FormerRule
		all = append(all, f.ID())
	}
	return slices.DeleteFunc(all, func(id string) bool { return id == "" })
}

func isPublish(f evctl.Finding) bool { return codefacts.OppositeRule(f.Rule) != "" }

// formerSites returns the fingerprints that a publishing call may have had elsewhere in its function.
func formerSites(f evctl.Finding) (sites []string) {
	for _, form := range codefacts.Spelled(f) {
		if isPublish(f) && form.Subject == f.Subject {
			sites = append(sites, form.ID())
		}
	}
	return sites
}

// rules includes the rule under which earlier releases reported a file that was not checked,
// and the rule of a publish on the other side of the commit.
func rules(f evctl.Finding) []string {
	if isPublish(f) {
		return []string{f.Rule, codefacts.OppositeRule(f.Rule)}
	}
	if f.FormerRule == "" {
		return []string{f.Rule}
	}
	return []string{f.Rule, f.FormerRule}
}

// subjects includes the other functions on the way to a call.
func subjects(f evctl.Finding) []string { return append([]string{f.Subject}, f.FormerSubjects...) }

// paths includes the other sinks of a function, and the other names of an operation.
func paths(f evctl.Finding) []string { return append([]string{f.Path}, f.FormerPaths...) }

// hasDigest also knows the contents in earlier versions, for an entry without an identity.
func hasDigest(f evctl.Finding, digest string) bool {
	return digest == f.Digest || slices.Contains(f.FormerDigests, digest)
}

// listsValue also knows the excerpts that release 0.2 cut out of messages.
func listsValue(list []string, f evctl.Finding, value string) bool {
	return newvalue.Listed(list, f, value)
}
