package report

import (
	"bufio"
	"io"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/output/escape"
)

// Plans writes how the payloads of schemas are judged: two lines a schema, and
// one for each part that is not compiled.
func Plans(w io.Writer, plans []envelope.Plan) error {
	out := bufio.NewWriter(w)
	for i, p := range plans {
		if i == 0 || plans[i-1].Schema != p.Schema {
			escape.Linef(out, "%s", p.Schema)
		}
		switch {
		case p.Err != nil:
			escape.Linef(out, "  %s: %v", p.Half, p.Err)
		case len(p.Left) == 0:
			escape.Linef(out, "  %s: compiled", p.Half)
		default:
			escape.Linef(out, "  %s: compiled, except for these parts, which use the slower fallback validator:", p.Half)
		}
		for _, step := range p.Left {
			escape.Linef(out, "    %s#%s: %s", step.Document, step.Pointer, step.Reason)
		}
	}
	return out.Flush()
}
