package deadletters

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/output/escape"
)

// A Change is a replay, a force or a discard.
type Change struct {
	Selection
	Action string
	Why    string // of a discard
	DryRun bool
}

// An outcome is what became of one dead letter.
type outcome struct {
	// Result is applied, discarded, already_discarded, gone or failed; in a dry run, planned or failed.
	Result string   `json:"result"`
	Detail string   `json:"detail,omitzero"`
	Letter letter   `json:"dead_letter"`
	Copies []letter `json:"copies,omitempty"` // discarded with the letter
	Next   *letter  `json:"held_up_by,omitzero"`
}

// Change acts on each chosen dead letter, prints its outcome at once, and goes on after one that
// fails. It reports whether none failed, and no replay or force left its aggregate held up.
func (c *Client) Change(ctx context.Context, change Change, o Output) (clean bool, err error) {
	if change.Action == "discard" && !change.DryRun && strings.TrimSpace(change.Why) == "" {
		return false, usage.Errorf(`add --reason "TEXT"; it is recorded with your name, and is the reason in the quarantine entry`, "a discard needs a reason")
	}
	letters, err := c.choose(ctx, change.Selection, "open")
	if err != nil {
		return false, err
	}
	if change.Action == "discard" { // the discard of the event before a parked one would apply the parked one
		isParked := func(l letter) bool { return l.Status == "parked" }
		parked := slices.DeleteFunc(slices.Clone(letters), func(l letter) bool { return !isParked(l) })
		// The last goes first, since a parked copy takes the event at the head of its queue with it.
		slices.SortFunc(parked, func(a, b letter) int {
			return cmp.Or(cmp.Compare(b.Epoch, a.Epoch), cmp.Compare(b.Version, a.Version), cmp.Compare(b.ID, a.ID))
		})
		letters = append(parked, slices.DeleteFunc(letters, isParked)...)
	}
	var copies map[identity][]letter
	if change.Action == "discard" && change.DryRun {
		if copies, err = c.queued(ctx, change.Consumer); err != nil {
			return false, err
		}
	}
	failed, heldUp, printed := 0, map[[3]string]bool{}, entries{}
	for i, l := range letters {
		result := plan(change.Action, l)
		if result.Result == "planned" {
			result.Copies = slices.DeleteFunc(slices.Clone(copies[l.identity()]), func(c letter) bool { return c.ID == l.ID })
		}
		if !change.DryRun {
			if result, err = c.apply(ctx, change, l); err != nil {
				escape.Linef(o.Notes, "stopped at dead letter %d, after %d of %d. The service finishes a request that it has received; repeat the command for the rest.", l.ID, i, len(letters))
				if change.Action == "discard" {
					fmt.Fprintf(o.Notes, "Add the id %d then, to get its quarantine entry.\n", l.ID)
				}
				return false, err
			}
		}
		if err := o.print(change, result, printed); err != nil { // an entry that is lost stops further discards
			return false, err
		}
		if aggregate := [3]string{l.Consumer, l.AggregateType, l.AggregateID}; result.Result == "failed" {
			failed++
		} else if result.Next != nil && change.Action != "discard" {
			heldUp[aggregate] = true
		} else {
			delete(heldUp, aggregate)
		}
	}
	if change.DryRun {
		fmt.Fprintf(o.Notes, "dry run: %d chosen, of which %d would be refused; nothing was changed\n", len(letters), failed)
	} else if len(letters) > 1 {
		fmt.Fprintf(o.Notes, "%d chosen, %d failed\n", len(letters), failed)
	}
	return failed+len(heldUp) == 0, nil
}

// An identity is what the copies of an event have in common.
type identity struct {
	consumer, event, kind, aggregate string
	epoch, version                   int64
}

func (l letter) identity() identity {
	return identity{l.Consumer, l.EventID, l.AggregateType, l.AggregateID, l.Epoch, l.Version}
}

// queued returns the letters that a discard of their copy takes with it.
func (c *Client) queued(ctx context.Context, consumer string) (map[identity][]letter, error) {
	open, err := c.list(ctx, consumer, "open")
	queued := map[identity][]letter{}
	for _, l := range open {
		if l.EventID != "" && slices.Contains([]string{"dead", "retrying", "gap", "parked"}, l.Status) {
			queued[l.identity()] = append(queued[l.identity()], l)
		}
	}
	return queued, err
}

