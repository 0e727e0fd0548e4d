package lintrun

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
)

// A Kind says why a place is not covered. It is the name of the report's count.
type Kind string

// The kinds of places.
const (
	Unfollowed Kind = "unresolved-publish-calls" // a call that may publish and was not followed
	HeldBack   Kind = "low-confidence-findings"  // a finding below the minimum confidence
	Generated  Kind = "skipped-generated-files"
	Mock       Kind = "skipped-mocks"
)

// A Place is code that a result without findings says nothing about.
type Place struct {
	Kind     Kind
	Position evctl.Position
	Text     string
}

// SortPlaces sorts places by kind and position, and removes duplicates.
func SortPlaces(places []Place) []Place {
	slices.SortFunc(places, func(a, b Place) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Position.File, b.Position.File),
			cmp.Compare(a.Position.Line, b.Position.Line), cmp.Compare(a.Position.Column, b.Position.Column), cmp.Compare(a.Text, b.Text))
	})
	return slices.Compact(places)
}
