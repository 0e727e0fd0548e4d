package policy

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
	"github.com/evctl/evctl/internal/text/password"
)

// A Group holds what the fleet's list says of the platform group. What is unset is left to the repository.
type Group struct {
	Approvers []string
	Adopted   string
	Calendar  *exceptions.Calendar
	Limits    exceptionfile.Limits
	Err       error // why the list could not be read; a verdict that depends on the group must fail with it
}

var errUnasked = errors.New("the hook and --offline skip the list")

// readGroup sets p.Group: the caller's settings, and for the rest those of the list that the base branch follows.
func (p *Policy) readGroup(ctx context.Context, c *change.Change, o Options) {
	p.Group = p.followedGroup(ctx, c, o)
	if len(o.Approvers) > 0 {
		p.Group.Approvers = o.Approvers
	}
	p.Group.Calendar = cmp.Or(o.Calendar, p.Group.Calendar)
}

// followedGroup reads the list that org.follow names on the base branch. A list that cannot be read sets Err,
// except for a change that stops following that list: such a change is a loosening, and the only way out.
func (p *Policy) followedGroup(ctx context.Context, c *change.Change, o Options) Group {
	_, approved := p.approvedState(c)
	base := p.overrides.on(approved)
	list := base.Org.Follow
	if list == "" {
		return Group{}
	}
	group, err := fetchGroup(ctx, p.listSources(c, *base, list, o))
	if err == nil {
		return group
	}
	err = password.HideIn(err, list)
	p.Notes = append(p.Notes, fmt.Sprintf("the group's approvers and dates were not read, so those in %s count: %v", base.File, err))
	if errors.Is(err, errUnasked) || list != p.Config.Org.Follow {
		return Group{}
	}
	return Group{Err: sources.WithOfflineHint(fmt.Errorf("read the group's approvers and dates for org.follow: %w", err))}
}

// readJoined sets p.joined if the change first sets org.follow, and to a list that the base branch has under consumers.
// The hook asks no address, and leaves that list to the pull request's check.
func (p *Policy) readJoined(ctx context.Context, c *change.Change, o Options) {
	list := p.Config.Org.Follow
	startsFollowing := p.Base != nil && p.Base.Org.Follow == "" && list != ""
	if !startsFollowing || len(p.Base.Org.Approvers) == 0 || !slices.Contains(p.Base.Consumers, list) {
		return
	}
	group, err := fetchGroup(ctx, p.listSources(c, *p.Base, list, o))
	if err != nil {
		p.Notes = append(p.Notes, fmt.Sprintf("the list in org.follow was not compared with the base branch's approvers and dates: %v", password.HideIn(err, list)))
	}
	if err == nil || c.Staged && errors.Is(err, errUnasked) {
		p.joined = &group
	}
}

// followDirection is the direction of org.follow. A list that was not read may name anybody.
func (p *Policy) followDirection(c *change.Change, was, is any) (out []loosening) {
	switch {
	case len(p.Base.Org.Approvers) == 0:
		return nil // the first approvers are allowed
	case p.joined == nil:
		return changed(c, was, is)
	}
	if len(p.joined.Approvers) > 0 {
		out = approversDirection(c, p.Base.Org.Approvers, p.joined.Approvers)
	}
	if p.joined.Adopted != "" {
		out = append(out, laterAdoption(c, p.Base.Org.Adopted, p.joined.Adopted)...)
	}
	return out
}

// listSources returns the sources that hold one list alone.
func (p *Policy) listSources(c *change.Change, base config.Config, list string, o Options) consumers.Sources {
	base.Root, base.Contracts, base.Consumers = p.Config.Root, nil, []string{list}
	return consumers.Sources{Config: &base, Files: c.Base.Files, Offline: o.Offline, Tolerant: c.Staged}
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
	g.Limits = exceptionfile.Limits{MaxDays: list.Group.MaxExceptionDays, NeedsURL: list.Group.RequireExceptionURL}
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
