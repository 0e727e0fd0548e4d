package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/app/platform"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/output/escape"
)

// FleetOptions configure [RunFleet]. Dir is the platform group's repository.
type FleetOptions struct {
	Options
	Reports         string // the folder that has the last reports, and gets the new ones
	DownloadModules bool   // of Go code; without them, lint is incomplete

	BrokerTimeout time.Duration // for reading all consumer groups; two minutes if zero
	Progress      io.Writer     // gets a line before each clone and each check; may be nil
}

// A fleet is the state of one run over the clones.
type fleet struct {
	projects  map[string]platform.Project // by their folder on disk
	producers map[string]*config.Config   // of the repositories with schemas, by name
	evidence  map[string]kept             // by project; see keptFile
	progress  io.Writer                   // may be nil
}

// announce writes the line of progress for the repository at an index.
func (f *fleet) announce(step, name string, index, total int) {
	if f.progress != nil {
		escape.Linef(f.progress, "%s %s (%d of %d)", step, name, index+1, total)
	}
}

// RunFleet clones and checks the repositories in fleet.yaml, and writes the reports. A repository
// that cannot be read is in the reports as such, and in the error. The dashboard is nil
// unless the reports were written.
func RunFleet(ctx context.Context, o FleetOptions) (*dashboard.Dashboard, error) {
	members, err := platform.Members(o.path("."))
	if err != nil {
		return nil, err
	}
	last, err := platform.LastReport(o.path(o.Reports))
	if err != nil {
		return nil, err
	}
	o.ConfigFile = cmp.Or(o.ConfigFile, platform.PolicyFile)
	o.Offline = true // a repository must not choose where the job's credentials go
	o.fleet = &fleet{projects: map[string]platform.Project{}, producers: map[string]*config.Config{}, progress: o.Progress}
	if o.fleet.evidence, err = readKept(o.path(o.Reports)); err != nil {
		return nil, err
	}
	if _, err := readGroup(ctx, nil, o.Options); err != nil { // a mistake shows before the slow clones
		return nil, err
	}
	cluster, err := platform.ReadCluster(o.path("."), o.path(o.ConfigFile))
	if err != nil {
		return nil, err
	}

	folder, err := os.MkdirTemp("", "evctl-fleet-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)
	clones, unread, cloneFailure := o.cloneAll(ctx, members, folder)
	d, checkFailure := Gather(ctx, clones, o.Options)
	if len(d.Repositories) < len(clones) {
		return nil, checkFailure
	}
	d.Repositories = append(unread, d.Repositories...)
	keepLastKnown(&d, &last)
	keepAdoption(&d, &last)
	o.fleet.noteDetached(&d)
	joinFailure := o.fleet.joinConsumers(ctx, &d)
	groups, brokerFailure := cluster.Groups(ctx, last.ConsumerGroups, string(d.Day), cmp.Or(o.BrokerTimeout, platform.BrokerTimeout))
	d.ConsumerGroups = groups
	if last.Day != "" {
		d.AddTrend(last)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err := writeJSON(filepath.Join(o.path(o.Reports), keptFile), o.fleet.evidence); err != nil {
		return nil, err
	}
	if err := platform.WriteReports(o.path(o.Reports), &d); err != nil {
		return nil, err
	}
	return &d, errors.Join(cloneFailure, checkFailure, joinFailure, brokerFailure)
}

func (o FleetOptions) cloneAll(ctx context.Context, members []platform.Member, folder string) (clones []string, unread []dashboard.Repository, failure error) {
	for i, m := range members {
		o.fleet.announce("cloning", m.Name, i, len(members))
		clone := filepath.Join(folder, strconv.Itoa(i), path.Base(m.Name))
		if err := git.Clone(ctx, o.path("."), m.Address, clone); err != nil {
			unread = append(unread, dashboard.Repository{Name: m.Name, Owner: m.Owner, Families: []report.Family{}, Unjudged: err.Error(), ConsumersUnread: true})
			failure = errors.Join(failure, fmt.Errorf("%s: %w", m.Name, err))
			continue
		}
		if o.DownloadModules {
			if err := platform.DownloadModules(ctx, clone); err != nil {
				failure = errors.Join(failure, fmt.Errorf("%s: %w", m.Name, err))
			}
		}
		for _, project := range m.Projects(clone) {
			dir := filepath.Join(clone, project.Folder)
			o.fleet.projects[dir] = project
			clones = append(clones, dir)
		}
	}
	return clones, unread, failure
}

// enrol makes a repository's consumers those of the contracts in its clone, also in folders with a
// configuration of their own. The other places are other members, or this fleet's last report.
func (f *fleet) enrol(ctx context.Context, s *source) {
	configured := len(s.config.Consumers)
	s.config.Consumers = slices.DeleteFunc(s.config.Consumers, func(place string) bool {
		info, err := fs.Stat(s.files, place)
		return err != nil || !info.IsDir()
	})
	s.lacksLists = len(s.config.Consumers) < configured
	own, _ := services.Files(s.config, s.files) // the check reports an error
	all, _ := contracts.FilesBelow(s.files, ".")
	for _, file := range all {
		if folder := path.Dir(file); folder != "." && !slices.Contains(own, file) {
			s.config.Consumers = append(s.config.Consumers, folder)
		}
	}
	if s.config.HasPlaces() || !sources.Layout(s.config).Provisional && sources.HasLocal(ctx, s.config) {
		f.producers[s.name] = s.config
	}
}
