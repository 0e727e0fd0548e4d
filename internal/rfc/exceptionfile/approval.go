package exceptionfile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/text/person"
)

// An Approval is a decision on an exception or an accepted break. Its methods say why the
// decision does not count.
type Approval struct{ ID, Owner, Approver string }

// ByOwner is empty if the approver is not the owner.
func (a Approval) ByOwner() string {
	if person.Key(a.Approver) != person.Key(a.Owner) {
		return ""
	}
	return fmt.Sprintf("%s is approved by its owner %s; another person must approve it", a.ID, a.Owner)
}

// ByOutsider is empty if the approver is one of the base branch's approvers.
func (a Approval) ByOutsider(approvers []string) string {
	if slices.ContainsFunc(approvers, func(name string) bool { return person.Key(name) == person.Key(a.Approver) }) {
		return ""
	}
	return fmt.Sprintf("%s is approved by %s, but org.approvers on the base branch lists %s", a.ID, a.Approver, names(approvers))
}

// NotMerged is for an approval that the base branch lacks.
func (a Approval) NotMerged() string {
	return fmt.Sprintf("the approval of %s is not on the base branch yet, so it has no effect", a.ID)
}

// MayDecide refuses a decision that would not count.
func (a Approval) MayDecide(approvers []string) error {
	switch {
	case a.ByOutsider(approvers) != "":
		return fmt.Errorf("%s is not an approver: org.approvers lists %s", a.Approver, names(approvers))
	case a.ByOwner() != "":
		return fmt.Errorf("%s owns %s; another person must decide", a.Approver, a.ID)
	}
	return nil
}

func names(people []string) string {
	if len(people) == 0 {
		return "nobody"
	}
	return "only " + strings.Join(people, ", ")
}