// plan knows only the statuses that an action never resolves. A dry run does not call the handler.
func plan(action string, l letter) outcome {
	resolves := map[string][]string{"replay": {"dead", "retrying", "gap", "parked"}, "force": {"gap", "stale", "dead"}}[action]
	switch {
	case l.Discard != nil && action == "discard":
		return outcome{Result: "already_discarded", Letter: l}
	case l.Discard != nil:
		return outcome{Result: "failed", Detail: "it was discarded " + l.discardText(), Letter: l}
	case action == "force" && l.Status == "stale" && l.CorrectedBy != "":
		return outcome{Result: "failed", Detail: "its correction " + l.CorrectedBy + " is applied in its place", Letter: l}
	case action != "discard" && !slices.Contains(resolves, l.Status):
		return outcome{Result: "failed", Detail: fmt.Sprintf("a %s does not resolve the status %s", action, l.Status), Letter: l}
	}
	detail := fmt.Sprintf("would %s it (%s, %d parked behind it)", action, l.Status, l.ParkedBehindIt)
	switch {
	case l.CorrectedBy != "":
		detail += "; its correction is " + l.CorrectedBy
	case action == "force" && l.Status == "dead":
		detail += ", but only if it has the id of another event"
	case action == "replay" && (l.Status == "gap" || l.Status == "parked"):
		detail += ", but only after the versions before it"
	}
	return outcome{Result: "planned", Detail: detail + "; reason: " + l.Reason, Letter: l}
}

func (c *Client) apply(ctx context.Context, change Change, l letter) (result outcome, err error) {
	err = c.call(ctx, fmt.Sprintf("%d/%s", l.ID, change.Action), url.Values{"consumer": {l.Consumer}}, map[string]string{"why": change.Why},
		&result, func() bool { return result.Letter.ID == l.ID })
	switch p, own := err.(*problem); {
	case !own:
		return result, err
	case p.Code == "not_found" && change.Action == "discard":
		return outcome{Result: "failed", Detail: "it was applied or quarantined meanwhile: check its effect", Letter: l}, nil
	case p.Code == "not_found":
		return outcome{Result: "gone", Detail: "it was applied or quarantined meanwhile", Letter: l}, nil
	default:
		return outcome{Result: "failed", Detail: p.Detail, Letter: l}, nil
	}
}

// print keeps the data of a discard to its quarantine entries, so that they can be appended to the list.
func (o Output) print(change Change, r outcome, printed entries) error {
	l, w := r.Letter, o.Data
	if l.Discard != nil && !l.Discard.Recorded {
		fmt.Fprintln(o.Notes, "warning: the discard was made without migration inbox/0003, or without the right to use inbox_discards, so it is known only until its row is pruned")
	}
	if o.Format == "json" {
		return o.json(r)
	}
	var err error
	if change.Action == "discard" && !change.DryRun {
		err = printed.add(o.Data, l)
		w = o.Notes
	}
	line := fmt.Sprintf("%s %d, %s: %s", l.Consumer, l.ID, l.place(), strings.ReplaceAll(r.Result, "_", " "))
	if r.Detail != "" {
		line += ": " + brief(r.Detail)
	} else if l.Discard != nil {
		line += " " + l.discardText()
	}
	escape.Linef(w, "%s", line)
	if r.Detail == "" && l.Discard != nil && !l.Discard.Quarantine {
		fmt.Fprintln(w, "  no quarantine entry:", noEntry)
	}
	for _, c := range r.Copies {
		escape.Linef(w, "  dead letter %d (%s) is the same event in other bytes, and a discard takes both", c.ID, c.Status)
	}
	inTurn := func(l letter) bool { return l.Status == "dead" || l.Status == "retrying" }
	if r.Result == "discarded" && (l.Status == "parked" || l.Status == "gap") && !slices.ContainsFunc(r.Copies, inTurn) {
		fmt.Fprintln(w, "  its version does not count as applied: if the aggregate's next event becomes a gap, force that event")
	}
	if n := r.Next; n != nil {
		escape.Linef(w, "  the aggregate now waits for dead letter %d (%s): %s", n.ID, n.Status, brief(n.Reason))
	}
	return err
}
