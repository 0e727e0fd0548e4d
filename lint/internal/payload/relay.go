package payload

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// isRelayed reports whether bytes come from the row of an outbox. Their payload is recorded at the insert.
func (q query) isRelayed(bytes trace.Value) bool {
	return !slices.ContainsFunc(contentOrigins(q.walk, bytes), func(origin trace.Value) bool { return !q.isOutboxColumn(origin) })
}

func (c *collector) isOutboxColumn(origin trace.Value) bool {
	if origin.Lost { // as after a channel, where only the name of the row's type is left
		return strings.Contains(strings.ToLower(origin.Last().At.Def().Key), "outbox")
	}
	// The result of any other call, such as an encoder, is a new payload.
	isColumn := origin.Def().Op == lineage.After || origin.Def().Op == lineage.Result && origin.InField()
	return isColumn && slices.ContainsFunc(slices.Collect(origin.Stack()), func(at trace.Ref) bool { return at.DependsOn(c.readsOutbox) })
}

// readsOutbox reports whether a call selects or claims the rows of an outbox.
func (c *collector) readsOutbox(call trace.Ref) bool {
	return call.Site() != nil && slices.ContainsFunc(call.Site().Effects, func(e *link.Effect) bool {
		isOutbox := c.outboxTables[e.Table] || strings.Contains(e.Table, "outbox")
		return e.Kind == catalog.Read && isOutbox || e.Kind == catalog.Outbox && e.Verb != sqltext.Insert
	})
}
