package payloads

import (
	"context"
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
)

// subjectByFields returns the subject whose fields a type has, or "". Of several such subjects, the
// one with the fewest different names wins, and a tie has no winner.
func (c *Checker) subjectByFields(ctx context.Context, typed codefacts.Payload) string {
	byDistance := map[int][]string{}
	var distances []int
	for _, subject := range c.registry.Subjects() {
		if distance, matches := c.distanceTo(ctx, typed, subject); matches {
			byDistance[distance] = append(byDistance[distance], subject)
			distances = append(distances, distance)
		}
	}
	if len(distances) == 0 {
		return ""
	}
	if nearest := byDistance[slices.Min(distances)]; len(nearest) == 1 {
		return nearest[0]
	}
	return ""
}

// distanceTo counts the names that differ between a type and the nearest matching version of a subject.
func (c *Checker) distanceTo(ctx context.Context, typed codefacts.Payload, subject string) (distance int, matches bool) {
	root, _ := typed.Resolve(typed.Shape)
	written := fieldNames(root)
	var distances []int
	for _, version := range c.outlines(ctx, subject) {
		listed := version.root.names()
		if hasRequiredNames(written, version.root) && !conflicts(typed, version.root) {
			distances = append(distances, len(written)+len(listed)-2*len(common(written, listed)))
		}
	}
	if len(distances) == 0 {
		return 0, false
	}
	return slices.Min(distances), true
}

// hasRequiredNames reports whether a type writes all required names of a schema, or all names of a schema
// that requires none. A common name such as "id" proves little, so the schema must also list at
// least two of the type's names, and more than two thirds of them.
func hasRequiredNames(written []string, schema outline) bool {
	listed := schema.names()
	shared := common(written, listed)
	if len(shared) < 2 || 3*len(shared) <= 2*len(written) {
		return false
	}
	needed := prefer(listed, schema.requires)
	return len(common(needed, written)) == len(needed)
}

// conflicts reports whether a JSON Schema has another JSON type for a field.
func conflicts(typed codefacts.Payload, schema outline) bool {
	v, isJSON := schema.(view)
	return isJSON && slices.ContainsFunc(compare(typed, []view{v}).remarks, func(r remark) bool { return r.kind == "type" })
}
