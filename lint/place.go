package lint

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A PlaceKind says why a place is not covered. It is the name of the report's count.
type PlaceKind string

// The kinds of places.
const (
	HeldBack    PlaceKind = "low-confidence-findings" // a warning or note below the minimum confidence
	Generated   PlaceKind = "skipped-generated-files"
	Mock        PlaceKind = "skipped-mocks"
	TestPackage PlaceKind = "skipped-test-packages"
	Unbuilt     PlaceKind = "unbuilt-files"       // in no build that was analysed
	Truncated   PlaceKind = "truncated-functions" // with more effects than the analysis keeps
	Unfinished  PlaceKind = "unfinished-proofs"   // a function with a proof for which the budget did not suffice
	Failed      PlaceKind = "internal-errors"     // a proof, package or rule whose analysis has panicked
)

// A Place is code that the analysis did not cover, so that the absence of findings there proves nothing.
type Place struct {
	Kind     PlaceKind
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

// place returns the place of a whole file or folder.
func (o Options) place(kind PlaceKind, name, text string) Place {
	return Place{kind, evctl.Position{File: o.relative(name)}, text}
}

// generated returns the places of the generated files, whose function bodies lint skips.
func (o Options) generated(sources []source) (out []Place) {
	for _, s := range sources {
		if s.generated {
			out = append(out, o.place(Generated, s.name, "function bodies are not read; calls are recognized by their signatures"))
		}
	}
	return out
}

// truncated returns the functions that have more effects than the analysis keeps.
func truncated(p *link.Program) (out []Place) {
	for _, f := range p.Funcs {
		if slices.ContainsFunc(f.Sites, func(s *link.Site) bool { return s.Notes[note.Truncated] != "" }) {
			out = append(out, Place{Truncated, f.Pos, f.Display() + " uses more tables or handles than the rules compare"})
		}
	}
	return out
}
