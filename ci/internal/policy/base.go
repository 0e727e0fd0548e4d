package policy

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// IsEditedBy reports whether a change edits the configuration, or a file that says how subjects
// are compared, who reads them or how long their events live.
func (p *Policy) IsEditedBy(c *change.Change) bool {
	return p.ConfigChanged || c.Touches(func(file string) bool {
		return p.IsPolicyFile(file) || slices.ContainsFunc(p.Config.Consumers, func(place string) bool { return change.IsBelow(file, place) })
	})
}

// UpdatesUpstream reports whether a change edits the key upstream, or a bundle or submodule that the key lists.
func (p *Policy) UpdatesUpstream(c *change.Change) bool {
	return !slices.Equal(p.Approval.Upstream, p.Config.Upstream) || c.Touches(func(file string) bool { return change.MatchesAny(p.Config.Upstream, file) })
}

// IsPolicyFile reports whether a file holds subject settings, a contract or data of the organisation.
func (p *Policy) IsPolicyFile(file string) bool {
	name, org := discover.OwnName(file), p.Config.Org
	return name == "subject.yaml" || name == "contract.yaml" || change.MatchesAny(p.Config.Contracts, file) ||
		file == org.Topics || file == org.Replay || file == org.Quarantine
}

// changesConfig reports whether the change adds, edits or removes a configuration.
func (p *Policy) changesConfig(c *change.Change) bool {
	if !fs.ValidPath(cmp.Or(p.Config.File, ".")) {
		return false // it lies outside the repository
	}
	unstaged := c.Staged && p.Config.File != "" && !change.Exists(c.Head.Files, p.Config.File)
	target := change.LinkTarget(c.Head.Files, p.Config.File)
	return unstaged || c.Touches(func(file string) bool {
		return file == p.Config.File || file == target || discover.OwnName(file) == "evctl.yaml"
	})
}

// OfBase returns the base branch's policy, with the places that the change adds.
func (p *Policy) OfBase(c *change.Change) *Policy {
	base := cmp.Or(p.Base, p.Config)
	if p.Base == nil && p.ConfigChanged {
		base = p.defaultConfig(c)
	}
	base = p.overrides.on(base)
	cfg := p.withPlaces(c, *base)
	return &Policy{
		Config: cfg, Written: p.Written, Base: base, Approval: p.Approval,
		SubjectSettings: BaseSide,
		FormerRegistry:  cfg.Registry,
		ConfigChanged:   p.ConfigChanged,
		Exceptions:      p.Exceptions, ExceptionRun: p.ExceptionRun, Accepted: p.Accepted,
		consumers: new(consumersOnBase(c, *base)),
	}
}

// SinceRelease returns the policy with the configuration of a release in the place of the base branch's.
func (p Policy) SinceRelease(c *change.Change, release change.Snapshot) *Policy {
	then, _ := p.configIn(c, release.Files) // without one, the base branch's stays
	if then != nil {
		then.Exclude = p.PublishedLayout().Exclude
		p.Base = then
	}
	return &p
}

// BaseConsumers returns where the base branch declares its consumers.
func (p *Policy) BaseConsumers(c *change.Change) consumers.Sources {
	if p.Base == nil {
		return consumersOnBase(c, *p.defaultConfig(c))
	}
	return consumersOnBase(c, *p.Base)
}

// consumersOnBase leaves out the places that exist nowhere.
func consumersOnBase(c *change.Change, base config.Config) consumers.Sources {
	base.Consumers = slices.DeleteFunc(slices.Clone(base.Consumers), func(place string) bool {
		return !consumers.IsAddress(place) && !change.Exists(c.Base.Files, place) && !existsOnDisk(base.Path(place))
	})
	return consumers.Sources{Config: &base, Files: c.Base.Files}
}

