package identity

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/schema/delta"
)

// IsAboutWholeSchema reports whether the cause of a break may be anywhere.
func IsAboutWholeSchema(f evctl.Finding) bool {
	switch f.Rule {
	case rules.Undecided.ID, rules.MoreReasons.ID, rules.WriterEmpty.ID, rules.FormatChanged.ID:
		return true
	}
	return false
}

// placesOf returns where a break's element is in each version.
func placesOf(f evctl.Finding) (old, new delta.Place) {
	new = delta.Place{File: f.Position.File, Path: f.Path, Below: f.Below}
	switch f.Rule {
	case rules.RequiredFieldAdded.ID, rules.RequiredFieldRemoved.ID, rules.PropertyAdded.ID, rules.PropertyRemoved.ID,
		rules.FieldRemoved.ID, rules.ReadFieldRemoved.ID, rules.FieldRenamed.ID,
		rules.EnumValueAdded.ID, rules.EnumValueRemoved.ID, rules.EnumValueRenumbered.ID,
		rules.UnionBranchAdded.ID, rules.UnionBranchRemoved.ID:
		new.Member = f.Key
	default:
		new.Keyword = f.Key
	}
	old = new
	if f.Old != nil {
		old.File, old.Path = f.Old.File, f.Old.Path
	}
	new.Removed = f.Rule == rules.MessageRemoved.ID
	return old, new
}
