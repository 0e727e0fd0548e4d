package envelope

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
)

// check validates what open has returned, and finds all faults against the closest of the topic's subjects.
func (r *recordReader) check(ctx context.Context, file string, text []byte, h *wireHeader) (result, error) {
	closest, err := r.checkReviewed(ctx, file, text, h)
	for _, rule := range r.rule.others {
		if err != nil || len(closest.findings) == 0 {
			break
		}
		var found result
		if found, err = r.withRule(rule).checkReviewed(ctx, file, text, h); slices.Compare(found.distance(), closest.distance()) < 0 {
			closest, found = found, closest
		}
		if closest.fails() && found.missingSchema.name.Format == wire.Bare { // a subject that is not loaded may accept the record
			closest.missingSchema = cmp.Or(closest.missingSchema, found.missingSchema)
		}
	}
	return closest, err
}

// distance orders the results of one record. Another schema or format weighs most, then the
// fields and constants that tell types apart, then wrong values.
func (r *result) distance() []int {
	var schemas, fields, values int
	for _, f := range r.findings {
		switch {
		case f.Severity < evctl.Error:
		case f.Rule == rules.PayloadUnknownField.ID, missingMember(f) != "", strings.HasPrefix(f.Key, "const "):
			fields++
		case f.Rule == rules.PayloadValid.ID, f.Rule == rules.PayloadLogicalValue.ID:
			values++
		default:
			schemas++
		}
	}
	return []int{schemas, fields, values, len(r.findings), -r.faultOffset}
}
