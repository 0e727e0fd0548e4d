package program

import (
	"fmt"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// TestTaggedEnvelopes compiles large envelopes whole, and picks the branch without allocating.
func TestTaggedEnvelopes(t *testing.T) {
	const payload = `"data":{"additionalProperties":false,"properties":{"f%[1]d":{"type":"integer"}}}`
	for keyword, branch := range map[string]string{
		"oneOf": `{"properties":{"type":{"const":"t%[1]d"},` + payload + `}}`,
		"allOf": `{"if":{"properties":{"type":{"const":"t%[1]d"}}},"then":{"properties":{` + payload + `}}}`,
	} {
		branches := []string{`{"properties":{"type":{"enum":[7,"t"]}}}`}
		if keyword == "allOf" {
			branches = nil
		}
		for i := range 200 {
			branches = append(branches, fmt.Sprintf(branch, i))
		}
		text := fmt.Sprintf(`{"type":"object","required":["type"],"properties":{"id":{},"data":{}},%q:[%s]}`, keyword, strings.Join(branches, ","))
		for _, half := range []Half{Writer, Reader} {
			p, err := Compile(&evctl.Schema{Format: evctl.JSON, Text: []byte(text)}, evctl.Semantics{}, half)
			if err != nil || len(p.Plan()) > 0 {
				t.Fatalf("%s, half %d: %v, left to the library: %v", keyword, half, err, p.Plan())
			}
			for event, valid := range map[string]bool{
				`{"type":"t3","data":{"f3":1}}`:                   true,
				`{"data":{"f3":1},"id":[{}], "t\u0079pe" : "t3"}`: true,
				`{"data":{"any":1},"type":7.0}`:                   true,
				`{"type":"t3","data":{"f4":"x"}}`:                 half == Reader,
				`{"type":"t3","data":{"f3":"x"}}`:                 false,
				`{"type":"t3","type":"t4"}`:                       false,
				`{"data":{},"type":`:                              false,
				`{"data":{}}`:                                     false,
			} {
				bytes := []byte(event)
				if err := p.Validate(bytes); (err == nil) != valid {
					t.Errorf("%s, half %d, %s: got %v, want valid %v", keyword, half, event, err, valid)
				}
				m := Get(bytes)
				if n := testing.AllocsPerRun(10, func() { m.Reset(bytes); m.Run(p, 0, 0) }); valid && n > 0 {
					t.Errorf("%s, half %d, %s: %v allocations", keyword, half, event, n)
				}
				m.Free()
			}
		}
	}
}
