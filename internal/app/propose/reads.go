package propose

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/rfc/contracttext"
)

// A decoded event type is one that a service's code reads.
type decoded struct {
	topic string // that its subject names, if any
	keys  string // of an entry of consumes
}

// decoded returns the event types of the repository that consumers decode. An incomplete list of
// fields would hide breaks, so an event type that is not fully known gets none, which means all.
func (p *proposer) decoded(ctx context.Context, consumers []codefacts.Payload) (out []decoded) {
	if len(consumers) == 0 {
		return nil
	}
	cfg, err := config.Load(p.dir, "")
	if err != nil {
		return nil
	}
	cfg.Upstream = append(cfg.Upstream, p.upstream...)
	registry, closeRegistry, err := sources.OpenCatalog(ctx, cfg, "")
	if err != nil {
		return nil
	}
	defer func() { _ = closeRegistry() }() // it was only read
	checker := payloads.New(registry, cfg.Semantics.Evctl())
	checker.Types = registry.Types()
	reads, followed := map[string][]string{}, true
	for _, c := range consumers {
		result := checker.Check(ctx, c)
		followed = followed && result.Payload.Unknown == ""
		for _, read := range result.Reads {
			reads[read.Event] = append(reads[read.Event], strconv.Quote(read.Path))
		}
	}
	for _, event := range slices.Sorted(maps.Keys(reads)) {
		all, _ := registry.Versions(ctx, event) // the checker has read them
		var versions []string
		for _, v := range all {
			if !v.Retired {
				versions = append(versions, strconv.Itoa(v.Version))
			}
		}
		keys := fmt.Sprintf(", events: {%q: [%s]}", checker.Types.Type(event), strings.Join(versions, ", "))
		if fields := slices.Compact(slices.Sorted(slices.Values(reads[event]))); followed && !slices.Contains(fields, `""`) {
			keys += ", reads: [" + strings.Join(fields, ", ") + "]"
		}
		out = append(out, decoded{registry.Topic(event), keys})
	}
	return out
}

// addReads repeats a topic's entry for each event type that is decoded from it, since reads
// hold for all event types of an entry. The topic is the subject's, or else the only one.
func (d *draft) addReads() {
	topics := d.Consumes
	byTopic := make([][]contracttext.Entry, len(topics))
	var unplaced []contracttext.Entry
	for _, event := range d.decoded {
		i := slices.IndexFunc(topics, func(e contracttext.Entry) bool {
			return len(topics) == 1 || strings.HasPrefix(e.Text, fmt.Sprintf("- {topic: %q", event.topic))
		})
		if i < 0 {
			unplaced = append(unplaced, contracttext.Entry{Text: "- {topic: TOPIC" + event.keys + "}", Comment: "name the topic", Open: true})
			continue
		}
		entry := topics[i]
		entry.Text = strings.TrimSuffix(entry.Text, "}") + event.keys + "}"
		byTopic[i] = append(byTopic[i], entry)
	}
	d.Consumes = nil
	for i, entries := range byTopic {
		if entries == nil {
			entries = topics[i : i+1]
		}
		d.Consumes = append(d.Consumes, entries...)
	}
	d.Consumes = append(d.Consumes, unplaced...)
}
