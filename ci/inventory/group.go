package inventory

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/adoption"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/platform"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
	"github.com/evctl/evctl/internal/text/password"
)

// A group is the policy of the platform group. What it does not set is left to each repository.
type group struct {
	dashboard.Policy
	file     string               // absolute
	calendar *exceptions.Calendar // nil if it names none
	standard *policy.Standard

	root      string   // of the group's repository; absolute
	addresses []string // of the group's list of consumers
}

// readGroup returns nil outside of a fleet, unless the options name a configuration with approvers,
// a day of adoption or a calendar. A relative name that is not in the working directory is one in each repository,
// and at least one must have it.
func readGroup(ctx context.Context, sources []string, o Options) (*group, error) {
	if o.ConfigFile == "" {
		return nil, nil
	}
	file, err := filepath.Abs(o.path(o.ConfigFile))
	if err == nil {
		file, err = filepath.EvalSymlinks(file)
	}
	if errors.Is(err, fs.ErrNotExist) && !filepath.IsAbs(o.ConfigFile) && slices.ContainsFunc(sources, func(source string) bool {
		_, err := os.Stat(filepath.Join(o.path(source), o.ConfigFile))
		return err == nil && isDir(o.path(source))
	}) {
		return nil, nil
	}
	var text []byte
	if err == nil {
		text, err = os.ReadFile(file)
	}
	if err != nil {
		return nil, &ci.UsageError{Err: fmt.Errorf("read the configuration %s: %w", o.ConfigFile, cause(err))}
	}
	cfg, err := config.Parse(o.ConfigFile, text)
	if err != nil {
		return nil, err
	}
	root := filepath.Dir(file)
	if repo, err := git.Open(ctx, root, git.Offline); err == nil { // paths are relative to its root
		defer repo.Close()
		root = repo.Root()
	}
	files := confined.Dir(root)
	g := &group{Policy: *policyOf(cfg, files), file: file, root: root}
	g.addresses = append(platform.ListAddresses(ctx, root), g.Follow)
	if cfg.Org.Calendar != "" {
		calendar, err := ci.Calendar(cfg, files)
		if err != nil {
			return nil, err
		}
		days, err := fs.ReadFile(files, cfg.Org.Calendar)
		if err != nil {
			return nil, err
		}
		g.calendar, g.CalendarText = &calendar, string(days)
	}
	setsOrg := len(g.Approvers) > 0 || g.Adopted != "" || g.calendar != nil
	if o.fleet == nil && !setsOrg {
		return nil, nil
	}
	if g.standard, err = policy.NewStandard(*cfg, text); err != nil {
		return nil, err
	}
	g.Warnings = g.standard.Unknown
	if o.fleet != nil { // elsewhere the file is also the configuration of repositories that have none
		g.Warnings = slices.Concat(g.Warnings, g.standard.Ignored)
	}
	return g, nil
}

func isDir(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}

func policyOf(cfg *config.Config, files fs.FS) *dashboard.Policy {
	p := &dashboard.Policy{Approvers: cfg.Org.Approvers, Adopted: dashboard.Day(cfg.Org.Adopted), Follow: withoutSecrets(cfg.Org.Follow)}
	p.MaxExceptionDays, p.RequireExceptionURL = cfg.Org.MaxExceptionDays, cfg.Org.RequireExceptionURL
	if calendar, err := ci.Calendar(cfg, files); err == nil && cfg.Org.Calendar != "" {
		p.Calendar = fmt.Sprintf("%.6x", sha256.Sum256(fmt.Append(nil, calendar)))
	}
	return p
}

// withoutSecrets keeps of an address's user and query only ref, with which GitLab names a branch.
func withoutSecrets(list string) string {
	if address, err := url.Parse(list); err == nil && address.Query().Has("ref") {
		return password.Bare(list) + "?ref=" + address.Query().Get("ref")
	}
	return password.Bare(list)
}

// configure loads a repository's configuration. The group's file takes its place only
// in the repository that holds the file, and in one that has no configuration.
func (s *source) configure(dir string) (err error) {
	g := s.group
	if g == nil {
		if err := confined.Check(dir, filepath.Join(dir, s.ConfigFile)); err != nil { // the file of each team
			return err
		}
		if s.config, err = config.Load(dir, s.ConfigFile); err == nil {
			s.policy = policyOf(s.config, s.files)
		}
		return err
	}
	file := ""
	if relative, _ := filepath.Rel(s.repo.Root(), g.file); filepath.IsLocal(relative) {
		file = g.file
	}
	if s.config, err = config.Load(dir, file); s.config != nil && s.config.File != "" && err == nil {
		s.policy = policyOf(s.config, s.files)
	} else if s.config != nil && s.config.File == "" || errors.Is(err, config.ErrNothing) {
		s.policy = &dashboard.Policy{}
		if s.fleet == nil { // a fleet's policy lies outside of every clone
			if s.config, err = config.Load(dir, g.file); err == nil {
				s.config.Org.Calendar = "" // it is not in this repository
			}
		}
	}
	if err == nil {
		s.config.Org.Follow = "" // the group's settings are at hand, and a repository must not choose what the job reads
		s.config.Org.Adopted = cmp.Or(string(g.Adopted), s.config.Org.Adopted)
	}
	return err
}

