package program

import (
	"math/rand/v2"
	"testing"

	"github.com/evctl/evctl"
)

// Each usual spelling is valid by the check that judges the others: a random walk
// through those that match, a byte at a time.
func TestUsualSpellingsAreValid(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, test := range [][2]string{
		{"date", "2026-12-31"}, {"date-time", "2026-02-28T23:59:59.5+05:30"}, {"date-time", "2026-04-30T00:00:00Z"}, {"time", "08:00:00-01:00"},
		{"duration", "P1DT1H30M5S"}, {"duration", "P2W"}, {"ipv4", "192.168.0.255"}, {"uuid", "01938c1f-5a20-7d11-8c3e-000000000000"},
		{"email", "a.b+c@d-e.f"}, {"hostname", "xn-a.b"}, {"uri", "a://b:1/c%20?d#e"}, {"uri-reference", "a://b"},
	} {
		for _, draft := range []string{"4", "7", "2020-12"} {
			schema := &evctl.Schema{Format: evctl.JSON, File: "s.json", Text: []byte(`{"type":"string","format":"` + test[0] + `"}`)}
			p, err := Compile(schema, evctl.Semantics{AssertFormats: true, Draft: draft}, Writer)
			if err != nil || draft == "2020-12" && len(p.root.text.formats) != 1 {
				t.Fatalf("%s is not asserted: %v", test[0], err)
			}
			for _, f := range p.root.text.formats {
				said := test[1]
				if f.usual().dfa == nil || !f.usual().match([]byte(said)) {
					t.Fatalf("no automaton takes %q", said)
				}
				for range 30_000 {
					at := random.IntN(len(said))
					next := said[:at] + string(rune(random.IntN(128)))[:random.IntN(2)] + said[at+random.IntN(2):]
					if len(next) > f.most || len(next) < len(test[1]) || !f.usual().match([]byte(next)) {
						continue
					}
					if said = next; !f.check(said) {
						t.Fatalf("%q is no %s of draft %s", said, test[0], draft)
					}
				}
			}
		}
	}
}
