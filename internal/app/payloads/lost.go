package payloads

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/rules"
)

// CheckLost adds a warning to a partial result for each name of the schema that only the former code wrote.
// The events stay valid, so no other check notices that consumers lose the field.
func (c *Checker) CheckLost(ctx context.Context, r Result, former, current []codefacts.Payload) Result {
	p := r.Payload
	views := c.versions(ctx, &r, p.Events[0])
	var written []string
	for _, before := range former {
		if !before.Declared || before.Consumer || !slices.ContainsFunc(before.Events, r.IsAbout) {
			continue
		}
		hasType := func(other codefacts.Payload) bool { return eventType(other) == eventType(before) }
		mayBeRenamed := !slices.ContainsFunc(current, hasType)
		if hasType(p) {
			written = compare(before, views).present
			break
		} else if mayBeRenamed {
			written = append(written, compare(before, views).present...)
		}
	}
	remedy := "keep writing the field, or remove the field in " + c.nextFile(views[len(views)-1].schema)
	if p.Version > 0 {
		remedy += ", and name the new version in //evctl:event"
	}
	now := compare(p, views)
	for _, at := range now.absent {
		if slices.Contains(written, at.path) {
			message := fmt.Sprintf("%s no longer writes %s, which %s still has and consumers may read", at.name, at.path, now.against)
			r.add(rules.PayloadMismatch, at, "lost", message, remedy).Severity = evctl.Warning
		}
	}
	return r
}
