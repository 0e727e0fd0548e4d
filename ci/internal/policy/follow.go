package policy

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/text/password"
)

// A Group holds what the fleet's list says of the platform group. What is unset is left to the repository.
type Group struct {
	Approvers []string
	Adopted   string
	Calendar  *exceptions.Calendar
}

var errUnasked = errors.New("the hook and --offline skip the list")

// readGroup reads the list that org.follow names on the base branch. A list that cannot be read is an error,
// except for a change that stops following that list: such a change is a loosening, and the only way out.
func (p *Policy) readGroup(ctx context.Context, c *change.Change, o Options) error {
	_, approved := p.approvedState(c)
	base := p.overrides.on(approved)
	list := base.Org.Follow
	if list == "" {
		return nil
	}
	base.Root, base.Contracts, base.Consumers = p.Config.Root, nil, []string{list}
	group, err := fetchGroup(ctx, consumers.Sources{Config: base, Files: c.Base.Files, Offline: o.Offline, Tolerant: c.Staged})
	if err == nil {
		p.Group = group
		return nil
	}
	err = password.HideIn(err, list)
	if errors.Is(err, errUnasked) || list != p.Config.Org.Follow {
		p.Notes = append(p.Notes, fmt.Sprintf("the group's approvers and dates were not read, so those in %s count: %v", base.File, err))
		return nil
	}
	return sources.WithOfflineHint(fmt.Errorf("read the group's approvers and dates for org.follow: %w", err))
}

func fetchGroup(ctx context.Context, from consumers.Sources) (g Group, _ error) {
	declared, err := consumers.Read(ctx, from)
	if err != nil {
		return g, err
	}
	if len(declared.Lists) == 0 {
		return g, errUnasked
	}
	var list struct{ Group *dashboard.Policy }
	if err := json.Unmarshal(declared.Lists[0], &list); err != nil {
		return g, err
	}
	if list.Group == nil {
		return g, errors.New("the list has no settings of the group: name the consumers.json of a current evctl fleet run")
	}
	g.Approvers, g.Adopted = list.Group.Approvers, string(list.Group.Adopted)
	if _, err := dashboard.ParseDay(g.Adopted); g.Adopted != "" && err != nil {
		return g, err
	}
	if list.Group.Calendar == "" {
		return g, nil
	}
	calendar, err := exceptions.ParseCalendar("group.calendarText", []byte(list.Group.CalendarText))
	if list.Group.CalendarText == "" {
		err = errors.New("the list lacks the group's calendar: upgrade evctl in the fleet's job")
	}
	g.Calendar = &calendar
	return g, err
}

// under fills what the caller has left unset with the group's settings.
func (o Options) under(g Group) Options {
	if len(o.Approvers) == 0 {
		o.Approvers = g.Approvers
	}
	o.Calendar = cmp.Or(o.Calendar, g.Calendar)
	return o
}

// takeAdoption makes the group's day of adoption an override, so that the day holds on both sides of the change.
func (p *Policy) takeAdoption() {
	if p.Group.Adopted == "" {
		return
	}
	if p.overrides == nil {
		p.overrides = overrides{}
	}
	p.overrides["org.adopted"] = reflect.ValueOf(p.Group.Adopted)
	p.Config = new(*p.Config)
	p.Config.Org.Adopted = p.Group.Adopted
}
