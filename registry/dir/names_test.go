package dir

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
)

// Release 0.2 stored a name as the path spells it.
func TestStoredIllegalNamesStillMatch(t *testing.T) {
	r, err := Open(fstest.MapFS{
		"order+paid.avsc": {Data: []byte(`"string"`)},
		"evctl.lock":      {Data: []byte(`subjects: {"order+paid": [{version: 4, sha256: other}]}`)},
	}, Layout{Patterns: []Pattern{{Path: "{subject}.avsc"}}})
	if err != nil {
		t.Fatal(err)
	}
	const name = "order_paid_fb3e5fb7"
	if s, err := r.Get(t.Context(), evctl.SchemaRef{Subject: name}); err != nil || s.Version != 5 {
		t.Errorf("got %+v, %v, want the version after the lock's", s, err)
	}
	found := []evctl.Finding{{Rule: "compat/field-removed", Subject: name}}
	r.AddFormerIDs(found)
	if want := (evctl.Finding{Rule: "compat/field-removed", Subject: "order+paid"}).ID(); !slices.Equal(found[0].FormerIDs, []string{want}) {
		t.Errorf("got the former fingerprints %v, want %s", found[0].FormerIDs, want)
	}
}
