package publish

import (
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/rules"
)

// Breaks are the accepted breaks of a repository. A remote registry knows nothing of them.
type Breaks []*accepted.Entry

// covering adds to each entry the findings that it covers today. After a rebase or a rename,
// these have other versions or another subject than the entry's own records.
func (b Breaks) covering(found []evctl.Finding) Breaks {
	covered := map[string][]evctl.Finding{}
	for _, f := range found {
		if f.Accepted != nil {
			covered[f.Accepted.ID] = append(covered[f.Accepted.ID], f)
		}
	}
	for _, e := range b {
		e.Records = append(e.Records, accepted.RecordsOf(covered[e.ID])...)
	}
	return b
}

// Entry returns the id of an entry in force with a record of the subject that fits, or "".
func (b Breaks) Entry(subject string, fits func(accepted.Record) bool) string {
	for _, e := range b {
		inForce := e.Decision == "" || e.Decision == exceptions.Approved
		if inForce && slices.ContainsFunc(e.Records, func(r accepted.Record) bool { return r.Subject == subject && fits(r) }) {
			return e.ID
		}
	}
	return ""
}

// Since returns the id of an entry that accepts an incompatibility with a version of the
// subject, or with a later one, or "".
func (b Breaks) Since(subject string, version int) string {
	return b.Entry(subject, func(r accepted.Record) bool {
		return strings.HasPrefix(r.Rule, "compat/") && slices.ContainsFunc(r.Breaks, func(v int) bool { return v >= version })
	})
}

// Edit returns the id of an entry that accepts the edit or removal of a version, or "".
func (b Breaks) Edit(subject string, version int) string {
	return b.Entry(subject, func(r accepted.Record) bool {
		return (r.Rule == rules.VersionImmutable.ID || r.Rule == rules.VersionRemoved.ID) && slices.Contains(r.Breaks, version)
	})
}

// An Obstacle is an accepted break among the versions that a remote registry compares a
// new version with.
type Obstacle struct {
	ID    string     // of the entry
	Mode  evctl.Mode // of the subject in the registry
	Level string     // the registry's name for Mode
}

// Lifted reports whether the registry's mode lets every version in.
func (o *Obstacle) Lifted() bool { return len(o.Mode.Directions()) == 0 }

// Obstacle returns what stands in the way of a subject's next version, or nil. local and
// registered are the subject's versions in the repository and in the registry.
func (b Breaks) Obstacle(ctx context.Context, remote sources.Remote, subject string, local, registered []*evctl.Schema) (*Obstacle, error) {
	if len(registered) == 0 || b.Since(subject, 0) == "" {
		return nil, nil
	}
	o, err := obstacleAt(ctx, remote, subject)
	if o == nil {
		return nil, err
	}
	oldest := registered[len(registered)-1]
	if o.Lifted() { // the level before may have been transitive
		oldest = registered[0]
	} else if o.Mode.All {
		checkpoint, err := sources.Checkpoint(ctx, remote, subject)
		if err != nil {
			return nil, err
		}
		if at := slices.IndexFunc(registered, func(v *evctl.Schema) bool { return v.Version >= checkpoint }); at >= 0 {
			oldest = registered[at]
		}
	}
	number := 0 // a version that was edited or removed here may be older than any break
	if same := new(matcher).find(ctx, local, oldest); same != nil {
		number = same.Version
	}
	if o.ID = b.Since(subject, number); o.ID == "" {
		return nil, nil
	}
	return o, nil
}

// obstacleAt returns an obstacle without an entry, or nil if the subject has no mode that evctl knows.
func obstacleAt(ctx context.Context, remote sources.Remote, subject string) (*Obstacle, error) {
	mode, level, err := remote.Mode(ctx, subject)
	switch {
	case err == nil:
		return &Obstacle{Mode: mode, Level: level}, nil
	case sources.IsNoMode(err) || level != "":
		return nil, nil
	}
	return nil, err
}