// options are those of the gate, under the group's settings.
func (s *source) options() ci.Options {
	o := ci.Options{Config: s.config, Now: s.Now, Offline: s.Offline, Cache: s.Cache, Build: s.Build}
	o.PartialConsumers = s.lacksLists
	*hidden.Of(&o) = s.evidenceOptions()
	if s.group != nil {
		o.Approvers, o.Calendar = s.group.Approvers, s.group.calendar
	}
	return o
}

// judge applies the policy to what was gathered, since a stored report was made under its repository's own.
func (g *group) judge(d *dashboard.Dashboard) {
	d.Group = &g.Policy
	for i, r := range d.Repositories {
		hasServices := slices.ContainsFunc(d.Services, func(s dashboard.Service) bool { return s.Repository == r.Name })
		d.Repositories[i].Differs = g.differences(r, hasServices)
		if r.From != "" && r.Unjudged == "" {
			d.Repositories[i].Notes = append(r.Notes, "only the org keys of a stored report are compared with the group's; pass the clone for the rest")
		} else {
			d.Repositories[i].Differs = append(d.Repositories[i].Differs, r.Differs...)
		}
	}
	for i := range d.Accepted {
		b := &d.Accepted[i]
		b.Unapproved = b.State == "approved" && g.refuses(b.Approver)
		if g.calendar != nil && b.State == "pending" && b.Day != "" {
			b.Waited = new(g.calendar.BusinessDays(b.Day.Time(), d.Day.Time()))
		}
	}
	for i := range d.Exceptions {
		e := &d.Exceptions[i]
		if g.calendar != nil && e.Filed != "" {
			e.Took = new(g.calendar.BusinessDays(e.Filed.Time(), cmp.Or(e.Decided, e.Closed, d.Day).Time()))
		}
		e.Unapproved = e.Decision == "approved" && g.refuses(e.Approver)
	}
	if g.Adopted == "" {
		return
	}
	half, full := deadlines(g.Adopted.Time())
	for _, s := range d.Services {
		if s.Money != nil {
			s.Money.Due = dashboard.DayOf(half)
		}
		if s.Mutating != nil {
			s.Mutating.Due = dashboard.DayOf(full)
		}
	}
}

// refuses reports whether somebody is known not to be an approver.
func (g *group) refuses(approver string) bool {
	return len(g.Approvers) > 0 && approver != "" && outsiders([]string{approver}, g.Approvers) != ""
}

// outsiders lists the people who are not among the approvers.
func outsiders(people, approvers []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(people), func(name string) bool {
		return exceptionfile.Approval{Approver: name}.ByOutsider(approvers) == ""
	}), ", ")
}

// ownsList reports whether a list is the group's, without reading the list.
// A path counts from a repository beside the group's, and must lead into the group's.
func (g *group) ownsList(list string) bool {
	inside := path.Join("..", filepath.Base(g.root)) + "/"
	return slices.Contains(g.addresses, list) || strings.HasPrefix(list, inside)
}

func (g *group) differences(r dashboard.Repository, hasServices bool) (lines []string) {
	own := r.Policy
	switch {
	case r.Adoption == adoption.None, r.Adoption == adoption.Lost, own == nil && r.Unjudged != "":
		return nil
	case own == nil:
		return []string{"the stored report does not tell the repository's policy; run evctl report on the repository"}
	}
	if more := outsiders(own.Approvers, g.Approvers); more != "" && len(g.Approvers) > 0 {
		lines = append(lines, "org.approvers also lists "+more)
	}
	if own.Follow != "" {
		if g.ownsList(own.Follow) {
			return lines
		}
		lines = append(lines, "org.follow is "+own.Follow+", which is not the group's list")
	}
	if less := outsiders(g.Approvers, own.Approvers); less != "" {
		lines = append(lines, "org.approvers lacks "+less)
	}
	sameDeadlines := exceptions.LatestExpiry(own.Adopted.Time()).Equal(exceptions.LatestExpiry(g.Adopted.Time()))
	if g.Adopted != "" && !sameDeadlines && (hasServices || own.Adopted != "") {
		lines = append(lines, "org.adopted is "+cmp.Or(string(own.Adopted), "not set"))
	}
	if g.Calendar != "" && own.Calendar != g.Calendar {
		lines = append(lines, "org.calendar does not have the group's business days")
	}
	if limit := g.MaxExceptionDays; limit > 0 && (own.MaxExceptionDays == 0 || own.MaxExceptionDays > limit) {
		lines = append(lines, fmt.Sprintf("org.max-exception-days is not %d or less", limit))
	}
	if g.RequireExceptionURL && !own.RequireExceptionURL {
		lines = append(lines, "org.require-exception-url is not true")
	}
	return lines
}
