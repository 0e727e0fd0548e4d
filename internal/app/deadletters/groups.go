package deadletters

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/app/usage"
)

const listHint = "evctl dead-letters ls URL lists the groups, and ls URL GROUP their ids"

// A group holds the dead letters of one consumer and status whose reasons differ only in ids and numbers.
// Its name is a digest of these three, so it is the same in every run.
type group struct {
	Name           string    `json:"group"`
	Consumer       string    `json:"consumer"`
	Status         string    `json:"status"`
	Reason         string    `json:"reason"`
	Count          int       `json:"count"`
	ParkedBehindIt int       `json:"parked_behind_it"`
	FirstSeen      time.Time `json:"first_seen"`
	Letters        []letter  `json:"dead_letters"`
}

// groupsOf returns the largest group first, and those that only wait for others last.
func groupsOf(letters []letter) []*group {
	word, run := regexp.MustCompile(`[\pL\pN_-]+`), regexp.MustCompile(`#(?:[.,:/+]#)+`)
	groups, byName := []*group{}, map[string]*group{}
	for _, l := range letters {
		reason, _, _ := strings.Cut(l.Reason, "\n") // a panic's stack follows
		if l.AggregateID != "" {
			reason = strings.ReplaceAll(reason, strconv.Quote(l.AggregateID), `"#"`)
		}
		reason = run.ReplaceAllString(word.ReplaceAllStringFunc(reason, func(w string) string {
			if strings.ContainsAny(w, "0123456789") || w == l.AggregateID && len(w) > 2 {
				return "#"
			}
			return w
		}), "#")
		name := fmt.Sprintf("g%.4x", sha256.Sum256(fmt.Appendf(nil, "%q %s %s", l.Consumer, l.Status, reason)))
		g := byName[name]
		if g == nil {
			g = &group{Name: name, Consumer: l.Consumer, Status: l.Status, Reason: reason, FirstSeen: l.FirstSeen}
			groups, byName[name] = append(groups, g), g
		}
		g.Letters, g.Count, g.ParkedBehindIt = append(g.Letters, l), g.Count+1, g.ParkedBehindIt+l.ParkedBehindIt
		if l.FirstSeen.Before(g.FirstSeen) {
			g.FirstSeen = l.FirstSeen
		}
	}
	rank := func(g *group) int {
		if g.Status == "parked" {
			return 0
		}
		return -g.Count
	}
	slices.SortStableFunc(groups, func(a, b *group) int { return cmp.Compare(rank(a), rank(b)) })
	return groups
}

// A Selection names dead letters.
type Selection struct {
	Consumer string   // may be empty, unless an id is given and the service has several
	Targets  []string // ids, and names of groups
}

// choose resolves all targets before anything is changed. status is that of the groups' members.
func (c *Client) choose(ctx context.Context, s Selection, status string) (chosen []letter, err error) {
	var groups []*group
	for _, target := range s.Targets {
		if id, err := strconv.ParseInt(target, 10, 64); err == nil && id > 0 {
			l, err := c.get(ctx, s.Consumer, id)
			if err != nil {
				return nil, err
			}
			l.Record = nil
			chosen = append(chosen, l)
			continue
		}
		if groups == nil {
			all, err := c.list(ctx, s.Consumer, status)
			if err != nil {
				return nil, err
			}
			groups = groupsOf(all)
		}
		i := slices.IndexFunc(groups, func(g *group) bool { return g.Name == target })
		if i < 0 {
			return nil, usage.Errorf(listHint, "no dead letter is in the group %q: all are resolved or have another reason now, or the name is wrong", target)
		}
		chosen = append(chosen, groups[i].Letters...)
	}
	slices.SortFunc(chosen, func(a, b letter) int { return cmp.Or(cmp.Compare(a.Consumer, b.Consumer), cmp.Compare(a.ID, b.ID)) })
	return slices.CompactFunc(chosen, func(a, b letter) bool { return a.Consumer == b.Consumer && a.ID == b.ID }), nil
}
