package deadletters

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/wrap"
	"github.com/evctl/evctl/internal/rfc/quarantine"
)

// An Output is where and how a command prints.
type Output struct {
	Data, Notes io.Writer
	Format      string // text, json, or for discarded letters quarantine
}

func (o Output) json(value any) error {
	text, err := json.Marshal(value)
	if err == nil {
		_, err = fmt.Fprintln(wrap.Raw(o.Data), escape.JSON(string(text)))
	}
	return err
}

// List prints the groups of the open dead letters, or the letters of a selection, or the discarded ones.
func (c *Client) List(ctx context.Context, s Selection, discarded bool, o Output) (err error) {
	status := "open"
	if discarded {
		status = "discarded"
	} else if o.Format == "quarantine" {
		return usage.Errorf("add --discarded", "only a discarded dead letter has a quarantine entry")
	}
	var letters []letter
	if len(s.Targets) > 0 {
		letters, err = c.choose(ctx, s, status)
	} else {
		letters, err = c.list(ctx, s.Consumer, status)
	}
	grouped := len(s.Targets) == 0 && !discarded
	table := wrap.NewTable(o.Data)
	switch {
	case err != nil:
		return err
	case o.Format == "json" && grouped:
		return o.json(map[string]any{"groups": groupsOf(letters)})
	case o.Format == "json":
		return o.json(map[string]any{"dead_letters": append([]letter{}, letters...)})
	case len(letters) == 0:
		fmt.Fprintf(o.Notes, "no %s dead letters\n", status)
	case o.Format == "quarantine":
		return o.quarantine(letters)
	case grouped:
		escape.Row(table, "GROUP", "CONSUMER", "STATUS", "COUNT", "BEHIND", "FIRST ID", "SINCE", "REASON")
		for _, g := range groupsOf(letters) {
			escape.Row(table, g.Name, g.Consumer, g.Status, g.Count, g.ParkedBehindIt, g.Letters[0].ID, stamp(g.FirstSeen), brief(g.Reason))
		}
	default:
		escape.Row(table, "ID", "CONSUMER", "STATUS", "EVENT", "BEHIND", "REASON")
		for _, l := range letters {
			reason := brief(l.Reason)
			if l.Discard != nil {
				reason = "discarded " + l.discardText()
			}
			escape.Row(table, l.ID, l.Consumer, l.Status, l.place(), l.ParkedBehindIt, reason)
		}
	}
	return table.Flush()
}

const noEntry = "the record has no event id, its id or version is that of an applied or waiting event, or an older release has discarded it"

// quarantine prints the entries of the letters, and names those that have none.
func (o Output) quarantine(letters []letter) error {
	printed, missing := entries{}, false
	for _, l := range letters {
		if l.entry() == "" {
			missing = true
			escape.Linef(o.Notes, "no quarantine entry for %s %d, %s, event id %s", l.Consumer, l.ID, l.place(), cmp.Or(l.EventID, "unknown"))
		} else if err := printed.add(o.Data, l); err != nil {
			return err
		}
	}
	if missing {
		fmt.Fprintf(o.Notes, "There is no entry if %s. A replay sends such an event again: list it by hand, unless an applied event has its id.\n", noEntry)
	}
	return nil
}

// entries are the quarantine entries that a command has printed. The copies of an event share one.
type entries map[string]bool

func (e entries) add(w io.Writer, l letter) (err error) {
	if entry := l.entry(); entry != "" && !e[entry] {
		e[entry] = true
		_, err = io.WriteString(wrap.Raw(w), entry)
	}
	return err
}

// Show prints one dead letter with its bytes, or the record of its discard.
func (c *Client) Show(ctx context.Context, consumer, target string, o Output) error {
	id, err := strconv.ParseInt(target, 10, 64)
	if err != nil || id < 1 {
		return usage.Errorf(listHint, "%q is not the id of a dead letter", target)
	}
	l, err := c.get(ctx, consumer, id)
	if err != nil {
		return err
	} else if o.Format == "json" {
		return o.json(l)
	}
	field := func(name, value string) {
		for line := range strings.Lines(value) { // the indent keeps a line of a value from passing for a field
			escape.Linef(wrap.Raw(o.Data), "%-13s %s", name, strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "  "))
			name = ""
		}
	}
	field("dead letter", fmt.Sprintf("%d of %s", l.ID, l.Consumer))
	if l.Discard != nil {
		field("discarded", l.discardText())
	}
	field("status", l.Status)
	field("event", l.place())
	field("event id", l.EventID)
	if l.Origin != nil {
		field("origin", fmt.Sprintf("topic %s, partition %d, offset %d", l.Origin.Topic, l.Origin.Partition, l.Origin.Offset))
	} else {
		field("origin", "unknown: stored without migration inbox/0003, or without inbox.WithOrigin")
	}
	field("first seen", stamp(l.FirstSeen))
	field("behind it", fmt.Sprint(l.ParkedBehindIt, " parked"))
	field("corrected by", l.CorrectedBy)
	if !l.NextAttempt.IsZero() {
		field("attempts", fmt.Sprintf("%d, the next at %s", l.Attempts, stamp(l.NextAttempt)))
	}
	field("reason", l.Reason)
	field("record", string(l.Record))
	field("quarantine", l.entry())
	return nil
}

func (l letter) place() string {
	if l.AggregateType == "" {
		return "(no aggregate)"
	}
	return fmt.Sprintf("%s %q version %d epoch %d", l.AggregateType, l.AggregateID, l.Version, l.Epoch)
}

func (l letter) discardText() string {
	return fmt.Sprintf("at %s by %s: %s", stamp(l.Discard.At), cmp.Or(l.Discard.By, "the service's code"), l.why())
}

func (l letter) why() string {
	return cmp.Or(strings.TrimSpace(l.Discard.Why), "no reason was given")
}

// entry returns the letter's quarantine entry, or "" if it has none.
func (l letter) entry() string {
	if l.Discard == nil || !l.Discard.Quarantine {
		return ""
	}
	// The entry escapes control characters. This escape keeps a CI runner from reading a command.
	return strings.ReplaceAll(quarantine.Entry{EventID: l.EventID, Reason: l.why(), ReplacedBy: l.CorrectedBy}.YAML(), "##[", `#\x23[`)
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// brief returns the start of a reason's first line.
func brief(reason string) string {
	line, _, _ := strings.Cut(reason, "\n")
	if short := fmt.Sprintf("%.300s", line); len(short) < len(line) {
		return short + "…"
	}
	return line
}
