package ci

import (
	"cmp"
	"context"

	"github.com/evctl/evctl/ci/internal/policy"
)

// Follow returns the options under the platform group's approvers, day of adoption and calendar, if both the
// configuration and the base branch have org.follow. The result's Config is a copy with the first two.
// [Run] and [Services] follow the group by themselves.
func Follow(ctx context.Context, o Options) (Options, error) {
	o, err := o.resolved()
	if err != nil || o.Config.Org.Follow == "" {
		return o, err
	}
	c, err := o.openChange(ctx)
	if err != nil {
		return o, publicError(err)
	}
	defer c.Repo.Close()
	p, err := policy.Read(ctx, c, o.Config, o.policy())
	if err != nil {
		return o, publicError(err)
	}
	o.Approvers, o.Calendar = p.Group.Approvers, p.Group.Calendar
	o.Config = new(*o.Config)
	org := &o.Config.Org
	org.Approvers = o.policy().ApproversOf(o.Config)
	org.Adopted = cmp.Or(p.Group.Adopted, org.Adopted)
	org.Follow = "" // the list is read
	return o, nil
}
