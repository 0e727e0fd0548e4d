package catalog

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/registry/server/internal/schematext"
)

// reserved returns the field names that the metadata forbids.
func (m *Metadata) reserved() map[string]bool {
	list, _ := m.property("confluent:reserved")
	names := map[string]bool{}
	for name := range strings.SplitSeq(list, ",") {
		if name = strings.TrimSpace(name); name != "" {
			names[name] = true
		}
	}
	return names
}

// verdict judges a proposal. With the setting validateFields it also refuses one that uses
// a reserved field name, or that drops a name which the previous version reserved.
func (c *Catalog) verdict(ctx context.Context, p *proposal) (Verdict, error) {
	if err := c.current(ctx); err != nil { // a verdict on a part of the history would be no verdict
		return Verdict{}, err
	}
	history := p.history()
	v, err := c.judge(ctx, history, p.source, p.config)
	if HasCode(err, CodeInvalidSchema) && c.changesNothing(ctx, p) {
		v, err = Verdict{Compatible: true, Level: p.config.Level, Messages: []string{}}, nil
	}
	if err != nil || p.config.ValidateFields == nil || !*p.config.ValidateFields {
		return v, err
	}
	fields, err := schematext.Fields(ctx, p.source)
	if err != nil {
		return Verdict{}, textError(err)
	}
	reserved := p.content.Metadata.reserved()
	for _, name := range fields {
		if reserved[name] {
			v.Messages = append(v.Messages, fmt.Sprintf("The new schema has a field that conflicts with the reserved field %s", name))
		}
	}
	if len(history) > 0 {
		for _, name := range slices.Sorted(maps.Keys(history[len(history)-1].Metadata.reserved())) {
			if !reserved[name] {
				v.Messages = append(v.Messages, fmt.Sprintf("The new schema has reserved field %s removed from its metadata", name))
			}
		}
	}
	v.Compatible = len(v.Messages) == 0
	return v, nil
}