func existsOnDisk(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// defaultConfig is the policy of a base branch without a readable configuration.
func (p *Policy) defaultConfig(c *change.Change) *config.Config {
	cfg, err := config.Parse(p.Config.File, []byte("version: 1\n"))
	if err != nil {
		cfg = config.Default()
	}
	cfg.Root, cfg.Registry.Name = p.Config.Root, p.Config.Registry.Name
	cfg.Coverage = p.Config.Coverage       // gives the subjects the same names
	cfg.Org.Adopted = p.Config.Org.Adopted // hides no failure of the change: the rollout period is for old debt only
	_ = cfg.Fill(c.Base.Files)             // where the search fails, the change's places remain
	return cfg
}

// withPlaces adds the change's inputs to the base branch's configuration, and drops the
// places that are gone, so that files may move.
func (p *Policy) withPlaces(c *change.Change, cfg config.Config) *config.Config {
	own, now := p.Config, c.Head.Files
	if cfg.Registry.Dir == "" || !change.Exists(now, path.Join(cfg.Registry.Dir, cfg.Registry.Name)) {
		cfg.Registry.Dir, cfg.Registry.Name = own.Registry.Dir, own.Registry.Name
	}
	if cfg.Registry.Dir == own.Registry.Dir && cfg.Registry.Dir != "" {
		root := path.Join(cfg.Registry.Dir, cfg.Registry.Name)
		cfg.Schemas = slices.DeleteFunc(slices.Clone(cfg.Schemas), func(l config.Layout) bool { return p.Base == nil && change.IsBelow(l.Path, root) })
	}
	cfg.Exclude = p.harmlessExcludes(c, &cfg)
	cfg.Schemas = change.Union(p.renamedPlaces(c), change.Union(cfg.Schemas, own.Schemas))
	cfg.ImportRoots = change.Union(cfg.ImportRoots, own.ImportRoots)
	cfg.External = change.Union(cfg.External, own.External)
	cfg.Upstream = change.Union(own.Upstream, cfg.Upstream)
	cfg.Envelope.Events = change.Union(cfg.Envelope.Events, own.Envelope.Events)
	cfg.Contracts = change.Union(cfg.Contracts, own.Contracts)
	cfg.Consumers = change.Union(cfg.Consumers, slices.DeleteFunc(slices.Clone(own.Consumers), func(place string) bool { return change.Exists(c.Base.Files, place) }))
	cfg.Lint.Packages = change.Union(cfg.Lint.Packages, own.Lint.Packages)
	if !change.Exists(now, cfg.Org.Topics) {
		cfg.Org.Topics = own.Org.Topics
	}
	p.joinTypes(c, &cfg)
	cfg.File, cfg.Exceptions.File = own.File, own.Exceptions.File
	return &cfg
}

// renamedPlaces returns the change's entries for renamed files. They precede the base branch's
// patterns, so that each file keeps its subject under the base branch's policy too.
func (p *Policy) renamedPlaces(c *change.Change) []config.Layout {
	renamed := slices.Collect(maps.Values(c.Moves))
	return slices.DeleteFunc(slices.Clone(p.Written.Schemas), func(l config.Layout) bool {
		return l.Subject == "" || !slices.Contains(renamed, l.Path)
	})
}

// harmlessExcludes returns the base branch's excludes, and those of the change that
// hide no published subject. These take effect at once.
func (p *Policy) harmlessExcludes(c *change.Change, base *config.Config) []string {
	kept := slices.Clone(base.Exclude)
	var published *dir.Registry
	for _, glob := range p.Config.Exclude {
		if slices.Contains(kept, glob) {
			continue
		}
		layout := sources.Layout(base)
		if published == nil {
			published, _ = dir.Open(c.Base.Files, layout)
			if published == nil {
				return kept
			}
		}
		names := published.Subjects()
		layout.Exclude = append(slices.Clone(base.Exclude), glob)
		rest, err := dir.Open(c.Base.Files, layout)
		hides := err != nil || len(rest.Subjects()) < len(names) || c.Touches(func(file string) bool {
			name, _ := published.SubjectOf(file)
			_, isPublished := slices.BinarySearch(names, name)
			return isPublished && layout.Excludes(file)
		})
		if !hides {
			kept = append(kept, glob)
		}
	}
	return kept
}
